import { grouped, type HostId, type OperatingSystem, type Source } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { few, fewQuoted } from "#model/text/index.js";
import { type ClosedPort, namePort } from "./closed-ports.js";
import type { RuleDifference } from "./differences.js";
import type { MovedAddress } from "./moves.js";
import type { RulePin } from "./pins.js";

const RELOAD: Readonly<Partial<Record<OperatingSystem, string>>> = {
  nixos: "with `nixos-rebuild switch`",
  openwrt: "with `fw4 reload`",
};

const FIRST = "`pointsman edit --change FILE --rules-only` shows just these edits";
const AGAIN = "collect a new snapshot if you use one, and plan again";

/** Messages about firewall rules in a change. */
export const say = {
  unfollowed: (hosts: readonly string[]): string =>
    `What \`activate\` does to the firewall rules of ${fewQuoted(hosts)} is not simulated, so only the gate tests it. Plain commands of ufw, iptables and firewall-cmd are, and so are rule files.`,
  pin: (hosts: readonly HostId[], { rule, moves, open }: RulePin, source: Source): string =>
    `${place(source)}: \`${rule.text}\` in \`${rule.within}\` on ${names(hosts)} uses an address that the change removes: ${few([...new Set(open.length > 0 ? open : moves)].map(moved))}. ${describeCover(open)}`,
  morePins: (count: number): string => `${count} more rules use an address that the change removes.`,
  followers: (owners: readonly string[]): string =>
    `Rules managed by ${owners.join(", ")} also use old addresses, until that software regenerates them.`,
  differs: (hosts: readonly HostId[], { kind, text, source, count }: RuleDifference): string =>
    `${place(source)}: firewall rules change on ${names(hosts)}: \`${text}\` is ${kind}${count > 1 ? `, and ${count - 1} more differ` : ""}.`,
  notInForce: "The plan does not load the new rules, so the proof uses the current ones.",
  untranslated: (
    hosts: readonly HostId[],
    { text, source }: Pick<RuleDifference, "text" | "source">,
  ): string =>
    `${place(source)}: masquerading ends on ${names(hosts)}: \`${text}\` is removed without a replacement. Private addresses lose internet access, unless the next router does NAT for them and has a route back.`,
  stale: (hosts: readonly HostId[], { rule, open }: RulePin, source: Source): string =>
    `${place(source)}: \`${rule.text}\` on ${names(hosts)} still uses ${few([...new Set(open)].map(moved))}, which the change removes. Update or remove the rule.`,
  betterFirst: `Until the guarded steps load the new rules, traffic with the new addresses may be blocked. To avoid that, load the rules first (${FIRST}), ${AGAIN}.`,
  onlyRules: "Only firewall rules change, and loading them cannot be proved.",
  alsoRules: "Firewall rules change too, and loading them cannot be proved.",
  closesPorts: (closed: readonly ClosedPort[]): string => {
    const ports = grouped(closed, ({ port }) => `${port.protocol} ${port.number}`).map(
      ([{ port, host, rule }]) => `${namePort(port)} on \`${host}\` by ${rule}`,
    );
    return `Once loaded, the new firewall rules close a port that the cluster needs: ${few(ports)}.`;
  },
  keepsRunning: (hosts: readonly HostId[]): string =>
    `The change removes all files of firewalld on ${names(hosts)}. That does not stop it: it would load its stock zone, which closes nearly all ports. Keep \`firewalld.conf\` in the config directory, or stop firewalld with \`activate\` in a change file.`,
  blocksVrrp: "Once loaded, the new firewall rules block VRRP.",
  noneFirst: "No firewall rules need editing before this change. Other edits are not shown.",
  byHand: (how: string, isUnread: boolean): string =>
    `The new rules ${isUnread ? "were not understood, and may close SSH or a cluster port" : "are not known to drop any traffic that works now"}. Unless a guarded plan loads the rules, load them ${how}.`,
  first: (how: string, isEdited: boolean): string =>
    `A safe plan exists if you load the new firewall rules first. Deploy them without the rest of the change${isEdited ? ` (${FIRST})` : ""}, load them ${how}, ${AGAIN}.`,
  localNetwork: (hosts: readonly HostId[]): string =>
    `On ${names(hosts)}, \`local_network\` stays the old network until the firewall of Proxmox VE restarts, and is then only the new one. First allow both networks in \`cluster.fw\`: in \`[IPSET management]\`, beside your own rules that name \`local_network\`, and in an \`OUT\` rule if \`policy_out\` blocks. Then ${AGAIN}.`,
  notEnough: "No plan was found with the new rules loaded first, either.",
  notFirst: (flows: readonly string[]): string =>
    `The new rules cannot be loaded first, because they block flows that work now: ${few(flows)}. During the change, the rules must allow both old and new traffic.`,
  reload: (os: OperatingSystem | undefined, file: string): string =>
    /\.fw\b/.test(file) ? "by saving the files in /etc/pve" : (RELOAD[os ?? "other"] ?? "manually"),
  reloadOn: (how: string, hosts: readonly HostId[]): string => `${how} on ${names(hosts)}`,
  widened: (files: readonly string[]): string =>
    `Rules in ${names(files)} now list both the old and the new addresses. Load them before the addresses change: ${FIRST}.`,
  keptSources: (files: readonly string[]): string =>
    `The old addresses stay in ${names(files)} beside the new ones, because other machines may still use them.`,
  opened: ({ port }: ClosedPort, file: string, isLoadedByPlan: boolean): string =>
    `\`${file}\` opens ${port.protocol.toUpperCase()} port ${port.number}, which the cluster needs after the change.${isLoadedByPlan ? "" : ` Load that rule before the change: ${FIRST}.`}`,
  replaced: (files: readonly string[]): string =>
    `Single-address rules in ${names(files)} get the new address. Reload them right after the change: until then they use the old one.`,
  left: (hosts: readonly HostId[], { rule }: RulePin, source: Source): string =>
    `${place(source)}: \`${rule.text}\` on ${names(hosts)} uses an old address and was not edited. Update it yourself.`,
} as const;

/** The change may well edit the rule, but it runs under the current one. */
function describeCover(open: RulePin["open"]): string {
  if (open.length === 0) return "The new address is covered too. Remove the old one afterwards.";
  return open.some(({ to }) => to !== null)
    ? "The current rules do not cover the new address."
    : "The rule is not updated.";
}

function moved({ host, from, to }: MovedAddress): string {
  return `\`${formatIp(from)}\` of \`${host}\`${to === null ? "" : ` (new: \`${formatIp(to)}\`)`}`;
}

function place({ file, line }: Source): string {
  return `${file}:${line}`;
}

function names(all: readonly string[]): string {
  return fewQuoted([...new Set(all)]);
}
