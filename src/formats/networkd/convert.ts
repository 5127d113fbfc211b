import { attributeSteps } from "#formats/reading/index.js";
import {
  bootSteps,
  type DeclaredLink,
  type DeclaredRoute,
  fitVlans,
  followPorts,
  hasStaticIpv6,
  IPV6_MTU,
  ipv6Habits,
  networkdAddress,
  networkdRoute,
  type Placed,
  rankRules,
} from "#formats/systemd/index.js";
import {
  DEFAULT_PORT_VLANS,
  type DnsConfiguration,
  dnsOnLinks,
  emptyConfiguration,
  groupBy,
  type HostConfiguration,
  type Issue,
  type LinkAttributes,
  linkName,
  linkSysctlKey,
  type Route,
} from "#model/index.js";
import { FAMILIES, type Family, IPV4, IPV6, isIPv6, prefix } from "#model/ip/index.js";
import {
  type ConfiguredLink,
  convertDaemons,
  convertDynamic,
  convertServer,
  isPort,
} from "./convert-dhcp.js";
import { convertEntries, convertVlans } from "./convert-entries.js";
import { convertForwarding, masqueradeRules, type Switches, switchSysctls } from "./convert-forwarding.js";
import type {
  Documents,
  NetdevDocument,
  NetworkAddress,
  NetworkDocument,
  UnitSurroundings,
} from "./document.js";
import { say } from "./messages.js";
import { createdType, parentAttribute, reportUnattached, resolveNetdevs } from "./netdev-links.js";
import { type Assignment, assignFiles } from "./select.js";

interface Converting extends UnitSurroundings {
  readonly netdevs: ReadonlyMap<string, NetdevDocument>;
  readonly switches: Readonly<Record<Family["name"], Switches>>;
  /** Bond attributes that come from the ports' files. */
  readonly primaries: ReadonlyMap<string, LinkAttributes>;
}

/** Turns the documents of one host, in the order of their file names, into what a cold boot does. */
export function convertNetworkd(written: Documents, surroundings: UnitSurroundings): HostConfiguration {
  const issues: Issue[] = [];
  const given = resolveNetdevs(written, surroundings, issues);
  const assignments = effective(assignFiles(given, surroundings, issues), surroundings);
  issues.push(...reportUnattached(given.netdevs, assignments, surroundings.isFolder));
  const configured = assignments.flatMap(({ link, network }): ConfiguredLink[] =>
    network === null ? [] : [{ link, network }],
  );
  const networks = [...new Set(configured.map(({ network }) => network))];
  const switchesOf = (family: Family): Switches =>
    convertForwarding(
      networks,
      { family, ofDaemon: given.forwarding[family.name] },
      surroundings.host,
      issues,
    );
  const converting: Converting = {
    ...surroundings,
    netdevs: new Map(given.netdevs.map((netdev) => [netdev.name, netdev])),
    primaries: new Map(configured.flatMap(primaryOf)),
    switches: { IPv4: switchesOf(IPV4), IPv6: switchesOf(IPV6) },
  };
  const servers = configured.flatMap((each) => convertServer(each, issues) ?? []);
  const dhcpReservations = servers.flatMap(({ reservations }) => reservations);
  const rules = networks.flatMap(masqueradeRules);
  const ipv6Switches = configured.flatMap(({ link, network }) =>
    network.ipv6Switches.map((each) => ({ ...each, link: linkName(link) })),
  );
  const createdWith = new Map(given.netdevs.map(({ name, mtu }) => [name, mtu?.value]));
  const pinned = new Set(configured.flatMap(({ link, network }) => (network.mtu === null ? [] : link)));
  const { links, issues: ofVlans } = fitVlans(
    assignments.flatMap((assignment) => convertLink(assignment, converting) ?? []),
    { createdWith, isPinned: ({ name }) => pinned.has(name), issue: say.vlanMtu },
  );
  const steps = bootSteps({
    links,
    rules: rankRules(networks.flatMap((network) => network.rules)),
    sysctls: [
      ...switchSysctls(IPV4, "ip_forward", converting.switches.IPv4.ofHost),
      ...switchSysctls(IPV6, "conf.all.forwarding", converting.switches.IPv6.ofHost),
    ],
  });
  const ofBridges = followPorts(links, { createdWith, issue: say.bridgeMtu });
  return {
    ...emptyConfiguration(),
    steps: [...steps, ...ofBridges.steps],
    dynamicLinks: configured.flatMap((each) => convertDynamic(each, configured, issues)),
    ipv6Daemons: configured.flatMap((each) => convertDaemons(each, converting.switches.IPv6)),
    ...(ipv6Switches.length === 0 ? {} : { ipv6Switches }),
    dns: convertDns(given.networks, configured),
    dhcpRanges: servers.map(({ range }) => range),
    ...(dhcpReservations.length === 0 ? {} : { dhcpReservations }),
    ...(rules.length === 0 ? {} : { rules }),
    issues: [...issues, ...ofVlans, ...ofBridges.issues],
  };
}

