import type { HostId } from "#model/index.js";
import { type Cell, isOfHolder, readNamedTarget } from "#model/probes/index.js";
import { inspectBatches } from "../cluster/inspect-batches.js";
import { recordOf } from "../host-client/subcommands.js";
import { isManualStepsDone } from "../journal/manual-steps.js";
import { ASKED_TO_CONFIRM } from "../journal/open-question.js";
import {
  append,
  deadlineKey,
  isAborted,
  note,
  type RunContext,
  secondsToFirst,
  standingOf,
} from "../rounds/context.js";
import { findChange } from "../rounds/find-change.js";
import { ABORTED, type Halt, halt } from "../rounds/halt.js";
import { extendInTime, waitForOperator } from "../rounds/people.js";
import { askEach } from "../rounds/round.js";
import type { RoundTrial } from "../rounds/trial.js";
import { isMove } from "../terms/cluster-batch.js";
import type { HostStatus } from "../terms/host-record.js";
import type { HostReply } from "../terms/host-reply.js";
import type { RunPhase } from "../terms/run-program.js";
import { rulesOfPhase } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";
import { blameSwitch } from "./blame-switch.js";
import { forgetNeighbours } from "./forget-neighbours.js";
import { explainFailure, inspectGuarded, watchFirstHost } from "./guarded.js";
import { keepEvidenceOnce } from "./keep-evidence.js";
import { watchFailures } from "./lasting-failures.js";
import { type GateAnswer, passGate } from "./measure.js";

/**
 * The checks before any host is confirmed: the matrix, the operator's consent if the policy requires it, and that every host is as it
 * was armed.
 */
export async function passTrial(run: RunContext, trial: RoundTrial): Promise<Halt | null> {
  const { gate } = rulesOfPhase(run.program, trial.phase);
  return (
    (await (gate === "guarded" ? gateGuarded(run, trial) : gateProved(run, trial))) ??
    (await askOperator(run, trial)) ??
    (await inspectHosts(run, trial))
  );
}

interface Agreement {
  readonly consecutive: number;
  readonly settleSeconds: number;
}

async function gateProved(run: RunContext, trial: RoundTrial): Promise<Halt | null> {
  const measured = await measure(run, trial, trial.phase.gate);
  const faults = measured.passed ? await findRenewalFaults(run, trial) : [];
  return recordMeasured(
    run,
    trial,
    faults.length === 0 ? measured : { passed: false, what: faults, disagreements: [] },
  );
}

/** A server that has just restarted gets a second chance, if the timers leave room for questions that are not answered. */
async function findRenewalFaults(
  run: RunContext,
  trial: RoundTrial,
  mayPass = true,
): Promise<readonly string[]> {
  const { clock, renewals } = run.ports;
  if (renewals === undefined || isAborted(run)) return [];
  const startedMs = clock.monotonicMs();
  const faults = await renewals.findFaults(trial.phase);
  const hasTime = secondsLeft(run, trial) * 1000 > 2 * (clock.monotonicMs() - startedMs);
  return faults.length > 0 && mayPass && hasTime && !isAborted(run)
    ? renewals.findFaults(trial.phase)
    : faults;
}

async function gateOnce(run: RunContext, trial: RoundTrial, often: Agreement): Promise<Halt | null> {
  return recordMeasured(run, trial, await measure(run, trial, often));
}

function recordMeasured(run: RunContext, trial: RoundTrial, answer: GateAnswer): Promise<Halt | null> {
  const { passed, what, disagreements } = answer;
  const ports = blameSwitch(trial.phase.switchTests ?? [], disagreements);
  return recordGate(run, trial, { passed, what: [...ports, ...what] });
}

/** The hosts' real state is read even after a failure, because it may show the cause. */
async function gateGuarded(run: RunContext, trial: RoundTrial): Promise<Halt | null> {
  const { phase } = trial;
  await forgetNeighbours(run, phase, phase.steps);
  const measured = await measure(run, trial, phase.gate);
  const learnt = isAborted(run) ? undefined : await run.ports.learn?.(phase, measured.passed);
  const { faults = [], warnings = [] } = learnt ?? {};
  for (const warning of warnings) await note(run, "clients-unknown", warning);
  if (!measured.passed)
    return recordGate(run, trial, { passed: false, what: [...faults, ...explainFailure(phase, measured)] });
  const lost = [...(await findRenewalFaults(run, trial, faults.length === 0)), ...faults];
  if (lost.length > 0) return recordGate(run, trial, { passed: false, what: lost });
  return (await watchFirstHost(run, phase, secondsLeft(run, trial) / 2))
    ? gateOnce(run, trial, { consecutive: 1, settleSeconds: 0 })
    : recordGate(run, trial, measured);
}

