import { distinctBy, distinctRoutes, type Host, LOCAL_TABLE, linkOf } from "#model/index.js";
import {
  buildLongestPrefixMatch,
  contains,
  familyOf,
  type Ip,
  isOnEveryLink,
  isPublicIp,
  pickInside,
  prefixKey,
} from "#model/ip/index.js";
import type { ReachOfHost } from "./host-reach.js";
import { mayBeTunnel } from "./tunnels.js";
import { findWay, listKeys, type WayKey } from "./ways.js";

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
  const changed = distinctBy(networks, prefixKey);
  const compared = [...ofFleet.filter((ip) => !own.includes(ip)), ...listSamples(reach, ofFleet)]
    .filter((ip) => !isOnEveryLink(ip) && changed.some((network) => contains(network, ip)))
    // A private address behind a tunnel is no endpoint of it.
    .filter((ip) => isPublicIp(ip) || !entersTunnel(now, ip))
    .flatMap((ip) => listKeys(stages, own.filter(isKeptIn(reach)), ip));
  if (compared.some((key) => losesRoute(reach, key))) return "unrouted";
  const isRerouted = compared.some(
    (key) => new Set(stages.map((stage) => findWay(stage, key).name)).size > 1,
  );
  const isTouched = reach.isWhole || reach.isRestarted || reach.isBridging || reach.links.size > 0;
  return isRerouted || isTouched || reach.lost.length + reach.neighbours.size > 0 ? "different" : "same";
}

function entersTunnel(host: Host, destination: Ip): boolean {
  const key = { source: familyOf(destination).unspecified, destination, incoming: null, mark: 0 };
  return findWay(host, key).links.some((name) => mayBeTunnel(linkOf(host, name)));
}

/** The proof protects the host's own packets in between, unless they enter the tunnel. A cutover is declared as a gap. */
function losesRoute({ stages }: ReachOfHost, key: WayKey): boolean {
  const [now] = stages;
  const unproved = entersTunnel(now, key.destination)
    ? stages.filter(({ isInCutover }) => !isInCutover)
    : stages.slice(-1);
  return (
    findWay(now, key).links.length > 0 && unproved.some((stage) => findWay(stage, key).links.length === 0)
  );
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