function convertDns(
  networks: Documents["networks"],
  configured: readonly ConfiguredLink[],
): readonly DnsConfiguration[] {
  const byFile = groupBy(configured, ({ network }) => network.name);
  return networks.flatMap(({ name, dns }) => {
    const links = (byFile.get(name) ?? []).map(({ link }) => linkName(link));
    return dns.flatMap((each) => dnsOnLinks(each, links));
  });
}

/** networkd leaves an unmanaged link alone, and waits for a carrier before it addresses a link: one that stays down gets nothing. */
function effective(
  assignments: readonly Assignment[],
  { otherLinks }: UnitSurroundings,
): readonly Assignment[] {
  return assignments.map((assignment) => {
    const { link, network } = assignment;
    if (network === null || network.isUnmanaged) return { ...assignment, network: null };
    const isUp =
      network.activation === "up" || (network.activation === "untouched" && otherLinks.includes(link));
    if (isUp || !network.needsCarrier) return assignment;
    const nothing = {
      addresses: [],
      routes: [],
      rules: [],
      dynamic: [],
      neighbours: [],
      ipv6Daemons: [],
      server: null,
    };
    return { ...assignment, network: { ...network, ...nothing } };
  });
}

function convertLink(assignment: Assignment, converting: Converting): DeclaredLink | null {
  const { link, network, netdev, linkFile } = assignment;
  const source = (netdev ?? network ?? linkFile)?.source;
  if (source === undefined) return null;
  const name = linkName(link);
  const master = network?.master ?? null;
  const bridge = master?.key === "Bridge" ? (converting.netdevs.get(master.value) ?? null) : netdev;
  const created = createdType(assignment);
  return {
    name,
    unit: `systemd-networkd ${network?.name ?? link}`,
    source,
    created,
    mtu: givenMtu(assignment),
    mac: network?.mac ?? linkFile?.mac ?? (netdev?.name === link ? netdev.mac : null),
    master: master && { value: linkName(master.value), source: master.source },
    // networkd brings a link up only if a .network file matches it.
    activation: network?.activation ?? "untouched",
    isManaged: network !== null,
    ...(network === null
      ? { sysctls: [], addresses: [], routes: [] }
      : convertAddressing({ link, network }, converting)),
    ...(created?.kind === "bridge" && created.isVlanAware ? { bridgeVlans: DEFAULT_PORT_VLANS } : {}),
    attributes: {
      ...netdev?.attributes,
      ...defaultPvidOf(netdev),
      ...parentAttribute(assignment),
      ...converting.primaries.get(link),
    },
    entries: [
      ...convertPort(assignment),
      ...convertVlans(assignment, bridge, converting.host),
      ...convertEntries(assignment),
    ],
  };
}

