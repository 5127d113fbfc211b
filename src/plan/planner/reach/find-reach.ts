import {
  type Address,
  cached,
  type Flow,
  type HostId,
  holdsIp,
  type Link,
  type LinkName,
  linkOf,
  memoized,
  type Segment,
  type StagedHost,
} from "#model/index.js";
import { type Ip, isLinkLocalIp, isOnEveryLink } from "#model/ip/index.js";
import { buildWorld } from "#simulate/dataplane/index.js";
import { type Course, type CurrentNetwork, followFlow } from "./course.js";
import { listChangedHosts, type ReachOfHost } from "./host-reach.js";
import { findOtherPackets, type OtherPackets } from "./other-packets.js";
import { findRouters } from "./routers.js";
import { isIpTunnel, mayBeTunnel, roams } from "./tunnels.js";
import { findWay, listKeys, type WayKey } from "./ways.js";

/** How a change can affect a flow. */
export type FlowReach =
  | { readonly kind: "none" }
  /** The flow's own packets are treated as before. The outer packets of this tunnel keep a route, but may be treated differently. */
  | { readonly kind: "tunnel"; readonly host: HostId; readonly tunnel: LinkName }
  /** This host may treat the flow differently. */
  | { readonly kind: "flow"; readonly host: HostId };

/**
 * Decides from the differences between the stages whether a change can affect a flow that the model follows only in part. The rest of
 * its path may pass any router and any bridge, and a tunnel's outer packets may go to any address that is known to exist.
 *
 * @param staged All hosts, in one family.
 */
export function findReach(
  staged: readonly StagedHost[],
  segments: readonly Segment[],
): (flow: Flow) => FlowReach {
  const start = staged.map(({ id, stages }) => ({ id, stages: stages.slice(0, 1) }));
  const world = buildWorld(start, segments);
  const changed = new Map(listChangedHosts(staged).map((own) => [own.id, own]));
  const routers = findRouters(staged);
  const isOfRouter = (ip: Ip): boolean =>
    !isOnEveryLink(ip) &&
    [...routers].some((id) => world.owners.get(ip)?.includes(world.indexOf.get(id) ?? -1));
  const site: Site = {
    world,
    changed,
    routers,
    others: [...changed.values()].filter(({ id, isBridging }) => isBridging || routers.has(id)),
    claims: indexClaims([...changed.values()]),
    falseRouter: [...changed.values()].find(({ gained }) => gained.some(({ ip }) => isOfRouter(ip)))?.id,
    otherPacketsOf: memoized((reach: ReachOfHost) => findOtherPackets(reach, [...world.owners.keys()])),
  };
  const known = new Map<string, FlowReach>();
  return (flow) =>
    cached(known, `${flow.from} ${flow.to} ${flow.pod} ${flow.port?.protocol} ${flow.port?.number}`, () =>
      rateCourse(site, followFlow(site, flow)),
    );
}

/** The current network, and what changes in it. */
interface Site extends CurrentNetwork {
  readonly changed: ReadonlyMap<HostId, ReachOfHost>;
  /** The changing hosts that may pass on the packets or frames of others. */
  readonly others: readonly ReachOfHost[];
  /** A host that takes an address which a router has now. */
  readonly falseRouter: HostId | undefined;
  readonly otherPacketsOf: (reach: ReachOfHost) => OtherPackets;
}

/** A host's neighbours notice these, whether or not their packets pass it. */
function indexClaims(changed: readonly ReachOfHost[]): Site["claims"] {
  return new Map(
    changed.flatMap(({ id, lost, gained }) => [...lost, ...gained].map(({ ip }) => [ip, id] as const)),
  );
}

