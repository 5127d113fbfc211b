import { readHosts } from "../audit/read-hosts.js";
import { settleAfterStop } from "../cluster/after-stop.js";
import { clearForPhase, renewAfterPhase } from "../cluster/around-phase.js";
import { inspectBatches } from "../cluster/inspect-batches.js";
import { restartAgain } from "../cluster/restart-again.js";
import { admitSources } from "../cluster/tunnel-sources.js";
import { passTrial } from "../gates/gate.js";
import { awaitHealth } from "../gates/health.js";
import { agreeOnce, type GateAnswer, passGate } from "../gates/measure.js";
import { isManualStepsDone } from "../journal/manual-steps.js";
import { askForIt } from "../rounds/ask-by-hand.js";
import { flushAll } from "../rounds/claims.js";
import { append, isAborted, note, type RunContext, standingOf } from "../rounds/context.js";
import { ABORTED, type Halt, halt, haltFor } from "../rounds/halt.js";
import { extendInTime } from "../rounds/people.js";
import { holdHa, holdServices, startServices, stoppedIn } from "../rounds/services.js";
import { RunLeft } from "../rounds/stopped.js";
import { isReadyAtSwitch } from "../rounds/switch-turn.js";
import type { RoundTrial } from "../rounds/trial.js";
import type { ManualSteps, RunPhase } from "../terms/run-program.js";
import { hasGuardedSteps, rulesOfPhase, rulesOfRun } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";
import { applyAll, armAll, nextTrial } from "./arming.js";
import { carryConfirm } from "./confirming.js";

/** One phase: prepare, arm all, apply, measure, decide, confirm all. Returns null when all its hosts are confirmed. */
export async function runPhase(run: RunContext, phase: RunPhase): Promise<Halt | null> {
  const trial = nextTrial(run, phase, phase.steps);
  return (
    (await meetAtSwitch(run, phase)) ??
    (await prepare(run, phase)) ??
    (await doManualSteps(run, phase)) ??
    (await tryHosts(run, trial)) ??
    (await decide(run, phase)) ??
    (await carryConfirm(run, phase)) ??
    (await closePhase(run, phase))
  );
}

/** The operator may take hours, so the cluster's health is checked afterwards. */
async function meetAtSwitch(run: RunContext, { number: phase, steps }: RunPhase): Promise<Halt | null> {
  if (await isReadyAtSwitch(run, { phase, way: "there", steps })) return null;
  return isAborted(run) ? ABORTED : halt(messages.notReadyAtSwitch(phase));
}

/**
 * A phase with only manual steps has already passed its gate. Slow rounds may use up the gate's time, so half-spent timers restart: all
 * hosts have just answered, and none is cut off for longer than one timer.
 */
async function tryHosts(run: RunContext, trial: RoundTrial): Promise<Halt | null> {
  if (trial.steps.length === 0) return null;
  return (
    (await armAll(run, trial)) ??
    (await applyAll(run, trial)) ??
    (await extendInTime(run, trial)) ??
    (await flushCaches(run, trial)) ??
    (await passTrial(run, trial))
  );
}

/** If a host cannot flush its caches, the gate decides whether that matters. */
async function flushCaches(run: RunContext, { phase }: RoundTrial): Promise<null> {
  if (rulesOfPhase(run.program, phase).flushesCaches) await flushAll(run);
  return null;
}

async function prepare(run: RunContext, phase: RunPhase): Promise<Halt | null> {
  const unasked = (await run.ports.renewals?.begin()) ?? [];
  if (unasked.length > 0) return halt(unasked.join("; "));
  const rules = rulesOfPhase(run.program, phase);
  const stopped = rules.startsCluster ? await bringBack(run) : null;
  if (stopped !== null) return stopped;
  const waiting =
    (await admitSources(run, "forward")) ??
    (rules.clearance === "none" ? null : await clearForPhase(run, phase));
  if (waiting !== null) return pause(run, waiting);
  const hook = await run.ports.hooks.before(phase);
  if (!hook.ok) return halt(messages.hookRefused(phase.number, hook.why));
  const obstacles = (hasGuardedSteps(phase) && (await run.ports.beforeGuarded?.(phase))) || [];
  if (obstacles.length > 0) return halt(obstacles.join("; "));
  const running = await holdServices(run, stoppedIn(run, phase));
  if (running !== null) return halt(running);
  return rules.strategy === "full-stop" ? haltFor(await flushAll(run)) : null;
}

/** The last thing that can still go either way: after this entry the direction is fixed. */
async function decide(run: RunContext, phase: RunPhase): Promise<Halt | null> {
  if (isAborted(run)) return ABORTED;
  const why = messages.gatePassed(phase.number);
  await append(run, { kind: "decision", phase: phase.number, decision: "confirm", why });
  return null;
}

