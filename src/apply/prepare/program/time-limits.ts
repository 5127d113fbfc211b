import {
  type HostStep,
  limitAfter,
  type RunPhase,
  type RunPolicy,
  type RunProgram,
  restartSeconds,
  START_SECONDS,
  waitSecondsOf,
} from "#apply/engine/index.js";
import { err, type Failure, type HostId, ok, type Result } from "#model/index.js";
import { deadlineBudget } from "./deadline.js";
import { say } from "./messages.js";

/** The times in a policy. */
export type TimeLimits = Partial<Pick<RunPolicy, Extract<keyof RunPolicy, `${string}${"Seconds" | "Ms"}`>>>;

/** The cloud controller of k3s writes a node's address once a minute. */
const REGISTER_SECONDS = 60;

/** For the pods of a node that has started. */
const RECOVER_SECONDS = 120;

/** Twelve hours. Stopped services get twice as long, and the host program accepts five digits. */
const LONGEST_DEADLINE_SECONDS = 43_200;

/**
 * Sets the time limits of a run. Each is what the operator has given, or else follows from how many seconds the nodes took for their last
 * start. Call it again once these are known: they only ever raise a limit.
 */
export function withTimeLimits(
  program: RunProgram,
  given: Partial<RunPolicy>,
  lastStarts: ReadonlyMap<HostId, number> = new Map(),
): RunProgram {
  const startOf = (host: HostId): number =>
    given.restartSeconds ?? Math.max(START_SECONDS, limitAfter(lastStarts.get(host) ?? 0));
  const phases = program.phases.map((phase) => {
    const starts = startedIn(phase).map((host) => startOf(host) + REGISTER_SECONDS);
    const timeoutSeconds = given.gateSeconds ?? Math.max(phase.gate.timeoutSeconds, ...starts);
    const steps = phase.steps.map((step) => limitStep(step, startOf(step.host), given));
    return { ...phase, steps, gate: { ...phase.gate, timeoutSeconds } };
  });
  const slowest = Math.max(0, ...findStarted(program).map(startOf));
  const policy = {
    ...program.policy,
    ...(slowest > START_SECONDS && {
      restartSeconds: slowest,
      healthTimeoutSeconds: slowest + RECOVER_SECONDS,
    }),
    deadlineSeconds: Math.min(deadlineBudget(phases, program.policy).patient, LONGEST_DEADLINE_SECONDS),
    ...given,
  };
  return { ...program, phases, policy };
}

/** Gives a run that has begun other time limits. Those that follow from them grow too, and the rest stay. */
export function changeTimeLimits(program: RunProgram, given: TimeLimits): Result<RunProgram, Failure> {
  if (Object.keys(given).length === 0) return ok(program);
  const old = program.policy;
  const wanted = { ...old, ...given };
  const { phases } = withTimeLimits(program, wanted);
  const { least, patient } = deadlineBudget(phases, wanted);
  const grown = old.deadlineSeconds + patient - deadlineBudget(program.phases, old).patient;
  const recovery = given.restartSeconds === undefined ? 0 : given.restartSeconds + RECOVER_SECONDS;
  const policy = {
    ...old,
    healthTimeoutSeconds: Math.max(old.healthTimeoutSeconds, recovery),
    deadlineSeconds: Math.max(old.deadlineSeconds, Math.min(grown, LONGEST_DEADLINE_SECONDS)),
    ...given,
  };
  if (policy.deadlineSeconds < least) return err(say.deadlineTooShort(policy.deadlineSeconds, least));
  const { readsLogs: _, ...asGiven } = policy;
  return ok({ ...program, phases, policy: given.logWatchSeconds === undefined ? policy : asGiven });
}

/** The hosts whose node may start in a run. */
export function findStarted({ phases, services }: RunProgram): readonly HostId[] {
  return [...new Set([...phases.flatMap(startedIn), ...services.map(({ host }) => host)])];
}

function startedIn({ turns = [], steps }: RunPhase): readonly HostId[] {
  return [...turns.flatMap(({ restarts }) => restarts), ...steps.filter(activatesNode)].map(
    ({ host }) => host,
  );
}

function activatesNode({ guarded }: HostStep): boolean {
  return guarded?.activations.some(({ tool }) => tool === "k3s" || tool === "nixos") === true;
}

/** Gives a step its time limits, if its node may take `start` seconds to start. */
export function limitStep(
  step: HostStep,
  start: number,
  { activationSeconds }: Partial<RunPolicy>,
): HostStep {
  const { guarded, ...commands } = step;
  const forward = step.forward.filter(([first]) => first !== "start-timeout");
  if (start !== START_SECONDS && waitSecondsOf({ steps: [commands] }) > 0)
    forward.push(["start-timeout", String(start)]);
  if (guarded === undefined) return { ...step, forward };
  const usual = activatesNode(step) ? restartSeconds(start) : guarded.timeoutSeconds;
  return { ...step, forward, guarded: { ...guarded, timeoutSeconds: activationSeconds ?? usual } };
}
