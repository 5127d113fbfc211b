import { grouped } from "#model/index.js";
import { buildWorld } from "#simulate/dataplane/index.js";
import type { PhaseEvaluator } from "./evaluate-flow.js";
import type { PhaseFlows } from "./phase-flows.js";
import { buildRelation } from "./relation.js";
import { shareResults } from "./share-results.js";
import { type CrowdedPhase, endsOf } from "./situation.js";

/** Both ends of a flow, and one more to receive a broadcast. */
const OF_EACH_CLASS = 3;

/** Evaluates flows in a fleet that has only a few bystanders of each class. */
export function openSample(phase: CrowdedPhase, { kinds, toHosts }: PhaseFlows): PhaseEvaluator {
  const { crowd, classes, segments } = phase;
  const needed = new Set(
    grouped(classes.names.keys(), (host) => classes.names[host]).flatMap((all) =>
      all.slice(0, OF_EACH_CLASS),
    ),
  );
  for (const { key } of [...kinds, ...toHosts]) for (const host of endsOf(classes, key)) needed.add(host);
  const hosts = phase.hosts.filter((_, host) => needed.has(host) || !crowd.bystanders.has(host));
  const evaluate = shareResults(phase, () => ({
    ...phase,
    world: buildWorld(hosts, segments, null, phase.work),
    relation: buildRelation(hosts, segments),
  }));
  return { hosts, bounds: null, evaluate };
}
