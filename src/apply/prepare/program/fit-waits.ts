import type { RunPhase, RunProgram } from "#apply/engine/index.js";
import { MAIN_TABLE, type Operation } from "#model/index.js";
import { findUnseenHarm, SETTLE_SECONDS } from "#plan/story/index.js";
import type { ReadyPlan } from "./ready-plan.js";

/** What the kernel was told takes effect with the next packet. This is for daemons that react to it. */
const SHORT_SETTLE_SECONDS = 1;

/** Leaves a run only the fixed waits for which there is no evidence. Call it after `withAwaited`. The rollback timers keep their length. */
export function fitWaits(program: RunProgram, ready: ReadyPlan): RunProgram {
  const unseenHarm = findUnseenHarm({
    ...ready.plan,
    ends: { before: ready.states[0] },
    phases: ready.steps.map((steps) => ({ steps })),
  });
  // corosync takes a few seconds to give up a member, and looks whole until then.
  const hasQuorums = (ready.plan.quorums ?? []).length > 0;
  return {
    ...program,
    phases: hasQuorums ? program.phases : program.phases.map(shortenSettling),
    ...(unseenHarm !== null && { unseenHarm }),
    ...(changesOnlyRoutes(ready) && { isOfRoutes: true }),
  };
}

/** A time that differs from the usual one is kept. So is that of a phase which has no proof, or sets off something that ends in its own time. */
function shortenSettling(phase: RunPhase): RunPhase {
  const { gate, awaited, steps } = phase;
  const isOver = awaited?.length === 0 && steps.every(({ guarded }) => guarded === undefined);
  return isOver && gate.settleSeconds === SETTLE_SECONDS
    ? { ...phase, gate: { ...gate, settleSeconds: SHORT_SETTLE_SECONDS } }
    : phase;
}

function changesOnlyRoutes({ plan, steps }: ReadyPlan): boolean {
  return (
    (plan.strategy ?? "live") === "live" &&
    plan.fix === undefined &&
    plan.guarded === undefined &&
    steps.flat().every(({ isManual }) => !isManual) &&
    (plan.quorums ?? []).every(({ movesIn }) => movesIn === undefined) &&
    steps.flat().every(({ change }) => change.operations.every(isOfRoutes))
  );
}

function isOfRoutes(operation: Operation): boolean {
  const own = operation.kind === "ipv6" ? operation.operation : operation;
  if ("route" in own) return own.route.table === MAIN_TABLE;
  return own.kind.startsWith("route-") || own.kind === "neighbour-flush";
}
