import {
  isMove,
  LONGEST_WATCH_SECONDS,
  type RunProgram,
  rebootSecondsOf,
  servicesSeconds,
} from "#apply/engine/index.js";
import { err, type Failure, ok, type Result } from "#model/index.js";
import { NODE_MONITOR_SECONDS } from "#plan/story/index.js";
import { isWithin, parseWindow } from "./hooks/maintenance-window.js";
import { say } from "./messages.js";

/**
 * The longest that a run may take going forward: the matrix before and after, every phase up to its rollback timer, stopping and
 * starting services, health and logs. Under `rolling-stop`, services are stopped for each phase and the cluster is awaited after each.
 * So it is after each move of a node, and after each trial boot. The operator's response time is not included.
 */
export function longestSeconds({
  phases,
  services,
  strategy,
  policy,
  boots = [],
  unseenHarm,
}: RunProgram): number {
  const matrix = Math.max(0, ...phases.map(({ gate }) => gate.timeoutSeconds));
  const restartBatches = strategy === "rolling-stop" ? phases.length : 0;
  const standstills = services.length === 0 ? 0 : Math.max(1, restartBatches);
  const moves = phases.filter(({ turns = [] }) => turns.some(({ restarts }) => restarts.some(isMove))).length;
  return (
    2 * matrix +
    phases.length * policy.deadlineSeconds +
    standstills * 2 * servicesSeconds(policy) +
    (restartBatches + moves + 1) * policy.healthTimeoutSeconds +
    boots.length * (rebootSecondsOf(policy) + policy.healthTimeoutSeconds) +
    (unseenHarm === undefined ? 0 : NODE_MONITOR_SECONDS) +
    // The heartbeats are awaited during the log watch, however short that is.
    Math.max(LONGEST_WATCH_SECONDS, policy.logWatchSeconds)
  );
}

/** Whether the run, if begun now, ends before its window closes; always true without a window. */
export function checkWindow(window: string | null, program: RunProgram, now: string): Result<null, Failure> {
  if (window === null) return ok(null);
  const parsed = parseWindow(window);
  if (!parsed.ok) return err(say.noWindow(parsed.error));
  const needed = longestSeconds(program);
  return isWithin(parsed.value, new Date(now), needed) ? ok(null) : err(say.outsideWindow(window, needed));
}