function defaultPvidOf(netdev: NetdevDocument | null): LinkAttributes {
  const own = netdev?.own;
  const isOther = own?.kind === "bridge" && own.isVlanAware && own.defaultPvid !== 1;
  return isOther ? { "bridge.vlan_default_pvid": String(own.defaultPvid ?? 0) } : {};
}

function primaryOf({
  link,
  network: { master, isPrimaryPort },
}: ConfiguredLink): readonly [string, LinkAttributes][] {
  return isPrimaryPort && master?.key === "Bond" ? [[master.value, { "bond.primary": link }]] : [];
}

function convertPort({ link, network }: Assignment): NonNullable<DeclaredLink["entries"]> {
  if (network?.master?.key !== "Bridge") return [];
  const { source } = network.master;
  return attributeSteps(linkName(link), network.portAttributes).map((value) => ({ value, source }));
}

function convertAddressing(
  { link, network }: ConfiguredLink,
  converting: Converting,
): Pick<DeclaredLink, "sysctls" | "addresses" | "routes"> {
  const name = linkName(link);
  const own = converting.netdevs.get(link)?.own;
  const table = tableOf(link, network, converting);
  const sysctls = [
    ...network.linkSysctls,
    ...FAMILIES.flatMap((family) =>
      switchSysctls(family, "forwarding", converting.switches[family.name].ofLinks.get(network)),
    ),
  ];
  const routes = [
    ...network.addresses.flatMap(prefixRoute),
    ...network.routes,
    ...(own?.kind === "wireguard" ? own.routes : []),
  ];
  return {
    sysctls: [
      ...sysctls.map(({ value, ...rest }) => ({
        ...rest,
        value: { ...value, key: linkSysctlKey(link, value.key) },
      })),
      ...ipv6Habits(link, network, network.ipv6Switches),
    ],
    addresses: network.addresses.map(({ metric, ...address }) =>
      networkdAddress(metric === undefined ? address : { ...address, hasNoPrefixRoute: true }, name),
    ),
    routes: routes.map((route) => withOwnHops(networkdRoute(route, name, table), link)),
  };
}

/** An address of the model has no metric, so the prefix route of one with `RouteMetric=` is written out. */
function prefixRoute({
  ip,
  length,
  peer,
  metric,
  hasNoPrefixRoute,
  source,
}: NetworkAddress): readonly DeclaredRoute[] {
  if (
    metric === undefined ||
    hasNoPrefixRoute === true ||
    (length === 32 && !isIPv6(ip) && (peer ?? null) === null)
  )
    return [];
  return [
    {
      destination: prefix(peer ?? ip, length),
      metric,
      preferredSource: isIPv6(ip) ? null : ip,
      protocol: "kernel",
      source,
    },
  ];
}

function withOwnHops(route: Route, link: string): Route {
  if (route.nextHops === undefined) return route;
  return { ...route, nextHops: route.nextHops.map((hop) => ({ ...hop, link: hop.link ?? linkName(link) })) };
}

/** networkd puts the routes of a VRF, and of its ports, into the VRF's table unless they name one. */
function tableOf(link: string, { master }: NetworkDocument, { netdevs }: Converting): number | null {
  const owns = [netdevs.get(link)?.own, netdevs.get(master?.value ?? "")?.own];
  return owns.find((own) => own?.kind === "vrf")?.table ?? null;
}

/** The MTU that a link is given: by its `.network` file, else by its `.link` file, else at its creation. */
function givenMtu({ network, linkFile, netdev }: Assignment): Placed<number> | null {
  if (network === null || network.mtu === null) return linkFile?.mtu ?? netdev?.mtu ?? null;
  const linkLocal = network.ipv6Switches.find(({ feature }) => feature === "link-local");
  const hasIpv6 = (linkLocal?.isOn ?? !isPort(network)) || hasStaticIpv6(network);
  return hasIpv6 && network.mtu.value < IPV6_MTU ? { ...network.mtu, value: IPV6_MTU } : network.mtu;
}
