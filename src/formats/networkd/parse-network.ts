import { readIn } from "#formats/reading/index.js";
import { readBoolean, readUnitDns, wordsOf } from "#formats/systemd/index.js";
import { parsePlainServer, parseSystemdServer } from "#model/dns/index.js";
import { buildDns, readDnsServers, type Source, statesDns } from "#model/index.js";
import { type Family, IPV4, IPV6, isIPv6, isZeroIp } from "#model/ip/index.js";
import type { Forwarding, NamedLink, NetworkDocument } from "./document.js";
import {
  BRIDGE_PORT_KEYS,
  isHarmlessSection,
  LATER_KEYS,
  LINK_KEYS,
  NETWORK_KEYS,
  READ_SECTIONS,
  STACKED_KINDS,
} from "./known-keys.js";
import { say } from "./messages.js";
import { parseAddresses } from "./parse-address.js";
import { parsePortAttributes } from "./parse-attributes.js";
import { isForFamily, parseDynamic, parseServer } from "./parse-dhcp.js";
import { parseBridgeVlans, parseNeighbours, parseRemotes } from "./parse-entries.js";
import { parseIpv6 } from "./parse-ipv6.js";
import { parseRequiredMatch } from "./parse-match.js";
import { readLinkName } from "./parse-netdev.js";
import { parseDeviceRoutes, parseRoutes } from "./parse-route.js";
import { parseRuleSection } from "./parse-rule.js";
import { reportSections } from "./report-sections.js";
import {
  closeSettings,
  eachSettings,
  joinedSettings,
  type OpenFile,
  type Settings,
  takeAll,
  takeBoolean,
  takeChoice,
  takeEach,
  takeList,
  takeMtu,
  takeOwnMac,
  takeText,
  withoutLaterKeys,
} from "./settings.js";

/** Reads a `.network` file; null if networkd ignores it on this host. */
export function parseNetwork(file: OpenFile): NetworkDocument | null {
  const match = parseRequiredMatch(file, "Name");
  if (match === null) return null;
  const network = withoutLaterKeys(joinedSettings(file, "Network"), LATER_KEYS);
  const link = joinedSettings(file, "Link");
  const ipv6 = parseIpv6(file, network);
  const document: NetworkDocument = {
    name: file.name,
    source: file.source,
    match,
    isUnmanaged: takeBoolean(link, "Unmanaged")?.value ?? false,
    activation: parseActivation(link, network),
    needsCarrier: takeBoolean(network, "ConfigureWithoutCarrier")?.value !== true,
    mtu: takeMtu(link),
    mac: takeOwnMac(link),
    ipv6Switches: ipv6.ipv6Switches,
    master: parseMaster(network),
    portAttributes: parsePortAttributes(joinedSettings(file, "Bridge")),
    isPrimaryPort: takeBoolean(network, "PrimarySlave")?.value === true,
    stacked: [...new Set(STACKED_KINDS.values())].flatMap((key) => takeLinks(network, key)),
    ...parseAddressing(file, network, ipv6),
    linkSysctls: [...parseLinkSysctls(network), ...ipv6.linkSysctls],
    forwarding: {
      IPv4: parseForwarding(network, IPV4),
      IPv6: readIn(IPV6, file.issues, () => parseForwarding(network, IPV6)),
    },
    vlans: parseBridgeVlans(file),
    neighbours: [...parseNeighbours(file), ...ipv6.neighbours],
    remotes: parseRemotes(file),
    dns: parseDns(file, network),
  };
  const arp = takeBoolean(link, "ARP");
  if (arp?.value === false) file.issues.push(say.unmodelledKey(arp.source, "Link", "ARP"));
  closeSettings(network, NETWORK_KEYS);
  closeSettings(link, LINK_KEYS);
  closeSettings(joinedSettings(file, "Bridge"), BRIDGE_PORT_KEYS);
  reportSections(file, (name) => READ_SECTIONS.has(name) || isHarmlessSection(name));
  return document;
}

function parseDns(file: OpenFile, network: Settings | null): NetworkDocument["dns"] {
  const own = readUnitDns(network?.entries ?? [], file.source);
  for (const { value, source } of own.unread) file.issues.push(say.badDnsServer(source, value));
  const useDns = takeText(joinedSettings(file, "DHCPv4", "DHCP"), "UseDNS");
  // `_server_address` stands for the DHCP server itself.
  const announced = takeAll(joinedSettings(file, "DHCPServer"), "DNS")
    .flatMap(wordsOf)
    .filter(({ value }) => value !== "_server_address");
  const lines = takeEach(network, "DNS");
  const cleared = lines.slice(0, lines.length - takeAll(network, "DNS").length).flatMap(wordsOf);
  return [
    buildDns(file.source, { role: "cleared", ...readDnsServers(cleared, parseSystemdServer) }),
    readBoolean(useDns?.value ?? "") === false
      ? { ...own, usesLease: false, keepsLeaseDomains: true as const }
      : own,
    buildDns(file.source, { role: "announced", ...readDnsServers(announced, parsePlainServer) }),
  ].filter(statesDns);
}

