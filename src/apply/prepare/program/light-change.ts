import type { RunPolicy, RunProgram } from "#apply/engine/index.js";
import { isLightChange, shortenSettling } from "#plan/story/index.js";
import type { ReadyPlan } from "./ready-plan.js";

/** Shortens the waits of a light change. The rollback timers keep their length. */
export function shortenIfLight(program: RunProgram, ready: ReadyPlan, given: Partial<RunPolicy>): RunProgram {
  const plan = {
    ...ready.plan,
    ends: { before: ready.states[0] },
    phases: ready.steps.map((steps) => ({ steps })),
  };
  if (!isLightChange(plan, program.movingAddresses)) return program;
  const phases = program.phases.map((phase) => ({
    ...phase,
    gate: { ...phase.gate, settleSeconds: shortenSettling(phase.gate.settleSeconds) },
  }));
  return { ...program, phases, light: { endsWatchEarly: given.logWatchSeconds === undefined } };
}
