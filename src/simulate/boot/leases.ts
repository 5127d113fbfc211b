import {
  type Address,
  addressesOfLink,
  cached,
  type DynamicLink,
  type Host,
  type HostConfiguration,
  type HostId,
  type Issue,
  isDevice,
  isMereDoubt,
  type Lease,
  type LinkName,
  leasesOf,
  MAIN_TABLE,
  type Snapshot,
  topLinkOf,
} from "#model/index.js";
import { contains, formatPrefix, isIPv6, isLinkLocalIp, prefix } from "#model/ip/index.js";
import { type Topology, topologyOf } from "#simulate/dataplane/index.js";

/** Another host's link in the broadcast domain of a leased link, with its addresses. */
export interface Hearer {
  readonly host: HostId;
  readonly link: LinkName;
  readonly addresses: readonly Address[];
}

/** Returns the links that receive frames from a host's link. */
export type HearersOf = (host: HostId, link: LinkName) => readonly Hearer[];

/** The wires of a network. */
export interface Wires {
  readonly hearersOf: HearersOf;
  /** Whether all receivers of a link's frames are known. */
  readonly isClear: (host: HostId, link: LinkName) => boolean;
}

/** The wires of a network, by the names of its hosts. */
export function buildWires(snapshot: Snapshot): Wires {
  const topology = topologyOf(snapshot);
  const known = new Map<ReturnType<Topology["neighboursOf"]>, readonly Hearer[]>();
  const hearersOf: HearersOf = (id, name) => {
    const own = snapshot.hosts.get(id);
    const all = cached(known, own === undefined ? [] : topology.neighboursOf(own, name), (members) =>
      members.map(({ host, link }) => ({
        host: host.id,
        link: link.name,
        addresses: addressesOfLink(host, link.name).filter(({ ip }) => !(isIPv6(ip) && isLinkLocalIp(ip))),
      })),
    );
    return all.filter(({ host }) => host !== id);
  };
  const isClear = (id: HostId, link: LinkName): boolean => {
    const own = snapshot.hosts.get(id);
    return own === undefined || topology.isClear(own, link);
  };
  return { hearersOf, isClear };
}

/**
 * Relates a host's leases to their wires. Any network that other hosts have there may be the leased one; a wire with no other host is
 * an uplink.
 */
export function placeLeases(host: Host, { hearersOf, isClear }: Wires): Host {
  if (leasesOf(host).length === 0) return host;
  const place = (issue: Issue): Issue => {
    const { lease } = issue;
    if (lease === undefined) return issue;
    const hearers = hearersOf(host.id, lease.link);
    const isUplink = hearers.length === 0 && isClear(host.id, lease.link);
    return { ...issue, lease: isUplink ? { ...lease, kind: "uplink" } : onWire(lease, hearers, host) };
  };
  return { ...host, unmodelled: host.unmodelled.map(place) };
}

function onWire(lease: Lease, hearers: readonly Hearer[], host: Host): Lease {
  // An IPv6 link has several networks as a rule, and its static ones are taken not to be leased too.
  const own = host.isIpv6View ? addressesOfLink(host, lease.link).map(({ ip }) => ip) : [];
  const networks = hearers
    .flatMap(({ addresses }) => addresses.map(({ ip, length }) => prefix(ip, length)))
    .filter((network) => !own.some((ip) => contains(network, ip)));
  // The table of the link's VRF, if it is in one.
  const table = lease.routes.find(isMereDoubt)?.table ?? MAIN_TABLE;
  const routes = [...new Map(networks.map((each) => [formatPrefix(each), each])).values()].map(
    (destination) => ({ table: lease.networkRule?.table ?? table, destination, metric: 0 }),
  );
  return { ...lease, routes: [...lease.routes, ...routes] };
}

/** Whether a link of a host sends router advertisements, by its files. */
function advertises(configuration: HostConfiguration | undefined, name: LinkName): boolean {
  return (
    configuration?.ipv6Daemons?.some(({ role, link }) => role === "advertises" && link === name) === true
  );
}

/**
 * The links of an IPv6 view that depend on a router of the fleet without a line that says so: they hear one, and lack a static address or
 * their host a default route. The boot decides whether they listen.
 */
export function findAdvertised(
  view: Host,
  configurations: ReadonlyMap<HostId, HostConfiguration>,
  { hearersOf }: Wires,
): readonly DynamicLink[] {
  const hasDefault = view.routes.some(({ destination }) => destination.length === 0);
  return (isDevice(view) ? [] : view.links).flatMap(({ name: link, isUp }) => {
    if (!isUp || topLinkOf(view, link) !== link) return [];
    if (hasDefault && addressesOfLink(view, link).some(({ scope }) => scope === "global")) return [];
    const { steps = [], ipv6Switches = [] } = configurations.get(view.id) ?? {};
    if (ipv6Switches.some((each) => each.link === link && !each.isOn)) return [];
    const isHeard = hearersOf(view.id, link).some((each) =>
      advertises(configurations.get(each.host), each.link),
    );
    const step =
      isHeard && steps.find(({ operation }) => operation.kind === "link-up" && operation.link === link);
    return step ? { link, protocol: "ra", source: step.source } : [];
  });
}