type Addressing = Pick<
  NetworkDocument,
  "addresses" | "routes" | "leasedRoutes" | "rules" | "dynamic" | "server" | "ipv6Daemons"
>;

function parseAddressing(
  file: OpenFile,
  network: Settings | null,
  ipv6: ReturnType<typeof parseIpv6>,
): Addressing {
  for (const key of ["Address", "Gateway"]) takeEach(network, key);
  const { fixed, chosen } = parseAddresses(file);
  const server = parseServer(file, network);
  // `ServerAddress=` is an address of the link too.
  const own = server?.address ?? null;
  if (own !== null && isZeroIp(own.ip)) chosen.push(own);
  else if (own !== null && !fixed.some(({ ip, length }) => ip === own.ip && length === own.length))
    fixed.push(own);
  const routes = parseRoutes(file, file.hasGaps || fixed.length + chosen.length > 0);
  const pool = { protocol: "address-pool", hasNoDefault: true } as const;
  return {
    addresses: fixed,
    routes: [...routes.fixed, ...parseDeviceRoutes(network)],
    leasedRoutes: routes.leased,
    rules: eachSettings(file, "RoutingPolicyRule").flatMap(parseRuleSection),
    dynamic: [
      ...parseDynamic(file, network),
      ...chosen.flatMap(({ ip, source }) => (isIPv6(ip) ? [] : { ...pool, source })),
    ],
    server,
    ipv6Daemons: [
      ...ipv6.ipv6Daemons,
      ...chosen.flatMap(({ ip, source }) =>
        isIPv6(ip) ? ({ ...pool, role: "assigns", source } as const) : [],
      ),
    ],
  };
}

/** `BindCarrier=` forces the policy `bound`: the link is up while one of those has a carrier. */
function parseActivation(link: Settings | null, network: Settings | null): NetworkDocument["activation"] {
  const policy = takeChoice(link, "ActivationPolicy", [
    "up",
    "always-up",
    "manual",
    "always-down",
    "down",
    "bound",
  ])?.value;
  if (takeText(network, "BindCarrier") !== null) return "up";
  if (policy === "down" || policy === "always-down") return "down";
  return policy === "manual" ? "untouched" : "up";
}

function parseMaster(network: Settings | null): NamedLink | null {
  const masters = ["BatmanAdvanced", "Bond", "Bridge", "VRF"].flatMap((key) =>
    takeLinks(network, key).slice(-1),
  );
  return takeBoolean(network, "KeepMaster")?.value === true ? null : (masters[0] ?? null);
}

/** Each line names one link. */
function takeLinks(network: Settings | null, key: string): readonly NamedLink[] {
  return takeList(network, key, "a single interface name", readLinkName).map((name) => ({ ...name, key }));
}

const RP_FILTER = ["no", "strict", "loose"] as const;

function parseLinkSysctls(network: Settings | null): NetworkDocument["linkSysctls"] {
  const booleans = [
    ["IPv4AcceptLocal", "accept_local"],
    ["IPv4RouteLocalnet", "route_localnet"],
    ["IPv4SrcValidMark", "src_valid_mark"],
    ["IPv4ProxyARP", "proxy_arp"],
    ["ProxyARP", "proxy_arp"],
    ["IPv4ProxyARPPrivateVLAN", "proxy_arp_pvlan"],
  ] as const;
  const found = booleans.flatMap(([setting, key]) => {
    const isOn = takeBoolean(network, setting);
    return isOn === null ? [] : [{ value: { key, value: isOn.value ? 1 : 0 }, source: isOn.source }];
  });
  const filter = takeChoice(network, "IPv4ReversePathFilter", RP_FILTER);
  if (filter === null) return found;
  return [
    ...found,
    { value: { key: "rp_filter", value: RP_FILTER.indexOf(filter.value) }, source: filter.source },
  ];
}

function parseForwarding(network: Settings | null, family: Family): Forwarding {
  const whereOn = (key: string): Source | null => {
    const text = takeText(network, key);
    // `IPMasquerade=yes` is older than its IPv6 half.
    if (family === IPV6 && key === "IPMasquerade" && readBoolean(text?.value ?? "")) return null;
    return text !== null && isForFamily(text.value, family === IPV6 ? "ipv6" : "ipv4") ? text.source : null;
  };
  return {
    ofHost: whereOn("IPForward"),
    ofLink: takeBoolean(network, `${family.name}Forwarding`),
    masquerade: whereOn("IPMasquerade"),
  };
}
