import {
  type BootResult,
  bootHost,
  claimPodRoutes,
  clustersIn,
  DISTRIBUTIONS,
  type Distribution,
  emptyConfiguration,
  type Fleet,
  type FleetHost,
  familiesOfCluster,
  type Host,
  type HostConfiguration,
  type HostId,
  type ImplicitDefaultOwner,
  type Issue,
  inFamily,
  isOwnDoubt,
  KNOWN_DISTRIBUTIONS,
  leasesOf,
  mapHosts,
  type Route,
  roleOf,
  type Snapshot,
  snapshotIn,
  statesIpv6,
  tellNetworks,
  tellOwners,
  tryOperation,
  viewOf,
  withView,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { assume, assumeOf } from "./assumptions.js";
import { deriveEtcdMembers } from "./etcd-members.js";
import { deriveFirewalls } from "./firewalls.js";
import { deriveHardware, withOwnMacs } from "./hardware.js";
import { buildWires, findAdvertised, placeLeases } from "./leases.js";
import { buildMacSource, type MacSource } from "./mac.js";
import { deriveOverlay } from "./overlay.js";
import { k3sSysctls, platformSysctls, withoutStatedImplicitDefaults } from "./platform-sysctls.js";
import { buildReserve } from "./reservations.js";
import { servicesOf } from "./services.js";

/** The result of cold-booting a fleet, with all issues and assumptions. */
export interface DerivedNetwork {
  readonly snapshot: Snapshot;
  readonly configurations: ReadonlyMap<HostId, HostConfiguration>;
  readonly issues: readonly Issue[];
  readonly assumptions: readonly string[];
}

/**
 * Derives a fleet's snapshot after a cold boot with these configurations: platform defaults, the kernel's own work, then the pod
 * networks that flannel sets up when k3s starts. Either all hosts get an IPv6 stack, or none does. A pure function.
 */
export function deriveSnapshot(
  fleet: Fleet,
  configurations: ReadonlyMap<HostId, HostConfiguration>,
  hasIpv6 = [...configurations.values()].some(statesIpv6),
): DerivedNetwork {
  const clusters = fleet.clusters.map((cluster) => tellNetworks(cluster, configurations));
  const macOf = buildMacSource(fleet.hosts.flatMap((host) => [...host.macs.values()]));
  const segments = fleet.segments.map(({ id, ports }) => ({ id, ports }));
  const booted = bootAll({ ...fleet, clusters }, segments, {
    configurations,
    macOf,
    hasIpv6: hasIpv6 || clustersIn(clusters, IPV6).length > 0,
  });
  let hosts: ReadonlyMap<HostId, Host> = new Map(booted.map(({ host }) => [host.id, host]));
  const issues = booted.flatMap((each) => [...each.issues]);
  const devices = fleet.hosts.filter(({ device }) => device !== undefined && !device.isStatedByChange);
  const partlyRead = [...hosts.values()].filter(({ unmodelled }) => unmodelled.some(isOwnDoubt));
  const tunnelled = fleet.hosts.filter(({ id }) => configurations.get(id)?.tunnels?.length);
  const assumptions = [
    ...fleet.assumptions,
    ...assumeOf(devices, assume.devices),
    ...assumeOf(partlyRead, assume.unreadModules),
    ...assumedPlatforms(fleet),
    ...assumedImplicitDefaults(fleet, configurations),
    assume.kernelDefaults(),
    ...assumedFilters(hosts, configurations),
    ...assumedMacs(fleet),
    ...assumedLeases([...hosts.values()]),
    ...assumeOf(tunnelled, assume.tunnels),
    ...(hasIpv6 ? [assume.advertisements()] : []),
  ];
  for (const cluster of clusters) {
    const overlay = deriveOverlay({ cluster, hosts, configurations, segments }, macOf);
    hosts = new Map([...hosts, ...overlay.hosts]);
    hosts = new Map([...hosts, ...deriveEtcdMembers({ cluster, hosts, configurations })]);
    issues.push(...overlay.issues);
    assumptions.push(...overlay.assumptions);
  }
  const filtered = deriveFirewalls(hosts, configurations, clusters);
  issues.push(...filtered.issues);
  const told = tellOwners({ hosts: filtered.hosts, segments }, clusters, servicesOf(fleet, configurations));
  return { snapshot: claimBootedRoutes(told, booted), configurations, issues, assumptions };
}

/** The routes to pods that a host has from its files are its own, unless flannel has replaced them. */
function claimBootedRoutes(told: Snapshot, booted: readonly BootResult[]): Snapshot {
  const routesOf = ({ routes, ipv6 }: Host): readonly Route[] => [...routes, ...(ipv6?.routes ?? [])];
  const stated = new Set(booted.flatMap(({ host }) => routesOf(host)));
  return mapHosts(told, (host) => {
    const kept = routesOf(host).filter((route) => route.protocol !== "kernel" && stated.has(route));
    return claimPodRoutes(
      host,
      kept.map(({ destination }) => destination),
    );
  });
}

interface Booting {
  readonly configurations: ReadonlyMap<HostId, HostConfiguration>;
  readonly macOf: MacSource;
  readonly hasIpv6: boolean;
}

/** Clients boot again once it is known which hosts share their wires: what is reserved for them there, and which routers advertise. */
function bootAll(fleet: Fleet, segments: Snapshot["segments"], given: Booting): readonly BootResult[] {
  const first = fleet.hosts.map((stated) => ({ stated, ...boot(fleet, stated, given) }));
  const isAdvertised =
    given.hasIpv6 &&
    [...given.configurations.values()].some(({ ipv6Daemons }) =>
      ipv6Daemons?.some(({ role }) => role === "advertises"),
    );
  const hasLeases6 = isAdvertised || first.some(({ host }) => host.ipv6 && leasesOf(host.ipv6).length > 0);
  if (!hasLeases6 && first.every(({ host }) => leasesOf(host).length === 0)) return first;
  const snapshot = { hosts: new Map(first.map(({ host }) => [host.id, host])), segments };
  const wires = buildWires(snapshot);
  const wires6 = hasLeases6 ? buildWires(snapshotIn(snapshot, IPV6)) : null;
  const reserve = buildReserve(given.configurations, wires.hearersOf);
  return first.map((each) => {
    const reserved = reserve(each.host);
    const heard = wires6 ? findAdvertised(viewOf(each.host, IPV6), given.configurations, wires6) : [];
    const own = reserved?.configuration ?? given.configurations.get(each.host.id) ?? emptyConfiguration();
    const configurations = new Map([
      [each.host.id, { ...own, dynamicLinks: [...own.dynamicLinks, ...heard] }],
    ]);
    const { host, issues } =
      reserved === null && heard.length === 0 ? each : boot(fleet, each.stated, { ...given, configurations });
    const placed = placeLeases({ ...host, ...(reserved && { reserved: reserved.leases }) }, wires);
    return { host: wires6 ? withView(placed, placeLeases(viewOf(placed, IPV6), wires6)) : placed, issues };
  });
}

function boot(fleet: Fleet, host: FleetHost, given: Booting): BootResult {
  const configuration = given.configurations.get(host.id);
  if (configuration === undefined) throw new RangeError(`no configuration of \`${host.id}\``);
  const hardware = deriveHardware(fleet, host, { configuration, macOf: given.macOf });
  const result = bootHost({
    id: host.id,
    configuration: withoutStatedImplicitDefaults(
      host,
      withOwnMacs(fleet, host, { configuration, macOf: given.macOf }),
    ),
    hardware,
    sysctls: platformSysctls(host),
    ipv6Sysctls: host.ipv6Sysctls,
    hasIpv6: given.hasIpv6,
  });
  const unread = configuration.issues.filter(
    (issue) => issue.severity === "error" && !result.host.unmodelled.includes(issue),
  );
  const late = distributionOf(fleet, host.id) === null ? [] : k3sSysctls(host);
  // Without IPv6 packets, a doubt about some of them is only noise.
  const told = configuration.issues.filter(
    ({ isOfIpv6, concerns }) => given.hasIpv6 || !isOfIpv6 || !concerns,
  );
  const { routeros } = configuration;
  const running = forwardIpv6(late.reduce(writeSysctl, result.host), fleet);
  return {
    // An unreadable file may contain anything, so verdicts that depend on this host are unknown, not wrong.
    host: { ...running, ...(routeros && { routeros }), unmodelled: [...result.host.unmodelled, ...unread] },
    issues: [...new Set([...told, ...result.issues])],
  };
}

/** Only the nodes of a cluster that uses IPv6 forward it; k3s, pkg/agent/syssetup. */
function forwardIpv6(host: Host, { clusters }: Fleet): Host {
  const own = clusters.filter((cluster) => familiesOfCluster(cluster).includes(IPV6));
  if (distributionOf({ clusters: own }, host.id) === null) return host;
  return tryOperation(host, inFamily({ kind: "sysctl", key: "conf.all.forwarding", value: 1 }, IPV6));
}

/** A sysctl for a missing link is ignored. */
function writeSysctl(host: Host, [key, value]: readonly [string, number]): Host {
  return tryOperation(host, { kind: "sysctl", key, value });
}

function assumedPlatforms(fleet: Fleet): readonly string[] {
  const routers = fleet.hosts.filter((host) => host.os === "openwrt");
  const forwarding = [...KNOWN_DISTRIBUTIONS, "other" as const].flatMap((distribution) => {
    const nodes = fleet.hosts.filter(({ id }) => distributionOf(fleet, id) === distribution);
    return assumeOf(nodes, (ids) => assume.forwardingNodes(ids, DISTRIBUTIONS[distribution]));
  });
  const nixos = fleet.hosts.filter((host) => host.os === "nixos");
  return [
    ...assumeOf(routers, assume.forwardingRouters),
    ...assumeOf(nixos, assume.looseNixos),
    ...forwarding,
  ];
}

function assumedFilters(
  hosts: Snapshot["hosts"],
  configurations: DerivedNetwork["configurations"],
): readonly string[] {
  const known = [...hosts.values()].filter(({ filter }) => filter === undefined);
  const ruled = known.filter(({ id }) => configurations.get(id)?.rules !== undefined);
  return [
    ...(ruled.length < known.length ? [assume.noPacketFilter()] : []),
    ...(ruled.length > 0 ? [assume.rulesOfFiles()] : []),
  ];
}

function assumedMacs(fleet: Fleet): readonly string[] {
  const wired = new Set(
    fleet.segments.flatMap(({ ports }) => ports.map((port) => `${port.host} ${port.link}`)),
  );
  const known = new Set(
    fleet.hosts.flatMap((host) => [...host.macs.keys()].map((link) => `${host.id} ${link}`)),
  );
  const derived = [...wired].filter((port) => !known.has(port)).length;
  return derived > 0 ? [assume.derivedMacs(derived)] : [];
}

function assumedLeases(hosts: readonly Host[]): readonly string[] {
  const open = hosts.filter((host) => leasesOf(host).length > 0);
  const reserved = hosts.filter((host) => host.reserved !== undefined);
  return [...assumeOf(open, assume.leases), ...assumeOf(reserved, assume.reservations)];
}

function distributionOf({ clusters }: Pick<Fleet, "clusters">, id: HostId): Distribution | null {
  return clusters.find((cluster) => roleOf(cluster, id) !== null)?.distribution ?? null;
}

type Configurations = ReadonlyMap<HostId, HostConfiguration>;

/** Assumptions about the tool that reads the files: which one it is, and which sysctls it sets implicitly. */
function assumedImplicitDefaults(fleet: Fleet, configurations: Configurations): readonly string[] {
  const having = (owner: ImplicitDefaultOwner): readonly FleetHost[] =>
    fleet.hosts.filter((host) => hasImplicitDefault(configurations.get(host.id), owner));
  const routed = having("ifupdown2");
  const classic = fleet.hosts.filter(
    (host) => !routed.includes(host) && hasClassicBridge(host, configurations.get(host.id)),
  );
  return [
    ...assumeOf(routed, assume.bridgesOfIfupdown2),
    ...assumeOf(classic, assume.bridgesOfIfupdown),
    ...assumeOf(having("systemd-networkd"), assume.promotingLinks),
  ];
}

function hasImplicitDefault(
  configuration: HostConfiguration | undefined,
  owner: ImplicitDefaultOwner,
): boolean {
  return (
    configuration?.steps.some(({ habitOf, operation }) => habitOf === owner && operation.kind !== "ipv6") ===
    true
  );
}

/** Whether an interfaces file has a bridge that its reader attributes to Debian's ifupdown. */
function hasClassicBridge(host: FleetHost, configuration: HostConfiguration | undefined): boolean {
  const makesBridge = configuration?.steps.some(
    ({ operation }) => operation.kind === "link-add" && operation.link.type.kind === "bridge",
  );
  return makesBridge === true && host.configuration.some(({ dialect }) => dialect === "ifupdown");
}
