import { distinctBy, isDefaultRoute } from "#model/index.js";
import { contains, DEFAULT_PREFIX, formatPrefix, type Ip, isIPv6, type Prefix } from "#model/ip/index.js";
import { inBothFamilies } from "./both-families.js";
import { routeTo, type SubnetCrossing, subnetOf, wiredAddresses } from "./crossings.js";
import type { Seen, Stranger } from "./find-neighbours.js";
import type { KnownFleet } from "./fleet-file/known-fleet.js";
import type { FoundRoute } from "./found.js";

/**
 * Adds to the devices what the traffic of the hosts shows of their routes. Gateways between which traffic passes become one router,
 * since nothing is known of what lies between them, unless the fleet file lists them apart.
 */
export function withDeviceRoutes<T extends Stranger>(
  strangers: readonly T[],
  hosts: readonly Seen[],
  crossings: readonly SubnetCrossing[],
  known: KnownFleet,
): readonly T[] {
  const site = new Site(hosts);
  const answered = crossings.filter(({ isAnswered }) => isAnswered);
  let devices = strangers;
  for (const { from, to } of answered)
    devices = joinGateways(devices, site.hopOf(from, to), site.hopOf(to, from), known);
  return devices.map((device) => {
    const beyond = findBeyond(device, site);
    const all = [
      ...findOnLink(device, site),
      ...findWaysBack(device, site, crossings),
      ...findOnward(device, site, answered),
    ];
    const routes = distinctBy([...all, ...beyond], ({ to }) => formatPrefix(to));
    return {
      ...device,
      ...(routes.length > 0 && { routes }),
      ...(site.hops.some(({ ip }) => has(device, ip)) && { isNextHop: true }),
    };
  });
}

/** The hosts, with their addresses and next hops. */
class Site {
  readonly legs: readonly {
    readonly host: Seen;
    readonly ip: Ip;
    readonly link: string;
    readonly subnet: Prefix;
  }[];
  readonly hops: readonly {
    readonly host: Seen;
    readonly ip: Ip;
    readonly link: string | null;
    readonly to: Prefix;
  }[];

  constructor(hosts: readonly Seen[]) {
    this.legs = hosts.flatMap((host) =>
      wiredAddresses(host).map((one) => ({ host, ip: one.ip, link: one.link, subnet: subnetOf(one) })),
    );
    this.hops = hosts.flatMap((host) =>
      inBothFamilies(host.state).routes.flatMap((route) =>
        (route.nextHops ?? [route]).flatMap(({ gateway, link }) =>
          gateway === null ? [] : { host, ip: gateway, link, to: route.destination },
        ),
      ),
    );
  }

  legAt(ip: Ip): Site["legs"][number] | undefined {
    return this.legs.find((leg) => leg.ip === ip);
  }

  /** The next hop that the host with one address uses for another. */
  hopOf(from: Ip, to: Ip): Ip | null {
    const host = this.legAt(from)?.host;
    return host === undefined ? null : (routeTo(host, to)?.gateway ?? null);
  }

  /**
   * The host in a device's subnets that forwards, and has a way to an address on its other side. Nodes forward too, so of several it
   * is the one that others use as a next hop.
   */
  routerTo(device: Stranger, ip: Ip): Site["legs"][number] | undefined {
    const all = this.legs.filter(
      ({ host, ip: own, link }) =>
        isNear(device, own) &&
        host.state.sysctls.get("ip_forward") === 1 &&
        (routeTo(host, ip)?.link ?? link) !== link,
    );
    const used = all.filter(({ host }) =>
      this.hops.some((hop) => host.state.addresses.some((one) => one.ip === hop.ip)),
    );
    const routers = used.length > 0 ? used : all;
    return new Set(routers.map(({ host }) => host)).size === 1 ? routers[0] : undefined;
  }
}

function has({ addresses }: Stranger, ip: Ip | null): boolean {
  return addresses.some((one) => one.ip === ip);
}

function isNear({ addresses }: Stranger, ip: Ip): boolean {
  return addresses.some((one) => contains(subnetOf(one), ip));
}

