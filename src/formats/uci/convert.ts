import {
  type ConfigurationDraft,
  habitStep,
  ipv6Sysctl,
  issueIn,
  newDraft,
  readIn,
  startOf,
  wordSet,
} from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  groupBy,
  type HostConfiguration,
  type Issue,
  isAtLeast,
  type LinkName,
  linkName,
  linkSysctlKey,
  MAIN_TABLE,
  operation,
} from "#model/index.js";
import { FAMILIES, type Family, parseMac } from "#model/ip/index.js";
import { readIp } from "./addresses.js";
import { vlanIdOf } from "./bridge-vlans.js";
import { findDevice, type UciDevices, withAllBelow } from "./device.js";
import { readDevices } from "./devices.js";
import { convertInterfaceDns } from "./dns.js";
import {
  describeOptions,
  isTrue,
  labelOf,
  optionValue,
  optionWords,
  type UciDocument,
  type UciSection,
  type UciValue,
} from "./document.js";
import { addStep, familyOfSection, finishDraft } from "./draft.js";
import { withoutEmptyBridges, withoutUnusedWifi } from "./empty-bridges.js";
import { addRoute, type UciInterface } from "./interface.js";
import { bootInterfaces, carrierLink, deviceOf, interfaceLink, ownLinkName } from "./interface-links.js";
import { addGateways, convertInterface, reportStale, type UciBoot } from "./interfaces.js";
import { bringUp, newLinks } from "./links.js";
import { say } from "./messages.js";
import { reportOptions } from "./options.js";
import { sharePrefixes } from "./prefixes.js";
import { protocolOf } from "./protocols.js";
import { inOrder, readRoute, type StaticRoute } from "./routes.js";
import { addRule, convertRules, lookup, type UciNames } from "./rules.js";
import type { SwitchWiring } from "./switches.js";
import { readTables, type UciTables } from "./tables.js";
import { withWiring } from "./wiring.js";

/** What a boot with this /etc/config/network does, in netifd's order. */
export function convertNetwork(document: UciDocument, tree: ConfigurationTree): HostConfiguration {
  const draft = newDraft(document.issues);
  // OpenWrt's base-files ship /etc/sysctl.d/10-default.conf, which makes every such host a router.
  addStep(draft, "sysctl", { kind: "sysctl", key: "ip_forward", value: 1 }, startOf(document.file));
  draft.steps.push(
    habitStep("netifd", ipv6Sysctl("all", "forwarding", 1), {
      unit: "sysctl",
      source: startOf(document.file),
    }),
  );
  const tables = readTables(tree, document.file);
  const written = withoutEmptyBridges(readDevices(document, draft), document, tree, draft);
  const routes = readRoutes(document, tables, draft);
  const sections = withoutUnusedWifi(bootInterfaces(document, draft), document, tree, draft);
  const linked = findLinks(document, sections, { devices: written, draft });
  const tops = [...linked].flatMap(([section, link]) => linksOf(document, section, link));
  const used = withAllBelow(written, tops);
  const wiring = { document, host: tree.host, tops, draft };
  const links = newLinks(withWiring(used, wiring), draft);
  const started = new Map([...linked, ...findTunnels(sections)]);
  const dns = convertInterfaceDns(document, started, draft);
  const up = startInterfaces(started, routes, {
    document,
    links,
    tables,
    defaults: new Map(),
  });
  for (const { name, source, isAlwaysUp } of links.devices.values())
    if (isAlwaysUp) bringUp(links, name, `device ${name}`, source);
  const names = { links: new Map([...up].map(([name, { link }]) => [name, link])), tables, draft };
  convertLooseRoutes(routes, up, wiring);
  for (const family of FAMILIES) addOwnRule([...up.values()], family, draft);
  convertRules(document, names);
  for (const section of sections) if (protocolOf(section).name === "relay") addRelay(section, names);
  for (const section of document.sections) convertOther(section, names);
  reportUnused(written, used, draft);
  reportOptions(document, draft);
  return { ...finishDraft(draft), dns };
}

type Routes = ReadonlyMap<string | null, readonly StaticRoute[]>;

function readRoutes({ sections }: UciDocument, tables: UciTables, draft: ConfigurationDraft): Routes {
  const routes = sections
    .filter(({ type }) => type === "route" || type === "route6")
    .flatMap(
      (section) =>
        readIn(familyOfSection(section), draft.issues, () => readRoute(section, tables, draft)) ?? [],
    );
  return groupBy(routes, ({ interfaceName }) => interfaceName);
}

/** The interfaces that have a link; one with neither a device nor IPv4 settings is omitted. */
function findLinks(
  document: UciDocument,
  sections: readonly UciSection[],
  { devices, draft }: { readonly devices: UciDevices; readonly draft: ConfigurationDraft },
): ReadonlyMap<UciSection, LinkName> {
  const linked = new Map<UciSection, LinkName>();
  for (const section of sections) {
    reportStale(section, draft);
    const { kind, name } = protocolOf(section);
    const [link, device] = [interfaceLink(document, section), deviceOf(section)];
    if (kind === "ipv6" || (device === null && (kind === "none" || name === "dhcpv6"))) continue;
    if (link !== null && findDevice(devices, link, section.source).isPresent) linked.set(section, link);
    else if (link === null && device?.text.startsWith("@") === false && ownLinkName(section) === null)
      draft.issues.push(say.badDevice(section, device));
  }
  return linked;
}

