import { type ConfigurationDraft, issueIn, newDraft, readIn } from "#formats/reading/index.js";
import {
  type DynamicLink,
  type LinkName,
  linkName,
  MAIN_TABLE,
  type Operation,
  type Source,
} from "#model/index.js";
import { defaultPrefix, familyOf, IPV4, IPV6, type Ip } from "#model/ip/index.js";
import { addressFacts, readAddresses, readIp, readIpv6Addresses, readNumber } from "./addresses.js";
import { findDevice } from "./device.js";
import { readSettings } from "./devices.js";
import {
  isFalse,
  labelOf,
  optionValue,
  optionValues,
  type UciDocument,
  type UciSection,
} from "./document.js";
import { addStep } from "./draft.js";
import { addAddresses, addRoute, RULE_PRIORITIES, type UciInterface } from "./interface.js";
import { carrierLink, deviceOf, interfaceBridgeName, ownLinkName } from "./interface-links.js";
import { bringUp, type Links } from "./links.js";
import { say } from "./messages.js";
import { protocolOf } from "./protocols.js";
import type { UciTables } from "./tables.js";
import { addWireguard } from "./wireguard.js";

/** One boot in progress. */
export interface UciBoot {
  readonly document: UciDocument;
  readonly links: Links;
  readonly tables: UciTables;
  /** The unit that has set the default route of a table and metric. */
  readonly defaults: Map<string, string>;
}

/** Brings one interface up: its device and its addresses. Returns null if only the device comes up. */
export function convertInterface(section: UciSection, link: LinkName, boot: UciBoot): UciInterface | null {
  const { links } = boot;
  const { draft } = links;
  const { kind } = protocolOf(section);
  const { type, isWired } = findDevice(links.devices, link, section.source);
  const up: UciInterface = {
    section,
    unit: labelOf(section),
    link,
    metric: readNumber(section, "metric", draft) ?? 0,
    tables: {
      IPv4: readTable(section, "ip4table", boot),
      IPv6: readIn(IPV6, draft.issues, () => readTable(section, "ip6table", boot)),
    },
    isAddressedLater: kind === "none" && type?.kind === "other",
  };
  if (kind === "ipv6") {
    addLease(up, draft);
    return up;
  }
  reportBridgeFlag(section, draft);
  bringLinksUp(up, boot);
  if (kind === "static" && reportInvalid(section, draft)) return null;
  if (kind === "static") addStatic(up, boot);
  else if (kind === "tunnel") addWireguard(up, boot.document, draft);
  if (kind === "lease") addLease(up, draft);
  else if (type?.kind === "other") draft.issues.push(say.unfollowedLink(section, link, type.name));
  if (kind === "static" && type?.kind === "ethernet" && !isWired)
    draft.issues.push(say.macvlan(section, link));
  return up;
}

function readTable(section: UciSection, option: string, { tables, links }: UciBoot): number {
  const name = optionValue(section, option);
  const table = name === null ? MAIN_TABLE : tables(name.text);
  if (name !== null && table === null) links.draft.issues.push(say.tableName(section, name));
  return table === null || table === 0 ? MAIN_TABLE : table;
}

function reportBridgeFlag(section: UciSection, draft: ConfigurationDraft): void {
  const type = optionValue(section, "type");
  const device = optionValue(section, "device");
  if (type?.text === "bridge" && device !== null && interfaceBridgeName(section) === null)
    draft.issues.push(say.bridgeFlag(section, type, device.text));
}

function bringLinksUp(up: UciInterface, { document, links }: UciBoot): void {
  const { section, unit, link } = up;
  const source = deviceOf(section)?.source ?? section.source;
  const carrier = carrierLink(document, section);
  if (carrier !== null) bringUp(links, carrier, unit, source);
  bringUp(links, link, unit, source);
  if (interfaceBridgeName(section) !== null) return;
  // If a protocol creates a link, `mtu` applies to that link.
  if (ownLinkName(section) === null) setLink(up, readSettings(section, links.draft), links);
  else if (carrier !== null && links.done.has(carrier)) {
    const { mac } = readSettings(section, { ...links.draft, issues: [] });
    setLink({ ...up, link: linkName(carrier) }, { mac, mtu: null }, links);
  }
}

