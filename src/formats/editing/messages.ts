import type { HostConfiguration, Source } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import type { FactDifference } from "./configuration-facts.js";
import type { DhcpEdit, Edit, EditRefusal, FlagEdit, SettingEdit, ValueEdit } from "./edit.js";
import { linkOfOperation, mtuOfLink, stepsOf } from "./facts.js";
import type { EditObstacle } from "./rewrites.js";

const BY_HAND = "Edit the files yourself, and run `pointsman plan` on the result.";
const BY_HAND_GUARDED = "Edit the file yourself, and run `pointsman plan --guarded`.";

/** Why an edit is refused. */
export const say = {
  /** A kind of edit that this config format cannot express. */
  foreignEdit: (path: string, edit: Edit): EditRefusal => ({
    message: `Cannot set \`${edit.subject}\` in \`${path}\`: only addresses, routes and MTUs can be edited there.`,
    hint: "Set it in the file that has the k3s flags.",
    source: null,
  }),
  /** No proposal switches DHCP and nothing else. */
  noDhcpSwitch: ({ link, to }: DhcpEdit): EditRefusal => ({
    message: `Cannot turn DHCP ${to ? "on" : "off"} for \`${link}\` without changing other settings or interfaces.`,
    hint: BY_HAND_GUARDED,
    source: null,
  }),
  /** There is no value to change. */
  notFound: (what: string, hint: string): EditRefusal => ({
    message: `\`${what}\` is not in the config files.`,
    hint,
    source: null,
  }),
  /** A link that the files do not name; `source` is where they name one by a pattern. */
  unknownLink: (link: string, source: Source | null, hint: string): EditRefusal => {
    const found = source === null ? "" : " by name, only by a pattern or by hardware";
    return { message: `The config files do not list the interface \`${link}\`${found}.`, hint, source };
  },
  /** A value that appears in several places. */
  severalPlaces: (what: string, count: number, source: Source): EditRefusal => ({
    message: `\`${what}\` is set in ${count} places. This is the first.`,
    hint: "Remove the duplicates, then try again.",
    source,
  }),
  /** An address or gateway that is assigned dynamically at run time. */
  dynamicLink: (link: string, protocol: string, source: Source, hint: string): EditRefusal => ({
    message: `Cannot edit this value: \`${link}\` gets it from \`${protocol}\`.`,
    hint,
    source,
  }),
  /** There are several default routes, and the edit does not say which is meant. */
  severalDefaults: (link: string, count: number, source: Source | null): EditRefusal => ({
    message: `Cannot choose between ${count} default routes for \`${link}\`.`,
    hint: "Instead of `gateway:`, use `routes:` with `remove` and `add`.",
    source,
  }),
  /** The proposal was read again and means something else. */
  otherMeaning: (
    what: string,
    given: { readonly difference: string; readonly source: Source | null; readonly hint: string },
  ): EditRefusal => ({
    message: `Cannot safely edit \`${what}\`: the edit ${given.difference}.`,
    hint: given.hint,
    source: given.source,
  }),
  /** What a proposal does instead of an edit or in addition to it, as a sentence fragment. Based on the first difference. */
  effect: (
    edit: ValueEdit,
    after: HostConfiguration,
    { about, kind }: Pick<FactDifference, "about" | "kind">,
  ): string => {
    if (edit.subject === "mtu") {
      const mtu = mtuOfLink(after, edit.link);
      if (mtu !== edit.to) return describeOverride(edit.to, mtu);
    } else if (stepsOf(after, edit, "from").length > 0) return `leaves the old ${edit.subject} set elsewhere`;
    else if (edit.to !== null && stepsOf(after, edit, "to").length !== 1)
      return `does not produce the requested ${edit.subject}`;
    return about === "edit"
      ? `changes other attributes of the ${edit.subject}`
      : describeSideEffect(about, kind);
  },
  /** The format's editor finds nowhere to put it. */
  obstacle: (
    what: string,
    given: { readonly found: string; readonly source: Source | null; readonly hint: string },
  ): EditRefusal => ({
    message: `Cannot edit \`${what}\` automatically: found ${given.found}.`,
    hint: given.hint,
    source: given.source,
  }),
  /** The format's writer cannot make one step of a change to VLANs, bonds or bridges. */
  linkObstacle: (
    what: string,
    given: { readonly found: string; readonly source: Source | null },
  ): EditRefusal => ({
    message: `Cannot ${what} automatically: found ${given.found}.`,
    hint: BY_HAND,
    source: given.source,
  }),
  /** The files were read again after those steps, and mean something else. */
  otherLinks: (differences: readonly FactDifference[]): EditRefusal => ({
    message: `Cannot safely edit the interfaces: the result would ${describeResult(differences)}.`,
    hint: BY_HAND,
    source: null,
  }),
  /** The format's writer has no place for DNS settings or a sysctl. */
  settingObstacle: (edit: SettingEdit, { found, source }: EditObstacle): EditRefusal => ({
    message: `Cannot set ${nameSetting(edit)} automatically: found ${found}.`,
    hint: BY_HAND_GUARDED,
    source,
  }),
  /** The files were read again after writing them, and mean something else. */
  otherSettings: (edit: SettingEdit, differences: readonly FactDifference[]): EditRefusal => ({
    message: `Cannot set ${nameSetting(edit)} automatically: the result would ${describeResult(differences)}.`,
    hint: BY_HAND_GUARDED,
    source: null,
  }),
  /** These files do not configure k3s. */
  noK3s: (path: string): EditRefusal => ({
    message: `\`${path}\` has no k3s settings.`,
    hint: "Add the file that starts k3s to the host's `configuration` in the fleet file.",
    source: null,
  }),
  /** A k3s flag that appears nowhere as a plain word. */
  flagObstacle: (edit: FlagEdit, source: Source): EditRefusal => {
    const found = edit.from === null ? "there is no place to add it" : "its value is computed";
    return {
      message: `Cannot edit \`--${edit.subject}\`: ${found}.`,
      hint: `Set \`--${edit.subject}=${edit.to}\` yourself in the code that builds the k3s flags.`,
      source,
    };
  },
  /** A k3s flag that is set, but whose value is not in the files. */
  unknownFlag: (edit: FlagEdit, source: Source): EditRefusal => ({
    message: `Cannot edit \`--${edit.subject}\`: its value is not in the config files.`,
    hint: `Set \`--${edit.subject}=${edit.to}\` yourself where the value is defined.`,
    source,
  }),
} as const;

