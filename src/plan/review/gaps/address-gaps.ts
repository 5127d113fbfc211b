import {
  type Address,
  addressesOfLink,
  cached,
  differingRoutes,
  familyOfHost,
  fixedAddresses,
  groupBy,
  type Host,
  type HostId,
  linkOf,
  networkOf,
  type Route,
  type Snapshot,
  snapshotIn,
  viewOf,
} from "#model/index.js";
import {
  contains,
  covers,
  familyOf,
  IPV6,
  type Ip,
  ipv4,
  isPrivateIp,
  type Prefix,
  prefixKey,
} from "#model/ip/index.js";
import { findNodes, isClusterLink } from "#model/nodes/index.js";
import type { FoundGap } from "#plan/file/index.js";
import { routeTo } from "#plan/planner/index.js";
import { compileHost } from "#simulate/dataplane/index.js";
import { masquerades } from "./masquerading.js";
import { gap, type HostAddress, type MasqueradeLoss } from "./messages.js";
import { listEnds, listMoves, type PhaseMove, reverseMoves } from "./moves.js";
import type { PlannedSteps } from "./planned-steps.js";

/**
 * Connections hang when a host gives up their address. They survive if the address is briefly absent, gets a new prefix, or moves to
 * another interface, because a socket knows only the address. Connections through a router hang earlier if the router leaves their
 * network first.
 */
export function findRemovedAddressGaps(steps: PlannedSteps): readonly FoundGap[] {
  const removals = listRemovals(steps);
  if (removals.length === 0) return [];
  const hosts = [...steps.before.hosts.values()];
  const gateways = new Set(
    hosts.flatMap((host) => [host, viewOf(host, IPV6)].flatMap(listOwnRoutes).map(({ gateway }) => gateway)),
  );
  const routers = new Set(
    hosts.flatMap(({ id, addresses, ipv6 }) =>
      [...addresses, ...(ipv6?.addresses ?? [])].some(({ ip }) => gateways.has(ip)) ? id : [],
    ),
  );
  const ofRouters = removals.filter(({ host }) => routers.has(host));
  const phaseOf = ({ ip, phase }: Removal): number =>
    Math.min(phase, ofRouters.find(({ network }) => contains(network, ip))?.phase ?? phase);
  return [...groupBy(removals, phaseOf)].map(([phase, removed]) => gap.addressRemoved(removed, phase));
}

interface Removal extends HostAddress {
  readonly network: Prefix;
  readonly phase: number;
}

/** The permanently removed addresses, in phase order. */
function listRemovals(steps: PlannedSteps): readonly Removal[] {
  const ends = listEnds(steps);
  return listMoves(steps).flatMap((moves, index) =>
    moves.flatMap(({ host, first, last }) => {
      if (first.addresses === last.addresses && first.ipv6?.addresses === last.ipv6?.addresses) return [];
      const goes = (ip: Ip): boolean =>
        has(steps.before.hosts.get(host), ip) && !has(last, ip) && !has(ends.get(host), ip);
      const own = fixedAddresses(first).filter((address) => isOwn(first, address) && goes(address.ip));
      const networks = new Map(own.map((address) => [address.ip, networkOf(address)]));
      return [...networks].map(([ip, network]) => ({ host, ip, network, phase: index + 1 }));
    }),
  );
}

/**
 * The kernel forgets masqueraded connections when their address is deleted, even with another prefix left, when their interface goes down, and
 * when their route takes another interface; net/netfilter/nf_nat_masquerade.c, and nf_nat_oif_changed.
 */
export function findMasqueradeGaps(steps: PlannedSteps): readonly FoundGap[] {
  const nodes = findNodes(steps.before.hosts, steps.clusters);
  const phases = listMoves(steps);
  const ofIpv6 = phases.map((moves) =>
    moves.flatMap(({ first, last, stages, ...move }) =>
      first.ipv6 === last.ipv6
        ? []
        : {
            ...move,
            first: viewOf(first, IPV6),
            last: viewOf(last, IPV6),
            stages: stages.map((stage) => viewOf(stage, IPV6)),
          },
    ),
  );
  // flannel masquerades IPv6 only if it is told to, so the rules decide.
  return [
    ...findResets(steps.before, phases, new Set(nodes.keys())),
    ...findResets(snapshotIn(steps.before, IPV6), ofIpv6, new Set()),
  ];
}

