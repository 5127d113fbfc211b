import { conduct } from "./conduct.js";
import type { JournalEntry } from "./journal/entry.js";
import { type Standing, whereItStood } from "./journal/where-it-stood.js";
import type { RunPorts } from "./ports/ports.js";
import { claimMissing, noRun, stayAsItWas } from "./resume.js";
import { clearLateRollback, type ReviewRollback } from "./rollback/late-rollback.js";
import { noTrouble } from "./rollback/rollback.js";
import { rollbackSteps } from "./rollback/rollback-steps.js";
import { rollBackUnlisted } from "./rollback/unlisted-records.js";
import { giveBack, takeOver } from "./rounds/claims.js";
import { append, type RunContext, whoWorks } from "./rounds/context.js";
import type { RunOutcome } from "./terms/outcome.js";
import type { RunProgram } from "./terms/run-program.js";
import { messages } from "./wording/messages.js";

/**
 * Rolls back an interrupted or finished run entirely, including confirmed phases and their files. Needs the records on the hosts, which
 * keep their last twenty. Records of this run that are not in the journal are rolled back too. Any other controller
 * of the run is locked out, so this is the fix if it is unknown who has the current journal.
 *
 * @param entries the verified journal, the same as in `ports.journal`.
 * @param limited the journal's program with other time limits.
 * @param review tests the rollback of a finished run against the live state. Any other run is rolled back without delay.
 */
export async function rollbackRun(
  entries: readonly JournalEntry[],
  ports: RunPorts,
  limited?: RunProgram,
  review?: ReviewRollback,
): Promise<RunOutcome> {
  const standing = whereItStood(entries);
  if (standing === null) return noRun();
  const { ended, phases, program } = standing;
  const isOld = ended?.kind === "rolled-back" || ended?.kind === "refused" || ended?.kind === "locked";
  if (isOld && phases.size === 0) return ended;
  if (ended?.kind === "rolled-back") return ended;
  return conduct(limited ?? program, ports, (run) => rollBackAll(run, standing, review), "any");
}

async function rollBackAll(
  run: RunContext,
  standing: Standing,
  review?: ReviewRollback,
): Promise<RunOutcome> {
  await append(run, { kind: "resume", ...whoWorks(run.ports) });
  const notHad = (await takeOver(run)) ?? (await claimMissing(run));
  if (notHad !== null) return stayAsItWas(run, standing, notHad);
  const cleared = await clearLateRollback(run, standing, review);
  if (!cleared.ok) {
    await giveBack(run);
    return stayAsItWas(run, standing, cleared.error);
  }
  const today = { ...run, program: cleared.value };
  const trouble = noTrouble(today.program.hosts);
  await rollBackUnlisted(today, trouble);
  return rollbackSteps(today, { why: messages.rollbackAsked(), scope: "all", isAsked: true }, trouble);
}