function rateCourse(site: Site, course: Course): FlowReach {
  const { passed, addresses, tunnels } = course;
  const met = [...new Set([...[...passed].flatMap((id) => site.changed.get(id) ?? []), ...site.others])];
  const claimed = addresses.filter((ip) => site.world.owners.has(ip) || !course.isEnclosed);
  const host =
    claimed.flatMap((ip) => site.claims.get(ip) ?? [])[0] ??
    (course.isEnclosed ? undefined : site.falseRouter) ??
    met.find((reach) => treatsDifferently(site, course, reach))?.id;
  if (host !== undefined) return { kind: "flow", host };
  const [tunnel] = tunnels;
  if (tunnel === undefined) return { kind: "none" };
  const under = met.filter((reach) => site.otherPacketsOf(reach) !== "same");
  const cutting = under.find((reach) => tunnels.some(({ link }) => mayCut(site, reach, link)));
  if (cutting !== undefined) return { kind: "flow", host: cutting.id };
  return under.length === 0
    ? { kind: "none" }
    : { kind: "tunnel", host: tunnel.host, tunnel: tunnel.link.name };
}

/** Whether a host takes away something that a tunnel may need, and that no proved flow would miss. */
function mayCut(site: Site, reach: ReachOfHost, tunnel: Link): boolean {
  if (!isIpTunnel(tunnel) || site.otherPacketsOf(reach) === "unrouted") return true;
  if (roams(tunnel)) return false;
  const [first] = reach.stages;
  const last = reach.stages.at(-1) ?? first;
  const isGivenUp = ({ ip }: Address): boolean => !isLinkLocalIp(ip) && !holdsIp(last, ip);
  const isRetired = (name: LinkName): boolean => {
    const [old, next] = [linkOf(first, name), linkOf(last, name)];
    return old?.isUp === true && (next?.isUp !== true || next.master !== old.master);
  };
  return reach.lost.some(isGivenUp) || [...reach.links].some(isRetired);
}

function treatsDifferently(site: Site, course: Course, reach: ReachOfHost): boolean {
  const isPassed = course.passed.has(reach.id);
  const isRouter = site.routers.has(reach.id);
  if (reach.isBridging && !course.isEnclosed) return true;
  if (!isPassed && !isRouter) return false;
  if (course.hasOpenSource && site.otherPacketsOf(reach) !== "same") return true;
  const seesPackets = isPassed || !course.isEnclosed;
  if (seesPackets && changesMoreThanWays(course, reach)) return true;
  if (isPassed && course.lastHops.some((ip) => movesNeighbour(reach, ip))) return true;
  // A router may be the unknown next hop by any of its addresses.
  const touched = new Set([...reach.links, ...(isRouter ? reach.lost.map(({ link }) => link) : [])]);
  const { stages } = reach;
  const differs = (key: WayKey): boolean => {
    const ways = stages.map((stage) => findWay(stage, key));
    const isTunnelled = ways.some(({ links }) => links.some((name) => mayBeTunnel(linkOf(stages[0], name))));
    // Marks steer the outer packets of a tunnel around it.
    const isOuter = !seesPackets || (course.isEnclosed && key.mark !== 0);
    if (isOuter && !isTunnelled) return false;
    return ways.some(({ name, links }) => name !== ways[0]?.name || links.some((link) => touched.has(link)));
  };
  return course.addresses.some((ip) => listKeys(stages, course.addresses, ip).some(differs));
}

/** For a flow through a tunnel, a restart counts among the changes under it. */
function changesMoreThanWays({ addresses, tunnels }: Course, reach: ReachOfHost): boolean {
  const { isWhole, isRestarted, neighbours } = reach;
  return isWhole || (isRestarted && tunnels.length === 0) || addresses.some((ip) => neighbours.has(ip));
}

/** Whether the reverse path test of a neighbour's ARP requests may give another answer. */
function movesNeighbour({ stages }: ReachOfHost, neighbour: Ip): boolean {
  return listKeys(stages, [], neighbour).some(
    (key) => new Set(stages.map((stage) => String(findWay(stage, key).links))).size > 1,
  );
}