function describeResult(differences: readonly FactDifference[]): string {
  return differences
    .slice(0, 3)
    .map(({ kind, text }) => `${kind === "missing" ? "lack" : "have"} \`${text}\``)
    .join(" and ");
}

function nameSetting(edit: SettingEdit): string {
  return edit.subject === "sysctl" ? `\`${edit.key}\`` : "DNS";
}

/** systemd-networkd raises the MTU of an interface with IPv6. */
function describeOverride(asked: number, given: number | undefined): string {
  return asked < IPV6.minMtu && given === IPV6.minMtu
    ? `gives MTU ${given}, the least that IPv6 needs`
    : "is overridden by another line that sets the MTU";
}

function describeSideEffect(
  about: Exclude<FactDifference["about"], "edit">,
  kind: FactDifference["kind"],
): string {
  if (typeof about === "string") return SIDE_EFFECTS[about];
  if ("code" in about) return `${kind === "missing" ? "removes" : "introduces"} the issue \`${about.code}\``;
  const link = linkOfOperation(about.operation);
  return `also changes \`${about.operation.kind}\`${link === null ? "" : ` on \`${link}\``}`;
}

const SIDE_EFFECTS = {
  order: "changes the order of the addresses or routes",
  leases: "also changes interfaces with dynamic addresses",

  "dhcp-ranges": "also changes DHCP ranges",
  k3s: "also changes k3s",
} as const;