/** The tunnels that carry only IPv6. Like leases, their links exist only at run time. */
function findTunnels(sections: readonly UciSection[]): readonly (readonly [UciSection, LinkName])[] {
  return sections.flatMap((section) => {
    const { kind, prefix } = protocolOf(section);
    return kind === "ipv6" ? [[section, linkName(`${prefix}${section.name}`)] as const] : [];
  });
}

function linksOf(document: UciDocument, section: UciSection, link: LinkName): readonly UciValue[] {
  const { source } = deviceOf(section) ?? section;
  return [link, carrierLink(document, section) ?? []].flat().map((text) => ({ text, source }));
}

function startInterfaces(
  linked: ReadonlyMap<UciSection, LinkName>,
  routes: Routes,
  boot: UciBoot,
): ReadonlyMap<string, UciInterface> {
  const up = new Map<string, UciInterface>();
  const assign = sharePrefixes(boot.document, [...linked.keys()], boot.links.draft);
  for (const [section, link] of linked) {
    const done = convertInterface(section, link, boot);
    if (done === null) continue;
    assign(done);
    up.set(section.name ?? "", done);
    for (const route of inOrder(routes.get(section.name) ?? [])) addRoute(done, route, boot.links.draft);
    addGateways(done, boot);
  }
  return up;
}

/**
 * A newer netifd installs a route that has no interface along with the `loopback` interface; an older one never installs it
 * (interface_ip_add_route).
 */
function convertLooseRoutes(
  routes: Routes,
  up: ReadonlyMap<string, UciInterface>,
  { document, host, draft }: SwitchWiring,
): void {
  const names = new Set(document.sections.map(({ name }) => name));
  for (const { section, interfaceName: name, route, facts } of [...routes.values()].flat()) {
    const report = (issue: Issue): number => draft.issues.push(issueIn(familyOfSection(section), issue));
    if (name !== null) {
      const found = `\`${name}\` ${names.has(name) ? "does not come up" : "is not defined in this file"}`;
      if (!up.has(name)) report(say.routeInterface(section, found, facts));
    } else if (!up.has("loopback") || isAtLeast(host, "openwrt", "23.05") === false)
      report(say.routeInterface(section, "is not set", facts));
    else if (isAtLeast(host, "openwrt", "24.10") === true) {
      const added = operation.route({ protocol: "static", ...route });
      addStep(draft, labelOf(section), { kind: "route-replace", route: added }, route.source);
    } else report(say.routeVersion(section, facts));
  }
}

/**
 * Locally generated packets that no other table routes are looked up in each interface's table, in link index order (interface-ip.c,
 * set_ip_lo_policy). A file does not contain the indexes.
 */
function addOwnRule(interfaces: readonly UciInterface[], family: Family, draft: ConfigurationDraft): void {
  const [first, ...others] = interfaces
    .map((up) => ({ ...up, table: up.tables[family.name] }))
    .filter(({ table }) => table !== MAIN_TABLE);
  if (first === undefined) return;
  const action = others.every(({ table }) => table === first.table)
    ? lookup(first.table)
    : ({ kind: "unmodelled", text: `lookup in each ip${family.name.at(-1)}table` } as const);
  const place = { unit: first.unit, source: first.section.source, family };
  addRule(draft, place, { priority: 90_000, incoming: linkName("lo"), action });
}

/** netifd makes a bridge or a VLAN only when an interface claims it (device.c, device_claim). */
function reportUnused(devices: UciDevices, used: UciDevices, draft: ConfigurationDraft): void {
  for (const device of devices.values()) {
    if (device.type === null || !device.isPresent || used.has(device.name)) continue;
    const ports = [...new Set(device.ports.map((port) => port.text))].join(" ");
    const lower = device.lower === null ? "" : ` on \`${device.lower}\``;
    const facts = `\`${device.type.kind}\`${lower}${ports === "" ? "" : `, ports \`${ports}\``}`;
    draft.issues.push(say.unusedDevice(device.source, device.name, facts));
  }
}

/** Sections that are read elsewhere, or that configure a modem's line. */
const PASSED = wordSet(`interface device route rule globals switch switch_vlan switch_port route6 rule6
  atm-bridge dsl adsl-device vdsl vxlan_peer`);

/** Reads a section other than a device, an interface, a route or a rule. */
function convertOther(section: UciSection, names: UciNames): void {
  const { type } = section;
  if (/^neighbor6?$/.test(type))
    readIn(familyOfSection(section), names.draft.issues, () => addNeighbour(section, names));
  else if (type === "bridge-vlan") reportVlan(section, names);
  else if (!PASSED.has(type) && !/^(?:wireguard|amneziawg)_/.test(type))
    names.draft.issues.push(say.unknownSection(section));
}

function addNeighbour(section: UciSection, { links, draft }: UciNames): void {
  const link = links.get(optionValue(section, "interface")?.text ?? "");
  const ip = readIp(section, "ipaddr", draft);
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
  draft.issues.push(say.bridgeVlan(section, facts || "no options"));
}

/** relayd answers ARP on each of its networks for the hosts of the others, and routes incoming packets with its own tables. */
function addRelay(section: UciSection, { links, draft }: UciNames): void {
  const place = { unit: labelOf(section), source: section.source };
  for (const incoming of new Set(optionWords(section, "network").flatMap((name) => links.get(name) ?? []))) {
    const key = linkSysctlKey(incoming, "proxy_arp");
    addStep(draft, place.unit, { kind: "sysctl", key, value: 1 }, place.source);
    addRule(draft, place, { priority: 2, incoming, action: { kind: "unmodelled", text: "relayd" } });
  }
  draft.issues.push(say.relay(section));
}
