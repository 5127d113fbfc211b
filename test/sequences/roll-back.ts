import { type SequenceViolation, violated } from "./conditions.js";
import { failedRun, UNTOUCHED } from "./do-job.js";
import { type Session, SKIPPED, type StandingRun, type StepResult } from "./session.js";
import { differences, isDetail, isFile, type SiteState, select, undo } from "./state.js";

/** How many later runs the operator rolls back on advice, to get at an older one. */
const MOST_LATER_RUNS = 2;

/** Rolls back a run that is still in effect. If a refusal names a later run, that one goes first. */
export async function rollBack(session: Session, age: number): Promise<StepResult> {
  const { runs, consoles, untidiness } = session;
  const run = runs.at(-1 - (age % runs.length));
  if (run === undefined) return SKIPPED;
  const now = await consoles.observe();
  const settingsIn = (state: SiteState) => select(state, run.hosts, isSetting);
  const isEdited = differences(settingsIn(run.after), settingsIn(now)).length > 0;
  const later = runs.slice(runs.indexOf(run) + 1);
  const isSafe =
    !isEdited &&
    !run.hosts.some(
      (host) =>
        consoles.off.has(host) ||
        untidiness.unloaded.has(host) ||
        untidiness.modified.has(host) ||
        later.some(({ hosts }) => hosts.includes(host)),
    );
  const remedies: string[] = [];
  const waiting = [run];
  for (let next = waiting.at(-1); next !== undefined; next = waiting.at(-1)) {
    const { code, text, violations } = await tryRollback(session, next);
    const isRefused = UNTOUCHED.includes(code);
    if (code !== 0 && !isRefused)
      return { ending: "failed", isSafe, remedies, violations: [...violations, failedRun({ code, text })] };
    const named = runs.slice(runs.indexOf(next) + 1).findLast(({ id }) => isRefused && text.includes(id));
    if (isRefused && (named === undefined || remedies.length === MOST_LATER_RUNS))
      return { ending: "stuck", isSafe, remedies, violations };
    if (violations.length > 0) return { ending: "failed", isSafe, remedies, violations };
    if (named === undefined) waiting.pop();
    else {
      remedies.push(`rollback ${named.id}`);
      waiting.push(named);
    }
  }
  return { ending: remedies.length === 0 ? "hands-off" : "advised", isSafe, remedies, violations: [] };
}

/** A line of a config file that is more than a comment. */
function isSetting(fact: string): boolean {
  return isFile(fact) && !/^file \S+\s+#/.test(fact);
}

async function tryRollback(session: Session, run: StandingRun) {
  const { consoles, desk, runs, untidiness } = session;
  const before = await consoles.observe();
  if (run.what === "renumber") await session.clients.pause(run.hosts);
  const answer = await desk.rollBack(run.id);
  const isUndone = answer.code === 0;
  if (isUndone) {
    runs.splice(runs.indexOf(run), 1);
    desk.rewrite(run.reverts);
  }
  for (const [line] of answer.text.matchAll(/^ {2}echo .*known_hosts$/gm)) await desk.type(`{ ${line}; }`);
  await desk.commit();
  const access = await session.checkAccess();
  if (isUndone) session.noteSnapshot();
  // What was made by hand and is gone by now, as after a reboot, may come back or stay away.
  const gone = untidiness.byHand
    .filter(({ host, marker }) => !before.get(host)?.some((fact) => fact.includes(marker)))
    .map(({ marker }) => marker);
  const expected = isUndone ? undo(run, before) : before;
  // A host may have booted since the run.
  const isIgnored = (fact: string): boolean =>
    isUndone && (isDetail(fact) || gone.some((marker) => fact.includes(marker)));
  const changes = await consoles.settle((state) => differences(expected, state, isIgnored));
  const violations: readonly SequenceViolation[] = [...access, ...violated("restored", changes)];
  return { ...answer, violations };
}
