import type { NoteName, RunHooks, RunPhase } from "#apply/engine/index.js";
import type { HookCommand } from "./command-words.js";
import { say } from "./messages.js";
import { runProgramOfOperator } from "./run-program-of-operator.js";

/** The operator's programs around each phase; null if there is none. */
export interface HookWords {
  readonly before: HookCommand | null;
  readonly after: HookCommand | null;
}

/** What the hooks of one run need. */
export interface HookOptions {
  readonly commands: HookWords;
  readonly runId: string;
  readonly timeoutMs: number;
  /** Records a program's outcome; awaited, so that it is in the journal before the run continues. */
  readonly note: (what: NoteName, detail: string) => Promise<void>;
}

/** Longer than most hooks take, and shorter than an uncertain operator will wait. */
export const HOOK_SECONDS = 60;

/**
 * Runs the operator's programs around each phase, with POINTSMAN_RUN, POINTSMAN_PHASE, POINTSMAN_HOSTS and, after the phase,
 * POINTSMAN_OUTCOME in their environment. A phase begins only if the hook before it exits 0; the exit code of the hook after it is
 * noted and stops nothing.
 */
export function commandHooks(options: HookOptions): RunHooks {
  const { runId, timeoutMs } = options;
  return {
    before: async (phase) => {
      const command = options.commands.before;
      if (command === null) return { ok: true, why: "" };
      const end = await runProgramOfOperator({
        command,
        environment: environmentOf(runId, phase),
        timeoutMs,
      });
      await options.note("hook-before", say.hookEnded(command, phase.number, end));
      return end.kind === "ended" && end.code === 0
        ? { ok: true, why: "" }
        : { ok: false, why: say.hookRefused(command, end) };
    },
    after: async (phase, outcome) => {
      const command = options.commands.after;
      if (command === null) return;
      const environment = { ...environmentOf(runId, phase), POINTSMAN_OUTCOME: outcome };
      const end = await runProgramOfOperator({ command, environment, timeoutMs });
      await options.note("hook-after", say.hookEnded(command, phase.number, end));
    },
  };
}

function environmentOf(runId: string, phase: RunPhase): Readonly<Record<string, string>> {
  return {
    POINTSMAN_RUN: runId,
    POINTSMAN_PHASE: String(phase.number),
    POINTSMAN_HOSTS: phase.steps.map(({ host }) => host).join(" "),
  };
}
