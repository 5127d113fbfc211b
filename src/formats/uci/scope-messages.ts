import { issueBuilder } from "#formats/reading/index.js";
import type { Issue, Source } from "#model/index.js";
import { labelOf, type UciSection, type UciValue } from "./document.js";

const issue = issueBuilder("uci");

/** A tunnel, or Wi-Fi: the link itself makes its packets unknown. */
export function unfollowedLinkIssue(section: UciSection, link: string, kind: string): Issue {
  const found = issue("unmodelled", "link", section.source, [
    `Found \`${labelOf(section)}\` on \`${link}\`, a link of kind \`${kind}\` whose other end is not in the file.`,
    "Only packets that leave by this link are unknown.",
  ]);
  return { ...found, concerns: "route" };
}

/** The rules that stand for relayd make its packets unknown. */
export function relayIssue(section: UciSection): Issue {
  const found = issue("unmodelled", "relay", section.source, [
    `Found relayd in \`${labelOf(section)}\`: it learns at run time which host is on which side.`,
    "Only packets that it may hand on are unknown.",
  ]);
  return { ...found, concerns: "rule" };
}

/** The rule is added with an action that is not modelled. */
export function ruleIssue(section: UciSection, what: string): Issue {
  const found = issue("unmodelled", "rule", section.source, [
    `Expected selectors, an action and a table that are known in \`${labelOf(section)}\`, found \`${what}\`.`,
    "Look-ups that this rule may decide are unknown. For the name of a table, add /etc/iproute2/rt_tables to the tree.",
  ]);
  return { ...found, concerns: "rule" };
}

/** A rule that waits for an interface. */
export function ruleInterfaceIssue(section: UciSection, name: UciValue): Issue {
  return issue("warning", "rule-interface", name.source, [
    `Expected an interface that comes up in \`${labelOf(section)}\`, found \`${name.text}\`; netifd leaves the rule out.`,
    "Ignore this if the interface is off on purpose. Otherwise correct the name.",
  ]);
}

/** A table whose number is in a file that the tree lacks. */
export function tableNameIssue(section: UciSection, name: UciValue): Issue {
  return issue("unmodelled", "table-name", name.source, [
    `Expected the number of a table in \`${labelOf(section)}\`, found \`${name.text}\`, which the tree does not define.`,
    "Add /etc/iproute2/rt_tables to the tree, or write the number.",
  ]);
}

/** A route whose effect hangs on a version that is not given. */
export function routeVersionIssue(section: UciSection, facts: string): Issue {
  return issue("unmodelled", "route-version", section.source, [
    `Expected \`interface\` in \`${labelOf(section)}\` (${facts}), found none; OpenWrt 24.10 sets such a route and 22.03 does not.`,
    "Name the interface, or set `versions: { openwrt: ... }` for this host in the fleet file.",
  ]);
}

/** A script of the firewall that runs or not by a version that is not given. */
export function scriptVersionIssue(source: Source, path: string): Issue {
  const found = issue("unmodelled", "script-version", source, [
    `Found commands in \`${path}\` and no \`fw4_compatible\`; OpenWrt runs them before 22.03 and not since.`,
    "Set `versions: { openwrt: ... }` for this host in the fleet file.",
  ]);
  return { ...found, concerns: "packet-filter" };
}

/** A word that the host's netifd does not know yet. */
export function newerSyntaxIssue(section: UciSection, option: string, source: Source): Issue {
  return issue("warning", "newer-syntax", source, [
    `Expected the syntax of OpenWrt before 21.02 in \`${labelOf(section)}\`, found \`${option}\`; this netifd passes over it.`,
    `${option === "disabled" ? "Remove the section" : "Use `ifname`"}, or correct \`versions\` in the fleet file.`,
  ]);
}

/** A route that the kernel refuses from an old netifd. */
export function hostBitsIssue(section: UciSection, target: string, source: Source): Issue {
  return issue("warning", "host-bits", source, [
    `Expected a network as \`target\` of \`${labelOf(section)}\`, found \`${target}\`; OpenWrt before 21.02 does not set this route.`,
    "Write the first address of the network, or correct `versions` in the fleet file.",
  ]);
}

/** A link with a static address whose cable only the fleet can name. */
export function macvlanIssue(section: UciSection, link: string): Issue {
  return issue("unmodelled", "macvlan", section.source, [
    `Expected \`${link}\` of \`${labelOf(section)}\` in a segment of the fleet, found it in none; where a macvlan or veth leads is not derived.`,
    `Add \`${link}\` to the ports of its segment in the fleet file.`,
  ]);
}

/** A wired link that only /etc/config/wireless places. */
export function unplacedWifiIssue(source: Source, link: string): Issue {
  return issue("unmodelled", "wifi-port", source, [
    `Expected the interface of the wired link \`${link}\` in this file, found none; /etc/config/wireless is not read.`,
    "In the fleet file wire the bridge that it joins, or `wifi-NAME` for an interface without a device.",
  ]);
}

/** A wired jack whose way to the processor is not in the file. */
export function switchPortIssue(source: Source, id: number): Issue {
  return issue("unmodelled", "switch-vlan", source, [
    `Expected one link such as \`eth0.${id}\` for VLAN ${id} of the switch, found none or several; the board decides which port has it.`,
    "In the fleet file wire the link of the interface, such as `eth1` or `br-lan`, in the place of the jack.",
  ]);
}

/** Says which jack a wired port of the processor stands for. */
export function switchAssumedIssue(
  source: Source,
  { link, id, jack }: { readonly link: string; readonly id: number; readonly jack: string },
): Issue {
  return issue("warning", "switch-jack", source, [
    `Expected a jack of the built-in switch in the wiring, found \`${link}\`; it is taken for one that has VLAN ${id} without a tag and the others with theirs.`,
    `To say which it is, wire a jack such as \`${jack}\`, or \`${link}.${id}\`, in the fleet file.`,
  ]);
}
