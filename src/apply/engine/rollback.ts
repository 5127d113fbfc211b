import type { HostId } from "#model/index.js";
import { conduct } from "./conduct.js";
import { findEdits, recall, revert } from "./host-client/subcommands.js";
import type { JournalEntry } from "./journal/entry.js";
import { hostsThat, isKept, type Standing, whereItStood } from "./journal/where-it-stood.js";
import type { RunPorts } from "./ports/ports.js";
import { claimMissing, noRun, stayAsItWas } from "./resume.js";
import { collectFailed, noTrouble, type Trouble } from "./rollback/rollback.js";
import { rollbackSteps } from "./rollback/rollback-steps.js";
import { giveBack, takeOver } from "./rounds/claims.js";
import { append, type RunContext, speakTo, standingOf, whoWorks } from "./rounds/context.js";
import { goRound } from "./rounds/round.js";
import { isRefusedAs } from "./terms/host-reply.js";
import type { RunOutcome } from "./terms/outcome.js";
import { placeOf } from "./terms/record-id.js";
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
  const trouble = await rollBackUnknown(run);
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

/** Rolls back records of this run that hosts hold but the truncated journal never announced. Newest first on each host. */
async function rollBackUnknown(run: RunContext): Promise<Trouble> {
  // An earlier try has put such a record into the journal, but not its arming.
  const armed = standingOf(run).records.filter(
    (record) => hostsThat([record], (words) => words.has("arm")).length > 0,
  );
  const known = new Set(armed.map(({ id }) => id));
  const found = new Map<string, HostId[]>();
  for (const host of run.program.hosts) {
    const status = await speakTo(run, host).client.observe();
    if (status.kind !== "done") continue;
    for (const { id } of status.value.records.toReversed()) {
      const isOurs = placeOf(run.program.runId, id) !== null && !known.has(id);
      if (isOurs) found.set(id, [...(found.get(id) ?? []), host]);
    }
  }
  const trouble = noTrouble();
  for (const [record, hosts] of found) {
    const replies = await goRound(run, {
      verb: "revert",
      record,
      hosts,
      act: (to) => revert(to, record, true),
    });
    for (const host of collectFailed(replies, trouble)) trouble.silent.add(host);
  }
  return trouble;
}
