import { describeBackProblem, evaluateRollback, podLifeUnder, rateMeasured } from "#plan/planner/index.js";
import { clustersOf, invariantsOf, measuredOf, operatorOf, type ReadPlan, sshPortsOf } from "./read.js";
import { replayPlan } from "./replay.js";

/**
 * Lists the unproved parts of a proved plan file's rollback, one sentence per phase. The file's own claims about the rollback are
 * ignored.
 */
export function reproveRollback(read: ReadPlan): readonly string[] {
  const { plan } = read;
  const { joined, phases, stuck, ...replay } = replayPlan(read);
  if (stuck !== null) return [];
  const changes = [...replay.changes.values()];
  const own = {
    clusters: clustersOf(plan),
    operator: operatorOf(plan),
    sshPorts: sshPortsOf(plan),
    quorums: plan.quorums,
    changes,
  };
  const ends = { ...joined, target: read.after, invariants: invariantsOf(plan), measured: measuredOf(plan) };
  const strategy = plan.strategy ?? "live";
  const rated = rateMeasured({ ...own, ...ends, pods: podLifeUnder([strategy]) });
  return evaluateRollback({ ...own, before: joined.before, phases, strategy, rated }).map(
    describeBackProblem,
  );
}
