import { modelPings } from "#checks/index.js";
import { buildRelation } from "#plan/proof/index.js";
import type { Network } from "#simulate/boot/index.js";
import { buildWorld, type Verdict } from "#simulate/dataplane/index.js";
import { stageHosts } from "./change-to-rate.js";
import { isLost } from "./rate-flows.js";
import type { MeasuredFlow } from "./rate-measured.js";

/** A measured flow with the model's prediction. */
export interface DifferingFlow extends MeasuredFlow {
  readonly modelled: readonly Verdict[];
}

/**
 * The measured flows that differ, or may differ, from the model of the current network. A flow that currently passes unknown firewalls
 * counts as matching.
 */
export function findMeasuredFlows({ snapshot, measurement }: Network): readonly DifferingFlow[] {
  if (measurement === undefined) return [];
  const hosts = stageHosts(snapshot, []);
  const world = buildWorld(hosts, snapshot.segments);
  const relation = buildRelation(hosts, snapshot.segments);
  return modelPings(measurement, { snapshot, world }).flatMap(({ from, to, key, observed, verdicts }) => {
    const modelled = relation?.judge(world, key) ?? verdicts;
    const size = key.size === undefined ? {} : { size: "full" as const };
    return isAsModelled(observed, modelled) ? [] : [{ from, to, ...size, observed, modelled }];
  });
}

function isAsModelled(observed: MeasuredFlow["observed"], modelled: readonly Verdict[]): boolean {
  return observed === "lost" ? isLost(modelled) : modelled.join() === "delivered";
}
