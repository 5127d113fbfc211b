import type { HostId, OperatingSystem, Source } from "#model/index.js";
import { formatIPv4, type IPv4 } from "#model/ip/index.js";
import { few, fewQuoted } from "#model/text/index.js";
import type { ClosedPort } from "./closed-ports.js";
import type { RuleDifference } from "./differences.js";
import type { LostFlows } from "./lost-flows.js";
import type { MovedAddress } from "./moves.js";
import type { RulePin } from "./pins.js";

const RELOAD: Readonly<Partial<Record<OperatingSystem, string>>> = {
  nixos: "`nixos-rebuild switch`",
  openwrt: "`fw4 reload`",
};

const FIRST = "`pointsman edit --change FILE --rules-only` gives these edits alone";
const AGAIN = "collect where there is a snapshot, and plan again";

/** What there is to say of rules in a change. */
export const say = {
  pin: (hosts: readonly HostId[], { rule, moves, open }: RulePin, source: Source): string =>
    `${place(source)}: \`${rule.text}\` in \`${rule.within}\` on ${names(hosts)} names what the change takes away: ${few([...new Set(open.length > 0 ? open : moves)].map(moved))}. ${open.length > 0 ? "It does not follow the change." : "The new is named too; take the old out afterwards."}`,
  morePins: (count: number): string => `${count} more rules name an address that the change takes away.`,
  followers: (owners: readonly string[]): string =>
    `Rules of ${owners.join(", ")} name old addresses too; they follow when their owner writes them anew.`,
  differs: (hosts: readonly HostId[], { kind, text, source, count }: RuleDifference): string =>
    `${place(source)}: the rules of ${names(hosts)} differ in the target: \`${text}\` is ${kind}${count > 1 ? `, and ${count - 1} more differ` : ""}.`,
  notInForce: "No step puts other rules in force: the proof is for the rules of today.",
  written: (how: string): string =>
    `\`apply\` writes the files with the new rules, except those of Proxmox VE's firewall, and does not try them: they come into force with the next boot, or by ${how}.`,
  lost: ({ dropped, unknown }: LostFlows): readonly string[] => [
    ...(dropped.length === 0
      ? []
      : [`Once the new rules are in force, these flows are dropped: ${few(dropped)}.`]),
    ...(unknown.length === 0 ? [] : [`What the new rules do to these flows is unknown: ${few(unknown)}.`]),
  ],
  shutIn: (hosts: readonly HostId[], ip: IPv4): string =>
    `The new rules close the way out of the fleet: they drop an echo from ${names(hosts)} to \`${formatIPv4(ip)}\`, a sample of the internet, which today's rules do not.`,
  untranslated: (
    hosts: readonly HostId[],
    { text, source }: Pick<RuleDifference, "text" | "source">,
  ): string =>
    `${place(source)}: masquerading ends on ${names(hosts)}: \`${text}\` is gone, and no rule takes its place. Packets keep their own source there, so the internet answers none from a private address, unless the next router translates it and has a route back.`,
  stale: (hosts: readonly HostId[], { rule, open }: RulePin, source: Source): string =>
    `${place(source)}: \`${rule.text}\` on ${names(hosts)} still names ${few([...new Set(open)].map(moved))}, which the change takes away. Correct or remove the rule.`,
  notCompared: "What the new rules do to flows is not judged in a fleet of this size.",
  betterFirst: `What the edited rules admit for the new addresses may be shut out until then. To have it from the start, put them in force first (${FIRST}), ${AGAIN}.`,
  onlyRules:
    "Both sides hold the same network and differ in firewall rules, which no step of a plan changes.",
  dropsFlows:
    "The rules of the target drop flows that today's rules allow, and no invariant says that they may end.",
  endsSsh: (hasOperator: boolean): string => `After the change a firewall drops ${whoseSsh(hasOperator)}`,
  endsSshLater: (hasOperator: boolean): string =>
    `From its next reload or boot on, a firewall of the target drops ${whoseSsh(hasOperator)}`,
  lostSsh: (flows: readonly string[], hasOperator: boolean): string =>
    `A firewall drops SSH that works now, after the change or its next reload: ${few(flows)}.${hasOperator ? "" : " Name your own host as `operator` in the fleet file to protect its SSH."}`,
  closesPort:
    "The rules of the new files close a port that the cluster needs, from their next reload or boot on.",
  noneFirst: "No rule has to be edited before this change; its other edits are left out here.",
  byHand: (how: string): string =>
    `Only echoes and the connections of clusters were tried, and the new rules drop none that works today. They may still close any other port, also towards the internet: read them. If they are right, put them in force by ${how}.`,
  first: (how: string, isEdited: boolean): string =>
    `The new rules have to be in force first, and no step of a plan does that. Bring them to the hosts without the rest of the change${isEdited ? ` (${FIRST})` : ""}, put them in force by ${how}, ${AGAIN}. Pointsman tried the new rules and found a plan with them.`,
  notEnough: "Pointsman also tried loading the new rules first, and found no plan.",
  notFirst: (flows: readonly string[]): string =>
    `The new rules cannot go first, since they do not pass what works today: ${few(flows)}. Rules for the time of the change have to admit both the old and the new.`,
  reload: (os: OperatingSystem | undefined, file: string): string =>
    /\.fw\b/.test(file) ? "saving the files below /etc/pve" : (RELOAD[os ?? "other"] ?? "hand"),
  reloadOn: (how: string, hosts: readonly HostId[]): string => `${how} on ${names(hosts)}`,
  widened: (files: readonly string[]): string =>
    `Rules in ${names(files)} get the new addresses beside the old ones. Load them before the addresses move: ${FIRST}.`,
  opened: ({ port }: ClosedPort, file: string): string =>
    `\`${file}\` opens ${port.protocol.toUpperCase()} port ${port.number}, which the cluster needs after the change. Load that rule before the change: ${FIRST}.`,
  replaced: (files: readonly string[]): string =>
    `Rules in ${names(files)} that can hold only one address get the new one. Reload them right after the change: until then they name the old one.`,
  left: (hosts: readonly HostId[], { rule }: RulePin, source: Source): string =>
    `${place(source)}: \`${rule.text}\` on ${names(hosts)} names an old address and is not edited: change it by hand.`,
} as const;

function moved({ host, from, to }: MovedAddress): string {
  return `\`${formatIPv4(from)}\` of \`${host}\`${to === null ? "" : ` (then \`${formatIPv4(to)}\`)`}`;
}

function place({ file, line }: Source): string {
  return `${file}:${line}`;
}

function names(all: readonly string[]): string {
  return fewQuoted([...new Set(all)]);
}

function whoseSsh(hasOperator: boolean): string {
  return hasOperator
    ? "the operator's SSH. Allow it in the firewall first."
    : "SSH to a host from all other hosts. Allow it in the firewall first, or name your own host as `operator` in the fleet file.";
}
