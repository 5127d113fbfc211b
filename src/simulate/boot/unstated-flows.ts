import {
  type Flow,
  type Host,
  isDescribedByFacts,
  isUnstatedWay,
  type Segment,
  type StagedHost,
} from "#model/index.js";
import { compileHost, lookupOwnRoute } from "#simulate/dataplane/index.js";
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

function leavesUnstated(host: Host, to: Flow["to"]): boolean {
  const found = lookupOwnRoute(compileHost(host), to);
  const out = found.kind === "found" ? found.route.link : null;
  return host.links.some((link) => link.name === out && isUnstatedWay(link));
}
