import {
  type Flow,
  type Host,
  type HostId,
  isDescribedByFacts,
  isUnstatedWay,
  type Segment,
  type StagedHost,
} from "#model/index.js";
import { compileHost, evaluateExits, lookupOwnRoute, type World } from "#simulate/dataplane/index.js";
import { findFarAddresses } from "./outside-addresses.js";

/**
 * Whether a flow's current outcome is unknown, so that no change can be required to preserve it: it starts at a device that uses an
 * unstated route, or it goes to a router's external side, which depends on routing outside the fleet.
 */
export function findUnstatedFlows(
  staged: readonly StagedHost[],
  segments: readonly Segment[],
): (flow: Flow) => boolean {
  const devices = staged.filter(({ stages }) => stages.some(isDescribedByFacts));
  if (devices.length === 0) return () => false;
  const nowOf = new Map(devices.map(({ id, stages }) => [id, stages[0]]));
  const outside = findFarAddresses(
    staged.flatMap(({ stages }) => stages),
    segments,
  );
  return ({ from, to }) => {
    const now = nowOf.get(from);
    return outside.has(to) || (now !== undefined && linksTowards(now, to).some(isUnstatedWay));
  };
}

/** The host at which a request always enters an unread tunnel, or a device's unstated route; otherwise null. */
export function findUnstatedExit(world: World, { from, to }: Flow): HostId | null {
  const host = world.indexOf.get(from);
  const [exit, other] = host === undefined ? [] : evaluateExits(world, { host, to });
  if (exit === undefined || other !== undefined) return null;
  const last = world.hosts[world.indexOf.get(exit === "self" ? from : exit) ?? -1]?.stages[0]?.host;
  if (last === undefined || last.wireguard !== undefined) return null;
  return linksTowards(last, to).some(({ type }) => type.kind === "other") ? last.id : null;
}

function linksTowards(host: Host, to: Flow["to"]): Host["links"] {
  const found = lookupOwnRoute(compileHost(host), to);
  return host.links.filter(({ name }) => found.kind === "found" && found.route.link === name);
}