/** After a phase is confirmed, handles second restarts, the operator's hook, services stopped for this phase only, and the pods of moved nodes. */
export async function closePhase(run: RunContext, phase: RunPhase): Promise<Halt | null> {
  // An activation may go on after it has returned. By now its result is final, and the audit can tell if others undo it.
  const activated = phase.steps.flatMap(({ host, guarded }) => (guarded === undefined ? [] : host));
  await readHosts(run, activated, { next: () => "others", isHasty: true });
  const trouble = await restartAgain(run, phase.turns ?? [], "after");
  if (trouble !== null) return trouble.wasTried ? halt(trouble.why) : pause(run, trouble.why);
  await run.ports.hooks.after(phase, "confirmed");
  const halted = rulesOfRun(run.program).betweenPhases === "starting" ? await bringBack(run) : null;
  if (halted !== null) return halted;
  const stale = await renewAfterPhase(run, phase, "after");
  return stale === null ? null : pause(run, stale);
}

async function bringBack(run: RunContext): Promise<Halt | null> {
  return haltFor(
    (await startServices(run)) ??
      (await settleAfterStop(run, "after")) ??
      (await awaitHealth(run, "forward")),
  );
}

/**
 * Between two phases every host is consistent, and rolling back needs as much of the cluster as continuing does, so the run stops here,
 * to be resumed.
 *
 * @throws RunLeft unless the operator wants everything rolled back.
 */
function pause(run: RunContext, why: string): Halt {
  if (isAborted(run)) return ABORTED;
  if (standingOf(run).phases.size === 0) return halt(why);
  throw new RunLeft(why);
}

/** An operator who reported completion too early wants to know soon, and can report it again. Only nodes take longer to recover. */
const FEEDBACK_SECONDS = 25;

/**
 * Asks the operator to do the manual steps of a phase and measures the result; if it is wrong, reports that and asks again. Never
 * continues without the operator's answer. Steps that the journal records as done are measured but not requested again.
 */
async function doManualSteps(run: RunContext, phase: RunPhase): Promise<Halt | null> {
  const { handwork, number } = phase;
  if (handwork === undefined) return null;
  let differs: readonly string[] = [];
  const isDone = isManualStepsDone(run.ports.journal.entries(), number) || (await showsSigns(run, phase));
  for (let isAsked = isDone; ; isAsked = false) {
    if (!isAsked) {
      const question = { phase: number, way: "there", steps: handwork.steps, differs } as const;
      if (!(await askForIt(run, question))) return whyNot(run, phase);
    }
    const answer = await measureIt(run, phase, handwork);
    const active = await holdHa(run);
    if (answer.passed || active !== null) return haltFor(active);
    if (run.ports.control.wish() !== "go-on") return whyNot(run, phase);
    differs = answer.what;
  }
}

/** LACP partners find each other within 3 s. */
const SIGN_SECONDS = 4;

async function showsSigns(run: RunContext, { number, handwork }: RunPhase): Promise<boolean> {
  if (handwork?.signs === undefined) return false;
  const ask = { phase: number, cells: handwork.signs, withinSeconds: SIGN_SECONDS };
  return (await agreeOnce(run, { ...ask, withQuorum: false, endsOnAbort: true })).passed;
}

function whyNot(run: RunContext, { number }: RunPhase): Halt {
  return isAborted(run) ? ABORTED : halt(messages.notDoneByHand(number));
}

async function measureIt(
  run: RunContext,
  phase: RunPhase,
  { expected, hosts, signs = [] }: ManualSteps,
): Promise<GateAnswer> {
  const { consecutive, settleSeconds, timeoutSeconds } = phase.gate;
  const isOnNodes = hosts.some((host) => run.program.hosts.includes(host));
  const usual = isOnNodes ? timeoutSeconds : Math.min(timeoutSeconds, settleSeconds + FEEDBACK_SECONDS);
  const seconds = run.program.policy.manualSeconds ?? usual;
  const answer = await passGate(run, {
    phase: phase.number,
    // A partner that has gone is remembered for 90 s.
    cells: [...expected, ...signs.filter((sign) => sign.expected === "delivered")],
    consecutive,
    settleSeconds,
    untilMs: run.ports.clock.monotonicMs() + seconds * 1000,
    withQuorum: rulesOfRun(run.program).betweenPhases !== "stopped",
    endsOnAbort: true,
    ...(isOnNodes ? { lookAtCluster: () => inspectBatches(run, phase, "after") } : {}),
  });
  // A failed gate would end the phase on resume; here the operator fixes the problem.
  if (answer.passed && phase.steps.length === 0)
    await append(run, { kind: "gate", phase: phase.number, passed: true, what: answer.what });
  else await note(run, "matrix-by-hand", answer.what.join("; "));
  return answer;
}
