import { type Cluster, roleOf } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import {
  type DifferingFlow,
  findInvariant,
  indexOwners,
  isExplained,
  type PlanIntent,
  stageHosts,
} from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import { say } from "./measured-messages.js";

/** What a headline about "every flow that works now" does not cover, or covers without the model. */
export function findMeasuredCaveats(
  flows: readonly DifferingFlow[],
  { snapshot }: Network,
  { invariants, clusters }: Pick<PlanIntent, "invariants" | "clusters">,
): readonly Caveat[] {
  const ownerOf = indexOwners(stageHosts(snapshot, []));
  const isFreed = (flow: DifferingFlow): boolean =>
    findInvariant(invariants, flow, ownerOf)?.expect === "free";
  const unexplained = flows.filter(
    ({ observed, modelled }) => observed === "delivered" && !isExplained(modelled),
  );
  const lost = flows.filter(({ observed }) => observed === "lost");
  const isWithin = (cluster: Cluster, { from, to }: DifferingFlow): boolean => {
    const owner = ownerOf.get(to);
    return owner !== undefined && roleOf(cluster, from) !== null && roleOf(cluster, owner) !== null;
  };
  const groups = [
    ...clusters.map((cluster) => ({
      tell: (names: readonly string[]): Caveat => say.partedNow(cluster.name, names),
      flows: lost.filter((flow) => isWithin(cluster, flow)),
    })),
    { tell: say.lostNow, flows: lost.filter((flow) => !clusters.some((cluster) => isWithin(cluster, flow))) },
    { tell: say.unexplained, flows: unexplained.filter((flow) => !isFreed(flow)) },
    { tell: say.unexplainedFree, flows: unexplained.filter(isFreed) },
  ];
  return groups.flatMap(({ tell, flows: own }) => (own.length === 0 ? [] : [tell(own.map(nameFlow))]));
}

/** States the source of the knowledge of which flows work now. */
export function assumeMeasured({ measurement }: Network): readonly string[] {
  return measurement === undefined ? [] : [say.worksNow(measurement.at)];
}

function nameFlow({ from, to, size }: DifferingFlow): string {
  return `\`${from}\` to \`${formatIp(to)}\`${size === undefined ? "" : " with full-size packets"}`;
}