function joinGateways<T extends Stranger>(
  devices: readonly T[],
  there: Ip | null,
  back: Ip | null,
  known: KnownFleet,
): readonly T[] {
  const [first, second] = devices.filter((one) => has(one, there) || has(one, back));
  if (first === undefined || second === undefined || second.addresses.some(({ ip }) => isNear(first, ip)))
    return devices;
  const listed = known.hosts.filter(({ macs }) => macs.includes(first.mac) || macs.includes(second.mac));
  if (listed.length > 1) return devices;
  const added = second.addresses.map((one) => ({ mac: second.mac, ...one }));
  const subnets = [...(first.subnets ?? []), ...(second.subnets ?? [])];
  const joined: T = {
    ...first,
    addresses: [...first.addresses, ...added],
    ...(subnets.length > 0 && { subnets }),
    isGateway: first.isGateway || second.isGateway,
  };
  return devices.flatMap((one) => (one === second ? [] : [one === first ? joined : one]));
}

/** A next hop outside a host's subnet reaches that subnet directly, or it could not answer. */
function findOnLink(device: Stranger, site: Site): readonly FoundRoute[] {
  return site.hops
    .filter(({ ip }) => has(device, ip))
    .flatMap(({ host, link, ip: at }) =>
      site.legs
        .filter((leg) => leg.host === host && leg.link === link && !isIPv6(at) && !isNear(device, leg.ip))
        .map(({ subnet }): FoundRoute => ({ to: subnet, way: { kind: "direct", at } })),
    );
}

/** A device has a route to each subnet that it has answered. If it has answered them all through one router, that is its default. */
function findWaysBack(
  device: Stranger,
  site: Site,
  crossings: readonly SubnetCrossing[],
): readonly FoundRoute[] {
  const own = crossings.flatMap(({ from, to, isAnswered }) => {
    const leg = has(device, to) || has(device, from) ? site.legAt(has(device, to) ? from : to) : undefined;
    return leg === undefined || isNear(device, leg.ip) ? [] : { leg, isAnswered };
  });
  const ways = own.flatMap(({ leg, isAnswered }) => {
    const via = isAnswered ? hopBack(device, site, leg.ip) : undefined;
    return via === undefined ? [] : { to: leg.subnet, way: { kind: "via", ip: via } as const };
  });
  const [first] = ways;
  const isDefault =
    own.every(({ leg }) => ways.some(({ to }) => contains(to, leg.ip))) &&
    ways.every(({ way }) => way.ip === first?.way.ip) &&
    !site.hops.some(({ ip, to }) => has(device, ip) && to.length === 0);
  return first !== undefined && isDefault ? [{ ...first, to: DEFAULT_PREFIX }] : ways;
}

function hopBack(device: Stranger, site: Site, ip: Ip): Ip | undefined {
  const router = site.routerTo(device, ip);
  if (router !== undefined) {
    // A router usually masquerades towards its uplink, and the device has then answered the router itself.
    const isUplink = router.host.state.routes.some(
      (route) => isDefaultRoute(route) && route.link === router.link,
    );
    return isUplink ? undefined : router.ip;
  }
  const hops = new Set(
    site.legs.flatMap((leg) => (isNear(device, leg.ip) ? (site.hopOf(leg.ip, ip) ?? []) : [])),
  );
  const [hop] = hops;
  return hops.size === 1 && hop !== undefined && !has(device, hop) && isNear(device, hop) ? hop : undefined;
}

/** A gateway that has carried packets to a subnet behind a host routes that subnet to the host. */
function findOnward(
  device: Stranger,
  site: Site,
  answered: readonly SubnetCrossing[],
): readonly FoundRoute[] {
  return answered.flatMap(({ from, to }): readonly FoundRoute[] => {
    const leg = site.legAt(to);
    if (leg === undefined || isNear(device, to) || !has(device, site.hopOf(from, to))) return [];
    const router = site.routerTo(device, to);
    return router === undefined ? [] : [{ to: leg.subnet, way: { kind: "via", ip: router.ip } }];
  });
}

/** The networks for which hosts use it. Its way to one that has hosts of the fleet is not guessed. */
function findBeyond(device: Stranger, site: Site): readonly FoundRoute[] {
  return site.hops
    .filter(
      ({ ip, to }) => has(device, ip) && (to.length === 0 || !site.legs.some((leg) => contains(to, leg.ip))),
    )
    .map(({ to }) => ({ to, way: { kind: "out" } }));
}
