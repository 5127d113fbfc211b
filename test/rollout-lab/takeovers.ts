import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEnd, wholeOf } from "./evaluate.js";
import { type Moment, numberOf, since, type Trial } from "./faults.js";
import type { Work } from "./floor.js";
import type { RunningController } from "./kill-controller.js";

/**
 * The controller sleeps, as in a closed laptop, while another machine finishes the run from a copy of its directory. On waking it must
 * change nothing, and report who owns the run.
 */
export function sleptThrough(verb: "resume" | "rollback", moment: Moment): Work<Trial> {
  return async (bench, known) => {
    const { fleet, ends } = known;
    const entry = numberOf(known, moment);
    const sleeper = bench.startApply({ kill: { entry, when: "after", signal: "SIGSTOP" } });
    const isAsleep = await fallsAsleep(sleeper);
    const struck = performance.now();
    const elsewhere = `${bench.stateFolder}-elsewhere`;
    const runs = join(fleet.name, "runs");
    cpSync(join(bench.stateFolder, runs), join(elsewhere, runs), { recursive: true });
    const other = await bench.say(verb, verb === "rollback" ? ["--yes"] : [], elsewhere);
    const before = await bench.standing(ends);
    if (sleeper.pid !== undefined) process.kill(sleeper.pid, "SIGCONT");
    const end = await sleeper.end;
    const after = await bench.standing(ends);
    const wanted = verb === "resume" ? "new" : "old";
    const isTold = end.kind === "ended" && end.outcome.kind === "taken-over";
    const asLeft = [{ kind: "end", seq: 0, outcome: { kind: verb === "resume" ? "done" : "rolled-back" } }];
    const problems = [
      ...(isAsleep ? [] : ["it never fell asleep"]),
      ...(other.code === 0 ? [] : [`${verb} ended with ${other.code}: ${other.text}`]),
      ...(wholeOf(before) === wanted ? [] : [`${verb} left the fleet ${wholeOf(before)}`]),
      ...(isTold ? [] : [`the sleeper ended with ${JSON.stringify(end)}`]),
      ...afterEnd(end, { standing: after, entries: asLeft }),
    ];
    const what = `${fleet.name}: asleep when ${moment}, ${verb} elsewhere`;
    return { what, problems, whole: wholeOf(after), seconds: since(struck) };
  };
}

/** Waits until a process is stopped, according to the field after its name in /proc/PID/stat; proc(5). */
async function fallsAsleep({ pid, end }: RunningController): Promise<boolean> {
  let hasEnded = false;
  end.then(() => {
    hasEnded = true;
  });
  while (!hasEnded && pid !== undefined) {
    if (/\) T /.test(readFileSync(`/proc/${pid}/stat`, "utf8"))) return true;
    await sleep(50);
  }
  return false;
}
