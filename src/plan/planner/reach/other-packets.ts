import { distinctBy, distinctRoutes, LOCAL_TABLE } from "#model/index.js";
import {
  buildLongestPrefixMatch,
  contains,
  type Ip,
  isOnEveryLink,
  isPublicIp,
  pickInside,
  prefixKey,
} from "#model/ip/index.js";
import type { ReachOfHost } from "./host-reach.js";
import { findWay, listKeys } from "./ways.js";

/** What a host does to packets whose addresses are not known. `unrouted`: some of them lose their route. */
export type OtherPackets = "same" | "different" | "unrouted";

/**
 * Compares the stages of a host for every address that is known to exist: the fleet's own, public ones, and those that a specific route
 * leads to. A private range that only a default route covers does not count.
 */
export function findOtherPackets(reach: ReachOfHost, ofFleet: readonly Ip[]): OtherPackets {
  const { stages, networks } = reach;
  const [now] = stages;
  const own = now.addresses.flatMap(({ ip, scope }) => (scope === "global" ? ip : []));
  // A cutover is declared as a gap.
  const lasting = stages.filter(({ isInCutover }) => !isInCutover);
  const changed = distinctBy(networks, prefixKey);
  const compared = [...ofFleet.filter((ip) => !own.includes(ip)), ...listSamples(reach, ofFleet)]
    .filter((ip) => !isOnEveryLink(ip) && changed.some((network) => contains(network, ip)))
    .flatMap((ip) => listKeys(stages, own.filter(isKeptIn(reach)), ip))
    .map((key) => lasting.map((stage) => findWay(stage, key)));
  if (compared.some(([first, ...later]) => first?.links[0] && later.some(({ links }) => links.length === 0)))
    return "unrouted";
  const isRerouted = compared.some((ways) => ways.some(({ name }) => name !== ways[0]?.name));
  const isTouched = reach.isWhole || reach.isRestarted || reach.isBridging || reach.links.size > 0;
  return isRerouted || isTouched || reach.lost.length + reach.neighbours.size > 0 ? "different" : "same";
}

function isKeptIn({ lost }: ReachOfHost): (ip: Ip) => boolean {
  return (ip) => !lost.some((address) => address.ip === ip);
}

/** One address outside the fleet for each network that a route or rule of the host tells apart. */
function listSamples({ stages, networks, gained }: ReachOfHost, ofFleet: readonly Ip[]): readonly Ip[] {
  const routed = [...distinctRoutes(stages)].filter(({ table }) => table !== LOCAL_TABLE);
  const all = distinctBy([...routed.map(({ destination }) => destination), ...networks], prefixKey);
  const table = buildLongestPrefixMatch(all.map((prefix) => ({ prefix, value: prefix })));
  const owned = new Set([...ofFleet, ...gained.map(({ ip }) => ip)]);
  const specific = stages[0].routes.filter(({ destination }) => destination.length > 0);
  return all
    .flatMap((network) => pickInside(network, owned, table) ?? [])
    .filter((ip) => isPublicIp(ip) || specific.some(({ destination }) => contains(destination, ip)));
}
