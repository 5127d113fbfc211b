import { conduct } from "./conduct.js";
import { findEdits, recall } from "./host-client/subcommands.js";
import type { JournalEntry } from "./journal/entry.js";
import { isKept, type Standing, whereItStood } from "./journal/where-it-stood.js";
import type { RunPorts } from "./ports/ports.js";
import { claimMissing, noRun, stayAsItWas } from "./resume.js";
import { noTrouble } from "./rollback/rollback.js";
import { rollbackSteps } from "./rollback/rollback-steps.js";
import { rollBackUnlisted } from "./rollback/unlisted-records.js";
import { giveBack, takeOver } from "./rounds/claims.js";
import { append, type RunContext, speakTo, whoWorks } from "./rounds/context.js";
import { isRefusedAs } from "./terms/host-reply.js";
import type { RunOutcome } from "./terms/outcome.js";
import type { RunProgram } from "./terms/run-program.js";
import { messages } from "./wording/messages.js";

/**
 * Rolls back an interrupted or finished run entirely, including confirmed phases and their files. Needs the records on the hosts, which
 * remain until another run claims the host. Records of this run that are not in the journal are rolled back too. Any other controller
 * of the run is locked out, so this is the fix if it is unknown who has the current journal.
 *
 * @param entries the verified journal, the same as in `ports.journal`.
 * @param limited the journal's program with other time limits.
 */
export async function rollbackRun(
  entries: readonly JournalEntry[],
  ports: RunPorts,
  limited?: RunProgram,
): Promise<RunOutcome> {
  const standing = whereItStood(entries);
  if (standing === null) return noRun();
  const { ended, phases, program } = standing;
  const isOld = ended?.kind === "rolled-back" || ended?.kind === "refused" || ended?.kind === "locked";
  if (isOld && phases.size === 0) return ended;
  if (ended?.kind === "rolled-back") return ended;
  return conduct(limited ?? program, ports, (run) => rollBackAll(run, standing), "any");
}

async function rollBackAll(run: RunContext, standing: Standing): Promise<RunOutcome> {
  await append(run, { kind: "resume", ...whoWorks(run.ports) });
  const notHad = (await takeOver(run)) ?? (await claimMissing(run)) ?? (await recallAll(run, standing));
  if (notHad !== null) return stayAsItWas(run, standing, notHad);
  const trouble = noTrouble(run.program.hosts);
  await rollBackUnlisted(run, trouble);
  return rollbackSteps(run, { why: messages.rollbackAsked(), scope: "all", isAsked: true }, trouble);
}

/**
 * Makes each host recall the last record of a completed run if a later run has released it. If one host cannot roll back its part, for
 * example after a later change, no host begins. Earlier records follow automatically, each when its successor is rolled back. Nor does
 * any host begin if a file has been edited since: its host would leave it, and the fleet would be stuck half way.
 */
async function recallAll(run: RunContext, { ended, records }: Standing): Promise<RunOutcome | null> {
  if (ended?.kind !== "done" && ended?.kind !== "kept") return null;
  const edits: string[] = [];
  for (const host of run.program.hosts) {
    const kept = records.filter(({ hosts }) => isKept(hosts.get(host))).map(({ id }) => id);
    const last = kept.at(-1);
    if (last === undefined) continue;
    const reply = await recall(speakTo(run, host), last);
    if (reply.kind !== "done" && !isRefusedAs(reply, "edited"))
      return refuse(run, messages.notRecalled(host, last, reply), messages.notRecalledHint());
    for (const edit of await findEdits(speakTo(run, host), kept)) edits.push(messages.edited(host, edit));
  }
  return edits.length === 0 ? null : refuse(run, edits.join(" "), messages.editedHint(run.program.runId));
}

async function refuse(run: RunContext, why: string, hint: string): Promise<RunOutcome> {
  await giveBack(run);
  return { kind: "refused", why, hint };
}
