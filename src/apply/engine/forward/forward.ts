import { closeAudit, openAudit } from "../audit/close-audit.js";
import { settleAfterStop } from "../cluster/after-stop.js";
import { findObstacle, findSilentNode } from "../cluster/preconditions.js";
import { restoreSources } from "../cluster/tunnel-sources.js";
import { forgetNeighbours } from "../gates/forget-neighbours.js";
import { expectedBefore } from "../gates/gate.js";
import { awaitLastingHealth, inspectHealth } from "../gates/health.js";
import { agreeOnce, type GateAnswer, patienceOf, type SingleAsk } from "../gates/measure.js";
import { prepareBoots, tryBoots } from "../reboot/try-boots.js";
import { rollbackSteps } from "../rollback/rollback-steps.js";
import { clearForeignRecords, giveBackAndEnd, refuseRun } from "../rounds/claims.js";
import {
  append,
  endRun,
  isAborted,
  leaveIfWished,
  note,
  type RunContext,
  standingOf,
} from "../rounds/context.js";
import { ABORTED, type Halt, halt } from "../rounds/halt.js";
import { servicesHeld, startServices, withHaStarted } from "../rounds/services.js";
import type { RunOutcome } from "../terms/outcome.js";
import type { RunPhase } from "../terms/run-program.js";
import { rulesOfRun } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";
import { runPhase } from "./phase.js";

/** Goes from claimed hosts to the first phase. Nothing is touched unless the network and the cluster are as its rules require. */
export async function beginForward(run: RunContext): Promise<RunOutcome> {
  const { needsHealthyCluster, needsBaseline } = rulesOfRun(run.program);
  const ill = needsHealthyCluster ? await inspectHealth(run) : null;
  if (ill !== null) return refuseRun(run, ill, messages.illHint());
  const obstacle = await findObstacle(run);
  if (obstacle !== null) return refuseRun(run, obstacle.why, obstacle.hint);
  const disagreement = needsBaseline ? await measureBaseline(run) : null;
  if (disagreement !== null) return refuseRun(run, disagreement, messages.baselineHint());
  const open = await clearForeignRecords(run);
  if (open !== null) return refuseRun(run, open, messages.foreignHint());
  const silent = await findSilentNode(run);
  if (silent !== null) return refuseRun(run, silent.why, silent.hint);
  const unprepared = (await prepareBoots(run)) ?? (await openAudit(run));
  if (unprepared !== null) return refuseRun(run, unprepared, messages.nothingChangedHint());
  return goForward(run, 1);
}

async function measureBaseline(run: RunContext): Promise<string | null> {
  const { baseline, phases } = run.program;
  const withinSeconds = patienceOf(phases[0]);
  const answer = await measureWhole(run, { phase: 0, cells: baseline, withinSeconds, isUnchanged: true });
  await append(run, { kind: "gate", phase: 0, passed: answer.passed, what: answer.what });
  return answer.passed ? null : messages.baselineDiffers(answer.what);
}

/**
 * While no services are stopped, etcd must have quorum. If only routes change, the pre-flight check or the last gate has just measured the
 * same cells, and nothing has started since.
 */
function measureWhole(
  run: RunContext,
  ask: Pick<SingleAsk, "phase" | "cells" | "withinSeconds" | "isUnchanged">,
): Promise<GateAnswer> {
  const isRepeated = run.program.isOfRoutes === true;
  return agreeOnce(run, { ...ask, isRepeated, withQuorum: true, endsOnAbort: true });
}

/** Runs all phases from this one on and ends the run, whatever the outcome. */
export async function goForward(run: RunContext, from: number): Promise<RunOutcome> {
  for (const phase of run.program.phases.filter(({ number }) => number >= from)) {
    leaveIfWished(run);
    const request = run.ports.control.wish();
    if (request === "abort") return rollbackSteps(run, ABORTED);
    if (request === "after-gate") return stopBefore(run, phase);
    const halted = await runPhase(run, phase);
    if (halted !== null) return rollbackSteps(run, halted);
  }
  const halted = await finish(run);
  if (halted !== null) return rollbackSteps(run, halted);
  const outcome = await withHaStarted(run, { kind: "done" });
  return outcome.kind === "done" ? giveBackAndEnd(run, outcome) : endRun(run, outcome);
}

/** A state between phases is consistent unless services are stopped for it; then only the old state is consistent. */
async function stopBefore(run: RunContext, phase: RunPhase): Promise<RunOutcome> {
  const why = messages.stoppedBeforePhase(phase.number);
  if (servicesHeld(run).length > 0) return rollbackSteps(run, { why, scope: "all" });
  if (standingOf(run).phases.size === 0) return refuseRun(run, why, messages.nothingChangedHint());
  return endRun(run, await withHaStarted(run, { kind: "left", armed: [] }));
}

/** After the last phase: services run, hosts have passed their trial boots, the cluster is healthy, and the matrix and the hosts are as the plan says. */
async function finish(run: RunContext): Promise<Halt | null> {
  const left = (await startServices(run)) ?? (await settleAfterStop(run, "after"));
  if (left !== null) return halt(left);
  await restoreSources(run, "forward");
  const unbootable = await tryBoots(run);
  if (unbootable !== null) return unbootable;
  const last = run.program.phases.at(-1);
  if (last !== undefined && rulesOfRun(run.program).resolvesAfresh) await forgetNeighbours(run, last);
  const ill = await awaitLastingHealth(run);
  if (ill !== null) return halt(ill);
  const cells = last?.expected ?? expectedBefore(run, 1);
  const withinSeconds = patienceOf(last);
  const isUnchanged = run.program.isOfRoutes === true && run.program.boots === undefined;
  const answer = await measureWhole(run, { phase: last?.number ?? 0, cells, withinSeconds, isUnchanged });
  await note(run, "final-matrix", answer.what.join("; "));
  if (isAborted(run)) return ABORTED;
  if (!answer.passed) return halt(messages.finalDiffers(answer.what));
  const failure = await closeAudit(run, "done");
  if (isAborted(run)) return ABORTED;
  return failure && halt(failure.why);
}
