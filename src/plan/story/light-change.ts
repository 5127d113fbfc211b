import { groupBy, MAIN_TABLE, type Operation, type Snapshot, viewOf } from "#model/index.js";
import { familyOf, parseIp } from "#model/ip/index.js";
import { findNodes, nodeAddressesOf, nodeAddressOf } from "#model/nodes/index.js";
import { clustersOf } from "#plan/file/index.js";
import { leadsAlike } from "#plan/planner/index.js";
import type { HostChange } from "#plan/search/index.js";
import type { SteppedPlan } from "./stepped-plan.js";

/** How long a gate lets the network settle, unless its phase says otherwise. */
export const SETTLE_SECONDS = 5;

/** A route takes effect with the next packet. This is for daemons that react to it. */
const LIGHT_SETTLE_SECONDS = 1;

/** The settling time of a gate in a light change. One that differs from the usual time is kept. */
export function shortenSettling(seconds: number): number {
  return seconds === SETTLE_SECONDS ? LIGHT_SETTLE_SECONDS : seconds;
}

/**
 * Whether a plan only changes routes, and none by which members of a cluster reach its servers or these virtual IPs. Every other change
 * may do its harm late: when an ARP entry expires, a restarted node sets up its pod network, or a firewall on a new path forgets a
 * connection.
 */
export function isLightChange(plan: SteppedPlan, vips: readonly string[] = []): boolean {
  const { strategy, fix, guarded, ends } = plan;
  if ((strategy ?? "live") !== "live" || fix || guarded || ends === undefined) return false;
  const steps = plan.phases.flatMap((phase) => phase.steps);
  const changes = [...new Set(steps.map(({ change }) => change))];
  return (
    steps.every(({ isManual }) => !isManual) &&
    (plan.quorums ?? []).every(({ movesIn }) => movesIn === undefined) &&
    changes.every(({ operations }) => operations.every(isOfRoutes)) &&
    keepsClusterPaths(plan, ends.before, changes, vips)
  );
}

/** Other tables may serve forwarded or marked packets, which `keepsClusterPaths` does not follow. */
function isOfRoutes(operation: Operation): boolean {
  const own = operation.kind === "ipv6" ? operation.operation : operation;
  if ("route" in own) return own.route.table === MAIN_TABLE;
  return own.kind.startsWith("route-") || own.kind === "neighbour-flush";
}

/** Agents are asked only for their way to the servers, so that the work is linear in hosts. */
function keepsClusterPaths(
  plan: SteppedPlan,
  before: Snapshot,
  changes: readonly HostChange[],
  vips: readonly string[],
): boolean {
  const nodes = findNodes(before.hosts, clustersOf(plan));
  const addressesOf = (isAgent: boolean) =>
    [...nodes.values()].flatMap(({ host, isServer }) =>
      (isServer === false) === isAgent ? nodeAddressesOf(host) : [],
    );
  const ends = (plan.quorums ?? []).flatMap(({ links }) => links.flatMap((link) => link.ends));
  const servers = [
    ...addressesOf(false),
    ...vips.flatMap((text) => parseIp(text) ?? []),
    ...ends.flatMap(({ ip, ipv6 = "" }) => ip ?? parseIp(ipv6) ?? []),
  ];
  const all = [...servers, ...addressesOf(true)];
  return changes.every(({ host, stages }) => {
    const [first, last] = [stages[0], stages.at(-1)];
    if (first === undefined || last === undefined) return true;
    return [...groupBy(nodes.get(host)?.isServer === false ? servers : all, familyOf)].every(
      ([family, targets]) => {
        const [before, after] = [viewOf(first, family), viewOf(last, family)];
        const source = nodeAddressOf(before) ?? family.unspecified;
        return targets.every((to) => leadsAlike(before, after, source, to));
      },
    );
  });
}
