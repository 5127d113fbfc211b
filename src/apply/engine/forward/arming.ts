import type { HostId } from "#model/index.js";
import { betweenReadings } from "../audit/read-hosts.js";
import { applyPhase, arm } from "../host-client/subcommands.js";
import { pathWithoutText } from "../journal/texts.js";
import { recordsOf } from "../journal/where-it-stood.js";
import { note, type RunContext, standingOf } from "../rounds/context.js";
import { ABORTED, type Halt, halt, haltFor } from "../rounds/halt.js";
import { waitForOperator } from "../rounds/people.js";
import { setTimers } from "../rounds/rollback-timers.js";
import { firstFailure, goRound } from "../rounds/round.js";
import { withCueForSwitch } from "../rounds/switch-turn.js";
import type { RoundTrial } from "../rounds/trial.js";
import { phaseRecord } from "../terms/record-id.js";
import { answerMsOf, patienceMsOf } from "../terms/restart-time.js";
import type { HostStep, RunPhase } from "../terms/run-program.js";
import { listElectedOn, rulesOfPhase } from "../terms/run-rules.js";
import { filesOf } from "../terms/step-files.js";
import { messages } from "../wording/messages.js";

/** First round: no host applies its change unless all are armed. */
export async function armAll(run: RunContext, trial: RoundTrial): Promise<Halt | null> {
  const { record, steps } = trial;
  const { deadlineSeconds, persist } = run.program.policy;
  const ofAll = [...run.program.movingAddresses, ...(run.program.podNetworks ?? [])];
  const byHost = new Map(steps.map((step) => [step.host, step]));
  const replies = await setTimers(run, {
    verb: "arm",
    record,
    hosts: steps.map(({ host }) => host),
    act: async (to, host) => {
      const step = stepWith(byHost.get(host), persist);
      const path = pathWithoutText(filesOf(step));
      if (path !== null) return { kind: "refused", why: messages.textMissing(path) };
      const keep = [...new Set([...ofAll, ...listElectedOn(run.program, host)])];
      return arm(to, { record, seconds: deadlineSeconds, step, keep });
    },
  });
  return haltFor(firstFailure(replies, messages.notArmed));
}

function stepWith(step: HostStep | undefined, persist: "on-confirm" | "never"): Omit<HostStep, "host"> {
  return { forward: [], revert: [], ...step, persist: persist === "never" ? [] : (step?.persist ?? []) };
}

/** Second round: in lock-step, or one by one with the operator's permission. */
export async function applyAll(run: RunContext, trial: RoundTrial): Promise<Halt | null> {
  if (run.program.policy.order === "lock-step") return applyTogether(run, trial);
  for (const [index, step] of trial.steps.entries()) {
    const stopped = index === 0 ? null : await mayTake(run, trial, step.host);
    if (stopped !== null) return stopped;
    const failed = await applyTogether(run, { ...trial, steps: [step] });
    if (failed !== null) return failed;
  }
  return null;
}

/** All hosts at once, regardless of the policy: hosts that missed a decision to confirm must catch up. */
export async function applyTogether(
  run: RunContext,
  { record, phase, steps }: RoundTrial,
): Promise<Halt | null> {
  const patienceMs = patienceMsOf(phase);
  const answerMs = answerMsOf(phase, run.program.policy.requestTimeoutMs);
  const replies = await betweenReadings(run, steps, () =>
    withCueForSwitch(run, { phase: phase.number, way: "there", steps }, (hear) =>
      goRound(run, {
        verb: "switch",
        record,
        hosts: steps.map(({ host }) => host),
        act: (to, host) => hear(host, applyPhase(to, record, patienceMs, answerMs)),
      }),
    ),
  );
  return haltFor(firstFailure(replies, messages.notSwitched));
}

async function mayTake(run: RunContext, trial: RoundTrial, next: HostId): Promise<Halt | null> {
  const { control, health } = run.ports;
  if (control.wish() === "abort") return ABORTED;
  const quorum =
    rulesOfPhase(run.program, trial.phase).strategy === "full-stop"
      ? ({ kind: "healthy" } as const)
      : await health("quorum");
  if (quorum.kind !== "healthy") return halt(messages.noQuorum(quorum));
  if (!run.program.policy.pauses) return null;
  await note(run, "asked", messages.askedFor(next));
  const answer = await waitForOperator(run, trial, {
    for: messages.askedFor(next),
    ask: () => control.mayGoOn(next),
  });
  return answer === "yes" ? null : answer === "no" ? halt(messages.stoppedBefore(next)) : answer;
}

/** The next attempt at these steps of a phase, under a new record. */
export function nextTrial(run: RunContext, phase: RunPhase, steps: readonly HostStep[]): RoundTrial {
  const attempts = recordsOf(standingOf(run), phase.number).length;
  return { phase, record: phaseRecord(run.program.runId, phase.number, attempts), steps };
}
