import { wordSet } from "#formats/reading/index.js";
import { linkSysctlKey } from "#model/index.js";
import { parseMac } from "#model/ip/index.js";
import { readIPv4 } from "./addresses.js";
import { vlanIdOf } from "./bridge-vlans.js";
import { describeOptions, isTrue, labelOf, optionValue, optionWords, type UciSection } from "./document.js";
import { addStep } from "./draft.js";
import { readRoute6 } from "./ipv6.js";
import { say } from "./messages.js";
import { addRule, type UciNames } from "./rules.js";

/** Read elsewhere, of IPv6, or settings of a modem's line. */
const PASSED = wordSet(`interface device route rule globals switch switch_vlan switch_port rule6 neighbor6
  atm-bridge dsl adsl-device vdsl vxlan_peer`);

/** Reads a section that is no device, interface, route or rule of IPv4. */
export function convertOther(section: UciSection, names: UciNames): void {
  const { type } = section;
  if (type === "route6") readRoute6(section, names.links, names.draft);
  else if (type === "neighbor") addNeighbour(section, names);
  else if (type === "bridge-vlan") reportVlan(section, names);
  else if (!PASSED.has(type) && !/^(?:wireguard|amneziawg)_/.test(type))
    names.draft.issues.push(say.unknownSection(section));
}

function addNeighbour(section: UciSection, { links, draft }: UciNames): void {
  const link = links.get(optionValue(section, "interface")?.text ?? "");
  const ip = readIPv4(section, "ipaddr", draft);
  const isProxy = isTrue(section, "proxy");
  const mac = isProxy ? null : parseMac(optionValue(section, "mac")?.text ?? "");
  if (link === undefined || ip === null || (mac === null && !isProxy)) return;
  const { source } = section;
  const neighbour = { link, ip, mac, state: "permanent", isProxy } as const;
  addStep(draft, labelOf(section), { kind: "neighbour-replace", neighbour }, source);
}

function reportVlan(section: UciSection, { draft }: UciNames): void {
  if (vlanIdOf(section) !== null && optionValue(section, "device") !== null) return;
  const facts = describeOptions(section, ["device", "vlan", "ports"]);
  draft.issues.push(say.bridgeVlan(section, facts || "a VLAN without options"));
}

/** relayd answers ARP on each of its networks for the hosts of the others, and routes what comes in by tables of its own. */
export function addRelay(section: UciSection, { links, draft }: UciNames): void {
  const place = { unit: labelOf(section), source: section.source };
  for (const incoming of new Set(optionWords(section, "network").flatMap((name) => links.get(name) ?? []))) {
    const key = linkSysctlKey(incoming, "proxy_arp");
    addStep(draft, place.unit, { kind: "sysctl", key, value: 1 }, place.source);
    addRule(draft, place, { priority: 2, incoming, action: { kind: "unmodelled", text: "relayd" } });
  }
  draft.issues.push(say.relay(section));
}
