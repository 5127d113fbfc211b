import type { Following } from "#apply/engine/index.js";
import { findPodNetworkMove } from "#checks/index.js";
import { type HostId, holdsIp } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { ReadyPlan } from "./ready-plan.js";

/**
 * The addresses of these nodes that their pod network gives up by itself in a phase, or in its rollback. One that is removed in that step
 * is left out: waiting for the pod network would then only make the gap longer.
 */
export function findFollowing(
  { states }: Pick<ReadyPlan, "states">,
  nodes: readonly HostId[],
  index: number,
): Following | undefined {
  const moves = nodes.flatMap((id) => {
    const [start, before, after] = [0, index, index + 1].map((at) => states[at]?.hosts.get(id));
    if (!start || !before || !after) return [];
    // In every state, the tunnel is the one that was collected. So each is compared with the start.
    const [earlier, later] = [findPodNetworkMove(start, before), findPodNetworkMove(start, after)];
    const move = later ?? earlier;
    if (!move?.isForeseen) return [];
    const [from, to] = [(earlier?.to ?? move.from).ip, (later?.to ?? move.from).ip];
    if (from === to) return [];
    return {
      ...move,
      before: holdsIp(before, to) ? [formatIp(to)] : [],
      after: holdsIp(after, from) ? [formatIp(from)] : [],
    };
  });
  const leaves = {
    before: moves.flatMap(({ before }) => before),
    after: moves.flatMap(({ after }) => after),
  };
  const [first] = moves;
  if (first === undefined || leaves.before.length + leaves.after.length === 0) return undefined;
  const settleSeconds = Math.max(...moves.map(({ seconds }) => seconds));
  return { name: first.name, detectionSeconds: first.detectionSeconds, settleSeconds, leaves };
}
