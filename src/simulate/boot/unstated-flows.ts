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
    return outside.has(to) || (now !== undefined && leavesUnstated(now, to));
  };
}

/** The device at which a request always ends, because its route from there is unstated; otherwise null. */
export function findUnstatedExit(world: World, { from, to }: Flow): HostId | null {
  const host = world.indexOf.get(from);
  const [exit, other] = host === undefined ? [] : evaluateExits(world, { host, to });
  if (exit === undefined || exit === "self" || other !== undefined) return null;
  const last = world.hosts[world.indexOf.get(exit) ?? -1]?.stages[0]?.host;
  return last !== undefined && leavesUnstated(last, to) ? exit : null;
}

function leavesUnstated(host: Host, to: Flow["to"]): boolean {
  const found = lookupOwnRoute(compileHost(host), to);
  const out = found.kind === "found" ? found.route.link : null;
  return host.links.some((link) => link.name === out && isUnstatedWay(link));
}