function measure(run: RunContext, trial: RoundTrial, often: Agreement): Promise<GateAnswer> {
  const { phase } = trial;
  const { strategy, gate } = rulesOfPhase(run.program, phase);
  const nowMs = run.ports.clock.monotonicMs();
  return passGate(run, {
    phase: phase.number,
    cells: listDue(phase),
    ...often,
    untilMs: nowMs + secondsLeft(run, trial) * 1000,
    failsAtMs: nowMs + phase.gate.timeoutSeconds * 1000,
    watch: watchFailures(run.program, phase, nowMs),
    withQuorum: strategy !== "full-stop",
    endsOnAbort: true,
    betweenRounds: keepEvidenceOnce(run, phase),
    findChange: () => findChange(run, trial.record),
    lookAtCluster: () =>
      gate === "guarded" ? inspectGuarded(run, trial) : inspectBatches(run, phase, "after"),
  });
}

/**
 * The pod that announces Services keeps its node's former address until it is replaced, after the phase is confirmed. Meanwhile it may be
 * out of touch with the others, so its work is tested at the next gate, or at the end of the run.
 */
function listDue({ expected, turns = [] }: RunPhase): readonly Cell[] {
  if (!turns.some(({ restarts }) => restarts.some(isMove))) return expected;
  return expected.filter(({ to }) => !isOfHolder(to) || readNamedTarget(to)?.kind === "holder");
}

/** Until it is too late to confirm. */
function secondsLeft(run: RunContext, trial: RoundTrial): number {
  return (secondsToFirst(run, trial.record, hostsOf(trial)) ?? 0) - run.program.policy.confirmMarginSeconds;
}

async function recordGate(
  run: RunContext,
  { phase: { number } }: RoundTrial,
  { passed, what }: Pick<GateAnswer, "passed" | "what">,
): Promise<Halt | null> {
  await append(run, { kind: "gate", phase: number, passed, what });
  if (isAborted(run)) return ABORTED;
  return passed ? null : halt(messages.gateFailed(number, what));
}

/**
 * The operator may have taken a long time, so the matrix is measured again before it counts. The operator is asked only once: re-armed
 * hosts carry out the existing decision.
 */
async function askOperator(run: RunContext, trial: RoundTrial): Promise<Halt | null> {
  const isDecided = standingOf(run).phases.get(trial.phase.number)?.decision === "confirm";
  if (!run.program.policy.awaitsConfirmation || isDecided) return null;
  const question = messages.askedToConfirm(trial.phase.number);
  await note(run, ASKED_TO_CONFIRM, question);
  const answer = await waitForOperator(run, trial, {
    for: question,
    ask: (withinMs) => run.ports.control.isConfirmed(trial.phase, withinMs),
  });
  if (answer === "no") return halt(messages.notConfirmedByPerson());
  if (answer !== "yes") return answer;
  return (
    (await extendInTime(run, trial)) ?? (await gateOnce(run, trial, { consecutive: 1, settleSeconds: 0 }))
  );
}

/** A host that has since rebooted or rolled back may still match the matrix, so it is asked directly, over a fresh session. */
async function inspectHosts(run: RunContext, trial: RoundTrial): Promise<Halt | null> {
  for (const [host, status] of await askEach(run, hostsOf(trial), ({ client }) => client.observeAfresh())) {
    const problem = problemOf(run, host, trial.record, status);
    if (problem !== null) return halt(problem);
  }
  const left = secondsToFirst(run, trial.record, hostsOf(trial)) ?? 0;
  const margin = run.program.policy.confirmMarginSeconds;
  return left < margin ? halt(messages.tooLateToConfirm(left, margin)) : null;
}

function problemOf(run: RunContext, host: HostId, id: string, status: HostReply<HostStatus>): string | null {
  if (status.kind === "unreachable") return messages.noNewLogin(host, status);
  if (status.kind !== "done") return messages.notObserved(host, status);
  const record = recordOf(status.value, id);
  if (record === null) return messages.recordMissing(host, id);
  if (record.state !== "switched" || record.hasRebooted) return messages.notAsSwitched(host, record);
  const armedIn = run.deadlines.get(deadlineKey(id, host))?.bootId;
  return armedIn === status.value.bootId ? null : messages.otherBoot(host);
}

function hostsOf(trial: RoundTrial): readonly HostId[] {
  return trial.steps.map(({ host }) => host);
}

/** The matrix expected before the hosts of a phase begin: the one after the previous phase, plus the manual steps already done. */
export function expectedBefore(run: RunContext, phase: number): readonly Cell[] {
  const { phases, baseline } = run.program;
  const manualSteps = phases.find(({ number }) => number === phase)?.handwork;
  if (manualSteps !== undefined && isManualStepsDone(run.ports.journal.entries(), phase))
    return manualSteps.expected;
  return phases.findLast(({ number }) => number < phase)?.expected ?? baseline;
}
