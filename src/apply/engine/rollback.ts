import type { HostId } from "#model/index.js";
import { conduct } from "./conduct.js";
import { findEdits, recall, revert } from "./host-client/verbs.js";
import type { JournalEntry } from "./journal/entry.js";
import { isKept, type Standing, whereItStood } from "./journal/where-it-stood.js";
import type { RunPorts } from "./ports/ports.js";
import { claimMissing, noRun, stayAsItWas } from "./resume.js";
import { giveBack, takeOver } from "./rounds/claims.js";
import { append, type RunContext, speakTo, standingOf, whoWorks } from "./rounds/context.js";
import { goRound } from "./rounds/round.js";
import { wayBack } from "./take-back/way-back.js";
import { isRefusedAs } from "./terms/host-reply.js";
import type { RunOutcome } from "./terms/outcome.js";
import { placeOf } from "./terms/record-id.js";
import { messages } from "./wording/messages.js";

/**
 * Takes a run back entirely, whether it was left or has ended, confirmed phases and their files too. Needs the records on the hosts: they are
 * there until another run claims the host. Records of this run that the journal does not know are taken back as well. Whoever else works on
 * the run is heard no more: this is the way out where nobody knows who has the journal as it is.
 *
 * @param entries the verified journal, the same that `ports.journal` has.
 */
export async function rollbackRun(entries: readonly JournalEntry[], ports: RunPorts): Promise<RunOutcome> {
  const standing = whereItStood(entries);
  if (standing === null) return noRun();
  const { ended, phases, program } = standing;
  const isOld = ended?.kind === "rolled-back" || ended?.kind === "refused" || ended?.kind === "locked";
  if (isOld && phases.size === 0) return ended;
  if (ended?.kind === "rolled-back") return ended;
  return conduct(program, ports, (run) => takeAllBack(run, standing), "any");
}

async function takeAllBack(run: RunContext, standing: Standing): Promise<RunOutcome> {
  await append(run, { kind: "resume", ...whoWorks(run.ports) });
  const notHad = (await takeOver(run)) ?? (await claimMissing(run)) ?? (await recallAll(run, standing));
  if (notHad !== null) return stayAsItWas(run, standing, notHad);
  await takeBackUnknown(run);
  return wayBack(run, { why: messages.rollbackAsked(), scope: "all", isAsked: true });
}

/**
 * Has each host fetch the last record of a whole run where a run after it has put that away: where one cannot take its part back, as after a
 * later change, nobody begins. The records before it follow by themselves, each when the one behind it is taken back. Nor does anybody
 * begin where a file was edited since: the host would leave it, and the fleet would stay half way.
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

/** What hosts hold of this run and the journal never announced: it was cut. Newest first on each host. */
async function takeBackUnknown(run: RunContext): Promise<void> {
  const known = new Set(standingOf(run).records.map(({ id }) => id));
  const found = new Map<string, HostId[]>();
  for (const host of run.program.hosts) {
    const status = await speakTo(run, host).client.observe();
    if (status.kind !== "done") continue;
    for (const { id } of status.value.records.toReversed()) {
      const isOurs = placeOf(run.program.runId, id) !== null && !known.has(id);
      if (isOurs) found.set(id, [...(found.get(id) ?? []), host]);
    }
  }
  for (const [record, hosts] of found) {
    await goRound(run, { verb: "revert", record, hosts, act: (to) => revert(to, record, true) });
  }
}
