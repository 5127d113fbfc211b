import type { RunPolicy, RunProgram } from "#apply/engine/index.js";
import { groupBy, MAIN_TABLE, type Operation, viewOf } from "#model/index.js";
import { familyOf, parseIp } from "#model/ip/index.js";
import { findNodes, nodeAddressesOf, nodeAddressOf } from "#model/nodes/index.js";
import { clustersOf } from "#plan/file/index.js";
import { leadsAlike } from "#plan/planner/index.js";
import type { ReadyPlan } from "./ready-plan.js";

/** What `plan` writes. A gate with another value keeps it. */
const USUAL_SETTLE_SECONDS = 5;

/** A route takes effect with the next packet. This is for daemons that react to it. */
const LIGHT_SETTLE_SECONDS = 1;

/**
 * Shortens the waits of a light change: one that only changes routes, and none by which members of a cluster reach its servers. Every
 * other change may do its harm late: when an ARP entry expires, a restarted node sets up its pod network, or a firewall on a new path
 * forgets a connection. The rollback timers keep their length.
 */
export function shortenIfLight(program: RunProgram, ready: ReadyPlan, given: Partial<RunPolicy>): RunProgram {
  const isLight =
    program.strategy === "live" &&
    program.fix === undefined &&
    program.phases.every(({ isGuarded, handwork, turns }) => !(isGuarded || handwork || turns)) &&
    [...ready.changes.values()].every(({ operations }) => operations.every(isOfRoutes)) &&
    keepsClusterPaths(ready, program);
  if (!isLight) return program;
  const phases = program.phases.map((phase) =>
    phase.gate.settleSeconds === USUAL_SETTLE_SECONDS
      ? { ...phase, gate: { ...phase.gate, settleSeconds: LIGHT_SETTLE_SECONDS } }
      : phase,
  );
  return { ...program, phases, light: { endsWatchEarly: given.logWatchSeconds === undefined } };
}

/** Other tables may serve forwarded or marked packets, which `keepsClusterPaths` does not follow. */
function isOfRoutes(operation: Operation): boolean {
  const own = operation.kind === "ipv6" ? operation.operation : operation;
  if ("route" in own) return own.route.table === MAIN_TABLE;
  return own.kind.startsWith("route-") || own.kind === "neighbour-flush";
}

/** Agents are asked only for their way to the servers, so that the work is linear in hosts. */
function keepsClusterPaths({ plan, states, changes }: ReadyPlan, { movingAddresses }: RunProgram): boolean {
  const nodes = findNodes(states[0].hosts, clustersOf(plan));
  const addressesOf = (isAgent: boolean) =>
    [...nodes.values()].flatMap(({ host, isServer }) =>
      (isServer === false) === isAgent ? nodeAddressesOf(host) : [],
    );
  const ends = (plan.quorums ?? []).flatMap(({ links }) => links.flatMap((link) => link.ends));
  const servers = [
    ...addressesOf(false),
    ...movingAddresses.flatMap((text) => parseIp(text) ?? []),
    ...ends.flatMap(({ ip, ipv6 = "" }) => ip ?? parseIp(ipv6) ?? []),
  ];
  const all = [...servers, ...addressesOf(true)];
  return [...changes.values()].every(({ host, stages }) => {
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
