import {
  cached,
  distinctRoutes,
  everyStage,
  groupBy,
  type Host,
  type HostId,
  isSameValue,
  type LinkName,
  linkOf,
  linkOfSysctl,
  networkOf,
  roleOfLink,
  type Segment,
  type StagedHost,
} from "#model/index.js";
import { covers, type Prefix } from "#model/ip/index.js";
import { buildOverlaps } from "./overlaps.js";

/** A fleet without its side links, and the networks that those have. */
export interface MainFleet {
  readonly hosts: readonly StagedHost[];
  readonly segments: readonly Segment[];
  readonly sideNetworks: readonly Prefix[];
}

interface SideSegment {
  readonly segment: Segment;
  readonly networks: readonly Prefix[];
}

/**
 * Takes away the segments that only packets for their own networks can enter, such as one for storage, with the NICs on them. Those NICs
 * do not change, carry nothing else, and lend their addresses to no other link. null if the fleet has no such segment, or nothing else.
 *
 * @param listNamed Lists all addresses and networks that a fleet claims, or that its packets may be routed by.
 */
export function removeSideLinks(
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  listNamed: (hosts: readonly StagedHost[]) => readonly Prefix[],
): MainFleet | null {
  const stagesOf = new Map(hosts.map((host) => [host.id, everyStage(host)]));
  const plugs = groupBy(
    segments.flatMap(({ ports }) => ports),
    ({ host, link }) => `${host} ${link}`,
  );
  const isPlain = ({ host, link }: Segment["ports"][number]): boolean =>
    plugs.get(`${host} ${link}`)?.length === 1 && keepsToItself(stagesOf.get(host) ?? [], link);
  let sides = segments.flatMap((segment): readonly SideSegment[] => {
    if (!segment.ports.every(isPlain)) return [];
    const networks = segment.ports.flatMap(({ host, link }) => listNetworks(stagesOf.get(host)?.[0], link));
    return [{ segment, networks }];
  });
  while (sides.length > 0 && sides.length < segments.length) {
    const main = without(hosts, segments, sides);
    const isNamed = buildOverlaps(listNamed(main.hosts));
    const unnamed = sides.filter(({ networks }) => !networks.some(isNamed));
    if (unnamed.length === sides.length) return main;
    sides = unnamed;
  }
  return null;
}

function listNetworks(host: Host | undefined, link: LinkName): readonly Prefix[] {
  return host?.addresses.filter((address) => address.link === link).map(networkOf) ?? [];
}

/** Whether a host sends nothing on this NIC, or from its addresses, except to its own networks. */
function keepsToItself(stages: readonly Host[], name: LinkName): boolean {
  const [first] = stages;
  if (first === undefined || roleOfLink(name) !== null) return false;
  const networks = listNetworks(first, name);
  const routesInside = [...distinctRoutes(stages)].every(({ link, nextHops = [], gateway, destination }) =>
    link === name
      ? gateway === null && networks.some((network) => covers(network, destination))
      : nextHops.every((hop) => hop.link !== name),
  );
  const own = ({ addresses, links }: Host): unknown => [
    links.filter((link) => link.name === name).map(({ source: _, ...link }) => link),
    addresses.filter(({ link }) => link === name).map(({ source: _, ...address }) => address),
  ];
  return (
    routesInside &&
    stages.every((stage) => isBare(stage, name) && isSameValue(own(stage), own(first)) && lendsNothing(stage))
  );
}

/** A NIC with nothing on top of it, on a host of which all is known. */
function isBare(host: Host, name: LinkName): boolean {
  const link = linkOf(host, name);
  return (
    link?.type.kind === "ethernet" &&
    link.master === null &&
    host.unmodelled.length === 0 &&
    host.filter === undefined &&
    host.overlay?.link !== name &&
    host.links.every(({ type }) => type.kind !== "other" && !("lower" in type && type.lower === name)) &&
    host.addresses.every(({ link, peer, scope }) => link !== name || (peer === null && scope === "global")) &&
    [...host.neighbours, ...host.fdb].every((entry) => entry.link !== name)
  );
}

/** A link without an address of its own takes one from any other; net/ipv4/devinet.c, inet_select_addr. */
function lendsNothing({ addresses, routes, overlay }: Host): boolean {
  const served = new Set<LinkName | null>(
    addresses.flatMap(({ link, scope }) => (scope === "global" ? link : [])),
  );
  return (
    (overlay === undefined || served.has(overlay.link)) &&
    routes.every(
      ({ type, link, nextHops = [] }) =>
        type !== "unicast" || [{ link }, ...nextHops].every((hop) => served.has(hop.link)),
    )
  );
}

function without(
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  sides: readonly SideSegment[],
): MainFleet {
  const gone = new Set(sides.map(({ segment }) => segment));
  const ports = groupBy(
    [...gone].flatMap((segment) => segment.ports),
    ({ host }): HostId => host,
  );
  return {
    hosts: hosts.map((host) => {
      const links = ports.get(host.id)?.map(({ link }) => link);
      return links === undefined ? host : withoutLinks(host, new Set(links));
    }),
    segments: segments.filter((segment) => !gone.has(segment)),
    sideNetworks: sides.flatMap(({ networks }) => networks),
  };
}

/** Stages go on sharing the lists that they share now. */
function withoutLinks(host: StagedHost, names: ReadonlySet<LinkName | null>): StagedHost {
  const sharing = <T>(take: (list: T) => T): ((list: T) => T) => {
    const known = new Map<T, T>();
    return (list) => cached(known, list, take);
  };
  const links = sharing<Host["links"]>((all) => all.filter(({ name }) => !names.has(name)));
  const addresses = sharing<Host["addresses"]>((all) => all.filter(({ link }) => !names.has(link)));
  const routes = sharing<Host["routes"]>((all) => all.filter(({ link }) => !names.has(link)));
  const sysctls = sharing<Host["sysctls"]>(
    (all) => new Map([...all].filter(([key]) => !names.has(linkOfSysctl(key)))),
  );
  const strip = (stage: Host): Host => ({
    ...stage,
    links: links(stage.links),
    addresses: addresses(stage.addresses),
    routes: routes(stage.routes),
    sysctls: sysctls(stage.sysctls),
  });
  const { id, stages, way } = host;
  return { id, stages: stages.map(strip), ...(way && { way: { ...way, left: way.left.map(strip) } }) };
}