/** Older files set the MTU and MAC address on the interface; netifd uses the device's section if there is one. */
function setLink(
  { section, unit, link }: UciInterface,
  settings: ReturnType<typeof readSettings>,
  links: Links,
): void {
  const { mac, mtu } = settings;
  const set = (option: string, change: Operation): void => {
    const source = optionValue(section, option)?.source ?? section.source;
    if (links.devices.get(link)?.hasSection !== true) addStep(links.draft, unit, change, source);
    else links.draft.issues.push(say.ignoredSetting(section, { option, source }, link));
  };
  if (mac !== null) set("macaddr", { kind: "link-mac", link, mac });
  if (mtu !== null) set("mtu", { kind: "link-mtu", link, mtu });
}

/** One invalid address, netmask or gateway fails the whole interface (proto.c, proto_apply_static_ip_settings). */
function reportInvalid(section: UciSection, draft: ConfigurationDraft): boolean {
  const trial = newDraft([]);
  if (readAddresses(section, "ipaddr", trial).length > 0) readIp(section, "gateway", trial);
  if (readIpv6Addresses(section, "ip6addr", trial).length > 0) readIp(section, "ip6gw", trial, IPV6);
  draft.issues.push(...trial.issues.map(say.failsInterface));
  return trial.issues.length > 0;
}

function addStatic(up: UciInterface, boot: UciBoot): void {
  const { section } = up;
  const { draft } = boot.links;
  const addresses = [
    ...readAddresses(section, "ipaddr", draft),
    ...readIpv6Addresses(section, "ip6addr", draft),
  ];
  addAddresses(up, addresses, draft);
  if (
    ["ipaddr", "ip6addr", "ip6assign", "ip6prefix"].every((option) => optionValue(section, option) === null)
  )
    draft.issues.push(say.noAddress(section, addressFacts(section)));
}

/** These come after the interface's `route` sections, one of which may lead to the gateway (interface.c, interface_proto_event_cb). */
export function addGateways(up: UciInterface, boot: UciBoot): void {
  const { section } = up;
  const { draft } = boot.links;
  if (protocolOf(section).kind !== "static") return;
  for (const [family, option, address] of [
    [IPV4, "gateway", "ipaddr"],
    [IPV6, "ip6gw", "ip6addr"],
  ] as const) {
    const gateway = readIp(section, option, draft, family);
    if (gateway === null || isFalse(section, "defaultroute") || optionValue(section, address) === null)
      continue;
    addGateway(up, gateway, optionValue(section, option)?.source ?? section.source, boot);
  }
}

function addGateway(up: UciInterface, ip: Ip, source: Source, { links: { draft }, defaults }: UciBoot): void {
  const family = familyOf(ip);
  const key = `${family.name} ${up.tables[family.name]} ${up.metric}`;
  const first = defaults.get(key);
  if (first !== undefined) draft.issues.push(issueIn(family, say.sameDefault(source, first, up.unit)));
  defaults.set(key, up.unit);
  addRoute(
    up,
    { destination: defaultPrefix(family), gateway: ip === family.unspecified ? null : ip, source },
    draft,
  );
}

/** The metric that odhcp6c gives a router of medium preference. */
const ROUTER_METRIC = 512;

function addLease({ section, link, metric, tables }: UciInterface, draft: ConfigurationDraft): void {
  const proto = optionValue(section, "proto") ?? { text: "", source: section.source };
  if (!/^[\w.-]+$/.test(proto.text)) draft.issues.push(say.badValue(section, "proto", proto, "a protocol"));
  const isTunnel = protocolOf(section).kind === "ipv6";
  const table = isTunnel || proto.text === "dhcpv6" ? tables.IPv6 : tables.IPv4;
  const lease: DynamicLink = {
    link,
    protocol: proto.text,
    metric,
    ...(isFalse(section, "defaultroute") ? { hasNoDefault: true } : {}),
    ...(table === MAIN_TABLE ? {} : { table, rulePriorities: RULE_PRIORITIES }),
    source: proto.source,
  };
  if (isTunnel) draft.ipv6Daemons.push({ ...lease, role: "assigns" });
  else draft.dynamicLinks.push(lease);
  if (proto.text === "dhcpv6") draft.ipv6Daemons.push({ ...lease, role: "listens", metric: ROUTER_METRIC });
}

/** Reports the addresses of an interface whose protocol takes none. */
export function reportStale(section: UciSection, draft: ConfigurationDraft): void {
  const { name } = protocolOf(section);
  if (!["none", "dhcp", "dhcpv6", "pppoe"].includes(name)) return;
  for (const value of ["ipaddr", "addresses"].flatMap((option) => optionValues(section, option)))
    draft.issues.push(say.staleAddress(section, value, name));
}