function findResets(
  before: Snapshot,
  phases: readonly (readonly PhaseMove[])[],
  nodes: ReadonlySet<HostId>,
): readonly FoundGap[] {
  const fleet = [...before.hosts.values()].flatMap(({ addresses }) => addresses.map(({ ip }) => ip));
  const known = new Map<number | string, readonly Ip[]>();
  const inside = (network: Prefix): readonly Ip[] =>
    cached(known, prefixKey(network), () => fleet.filter((ip) => contains(network, ip)));
  const findReset = (move: PhaseMove): readonly MasqueradeLoss[] => {
    const { host, first, last } = move;
    const isHit = (address: Address): boolean =>
      address.origin !== "kernel" &&
      has(before.hosts.get(host), address.ip) &&
      has(last, address.ip) &&
      masquerades(first, address.link, nodes.has(host));
    const flushed = listFlushed(move).map((address) => ({ address, to: null }));
    return [...flushed, ...listRerouted(move, inside)]
      .filter(({ address }) => isHit(address))
      .map(({ address: { ip }, to }) => ({ host, ip, to }));
  };
  const forward = phases.map((moves) => moves.flatMap(findReset));
  const named = new Set<HostId>(forward.flat().map(({ host }) => host));
  const back = reverseMoves(phases)
    .flat()
    .filter(({ host }) => !named.has(host))
    .flatMap(findReset);
  return [
    ...forward.flatMap((reset, index) => (reset.length === 0 ? [] : gap.masqueradeReset(reset, index + 1))),
    ...(back.length === 0 ? [] : [gap.masqueradeRolledBack(back)]),
  ];
}

/** Masquerading takes a primary address, but the kernel flushes by the address alone. */
function listFlushed({ stages, operations }: PhaseMove): readonly Address[] {
  return stages.flatMap((stage, index) => {
    const [next, operation] = [stages[index + 1], operations[index]];
    if (next === undefined) return [];
    const isFlushed = ({ link, ip, length }: Address): boolean =>
      (operation?.kind === "address-last" && operation.address.ip === ip) ||
      !addressesOfLink(next, link).some((other) => other.ip === ip && other.length === length) ||
      (linkOf(stage, link)?.isUp === true && linkOf(next, link)?.isUp !== true);
    return stage.addresses.filter((address) => !address.isSecondary && isFlushed(address));
  });
}

/** Addresses for documentation stand for the internet; RFC 5737 and RFC 9637. */
const INTERNET = { IPv4: ipv4(0xc6336401), IPv6: IPV6.fromBits((0x3fffn << 112n) + 1n) };

/**
 * The addresses of the interfaces that lose a destination to another interface, each with that destination. A new connected network
 * counts only if it currently contains a host.
 */
function listRerouted(
  { first, last }: PhaseMove,
  inside: (network: Prefix) => readonly Ip[],
): readonly { readonly address: Address; readonly to: Prefix | null }[] {
  if (first.routes === last.routes) return [];
  return [...listOnlyIn(first, last), ...listOnlyIn(last, first)].flatMap(({ destination, gateway }) => {
    const to = destination.length === 0 ? null : destination;
    const findHost = (): Ip | undefined => inside(destination).find((ip) => !has(first, ip));
    const sample = gateway === null ? findHost() : (to?.address ?? INTERNET[familyOfHost(first).name]);
    if (sample === undefined) return [];
    const old = routeTo(compileHost(first), sample);
    const next = routeTo(compileHost(last), sample);
    if (!old?.link || !next?.link || old.link === next.link) return [];
    // A provider's default route leads to no private network, so there is no connection to lose.
    const needsPrivateUplink =
      old.destination.length === 0 && isPrivateIp(sample) && findHost() === undefined;
    return addressesOfLink(first, old.link)
      .filter(({ ip, isSecondary }) => !isSecondary && (!needsPrivateUplink || isPrivateIp(ip)))
      .map((address) => ({ address, to }));
  });
}

function listOnlyIn(one: Host, other: Host): readonly Route[] {
  const keyOf = ({ destination, link, metric }: Route): string =>
    `${destination.address}/${destination.length} ${link} ${metric}`;
  const [routes] = differingRoutes(one.routes, other.routes);
  const starts = new Set(routes.map(({ destination }) => destination.address));
  const known = new Set(other.routes.filter(({ destination }) => starts.has(destination.address)).map(keyOf));
  return listOwnRoutes({ ...one, routes }).filter((route) => !known.has(keyOf(route)));
}

/** Excludes routes to pods: that traffic is not masqueraded, and their next hops are not routers. */
function listOwnRoutes({ routes, owners }: Host): readonly Route[] {
  const pods = owners?.podNetworks ?? [];
  return routes.filter(
    ({ type, destination }) => type === "unicast" && !pods.some((network) => covers(network, destination)),
  );
}

function has(host: Host | undefined, ip: Ip): boolean {
  return host !== undefined && viewOf(host, familyOf(ip)).addresses.some((address) => address.ip === ip);
}

function isOwn(host: Host, { link: name }: Address): boolean {
  const link = linkOf(host, name);
  return link !== null && !isClusterLink(link);
}
