import type { HostConfiguration, Source } from "#model/index.js";
import type { FactDifference } from "./compare-edited.js";
import type { Edit, EditRefusal, FlagEdit, ValueEdit } from "./edit.js";
import { linkOfOperation, mtuOfLink, stepsOf } from "./facts.js";

/** Why an edit is refused. */
export const say = {
  /** A kind of edit that this dialect has no words for. */
  foreignEdit: (path: string, edit: Edit): EditRefusal => ({
    message: `Expected an edit of addresses, routes or an MTU in \`${path}\`, found \`${edit.subject}\`.`,
    hint: "Give the edit to the file that holds the flags of k3s.",
    source: null,
  }),
  /** Nothing stands there that could be changed. */
  notFound: (what: string, hint: string): EditRefusal => ({
    message: `Expected \`${what}\` in the files, found none.`,
    hint,
    source: null,
  }),
  /** A link that the files do not name; `source` is where they name one by a pattern. */
  unknownLink: (link: string, source: Source | null, hint: string): EditRefusal => {
    const found = source === null ? "none" : "links that are named by a pattern or by their hardware";
    return { message: `Expected the link \`${link}\` in the files, found ${found}.`, hint, source };
  },
  /** A value that stands in several places. */
  severalPlaces: (what: string, count: number, source: Source): EditRefusal => ({
    message: `Expected \`${what}\` once, found it in ${count} places; the first is here.`,
    hint: "Remove all but one of them, then ask again.",
    source,
  }),
  /** An address or a gateway that somebody else gives at run time. */
  dynamicLink: (link: string, protocol: string, source: Source, hint: string): EditRefusal => ({
    message: `Expected a value that is written in the files, found that \`${link}\` gets it by \`${protocol}\`.`,
    hint,
    source,
  }),
  /** More default routes than one: which of them is meant is not said. */
  severalDefaults: (link: string, count: number, source: Source | null): EditRefusal => ({
    message: `Expected one default route to change for \`${link}\`, found ${count}.`,
    hint: "Name the routes: remove the one and add the other instead of setting the gateway.",
    source,
  }),
  /** The proposal was read again and means something else. */
  otherMeaning: (
    what: string,
    given: { readonly difference: string; readonly source: Source | null; readonly hint: string },
  ): EditRefusal => ({
    message: `Expected an edit that changes \`${what}\` alone, found that it ${given.difference}.`,
    hint: given.hint,
    source: given.source,
  }),
  /** What a proposal does in place of an edit or besides it, as half a sentence. It goes by the first difference. */
  effect: (
    edit: ValueEdit,
    after: HostConfiguration,
    { about, kind }: Pick<FactDifference, "about" | "kind">,
  ): string => {
    if (edit.subject === "mtu") {
      if (mtuOfLink(after, edit.link) !== edit.to) return "leaves the MTU as another line sets it";
    } else if (stepsOf(after, edit, "from").length > 0) return `leaves the ${edit.subject} in another place`;
    else if (edit.to !== null && stepsOf(after, edit, "to").length !== 1)
      return `does not give the ${edit.subject}`;
    return about === "edit" ? `changes more of the ${edit.subject}` : describeSideEffect(about, kind);
  },
  /** The dialect knows no place for it. */
  obstacle: (
    what: string,
    given: { readonly found: string; readonly source: Source | null; readonly hint: string },
  ): EditRefusal => ({
    message: `Expected a plain line for \`${what}\`, found ${given.found}.`,
    hint: given.hint,
    source: given.source,
  }),
  /** These files do not speak of k3s. */
  noK3s: (path: string): EditRefusal => ({
    message: `Expected the settings of k3s in \`${path}\`, found none.`,
    hint: "Name the file that starts k3s under `configuration` of the host in the fleet file.",
    source: null,
  }),
  /** A flag of k3s that stands nowhere as a plain word. */
  flagObstacle: (edit: FlagEdit, source: Source): EditRefusal => {
    const found = edit.from === null ? "no place where it can be added" : "one that code computes";
    return {
      message: `Expected \`--${edit.subject}\` as a plain word that can be edited, found ${found}.`,
      hint: `Write \`--${edit.subject}=${edit.to}\` by hand where the flags of k3s are put together.`,
      source,
    };
  },
  /** A flag of k3s that is there with a value that the files do not give. */
  unknownFlag: (edit: FlagEdit, source: Source): EditRefusal => ({
    message: `Expected \`--${edit.subject}\` as a plain word that can be edited, found a value that is not known from the files.`,
    hint: `Write \`--${edit.subject}=${edit.to}\` by hand where the value comes from.`,
    source,
  }),
} as const;

function describeSideEffect(
  about: Exclude<FactDifference["about"], "edit">,
  kind: FactDifference["kind"],
): string {
  if (typeof about === "string") return SIDE_EFFECTS[about];
  if ("code" in about)
    return `gives a file that is ${kind === "missing" ? "no longer " : ""}reported as \`${about.code}\``;
  const link = linkOfOperation(about.operation);
  return `also changes \`${about.operation.kind}\`${link === null ? "" : ` of \`${link}\``}`;
}

const SIDE_EFFECTS = {
  order: "changes the order of the addresses or routes",
  leases: "also changes links with addresses from elsewhere",
  ipv6: "also changes IPv6",
  "dhcp-ranges": "also changes ranges of a DHCP server",
  k3s: "also changes k3s",
} as const;
