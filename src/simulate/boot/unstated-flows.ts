import {
  type Flow,
  type Host,
  isDescribedByFacts,
  isUnstatedWay,
  type Segment,
  type StagedHost,
} from "#model/index.js";
import { UNSPECIFIED } from "#model/ip/index.js";
import { compileHost, lookupRoute } from "#simulate/dataplane/index.js";
import { findFarAddresses } from "./outside-addresses.js";

/**
 * Whether nobody can say today what becomes of a flow, so that no change can be held to it: it begins at a device that sends it by a route which is
 * not stated, or it goes to the side of a router that leads out of the fleet, where others lead to it.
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
  const asked = { source: UNSPECIFIED, destination: to, incoming: null, outgoing: null };
  const found = lookupRoute(compileHost(host), asked);
  const out = found.kind === "found" ? found.route.link : null;
  return host.links.some((link) => link.name === out && isUnstatedWay(link));
}
