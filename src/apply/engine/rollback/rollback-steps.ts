import { groupBy, type HostId } from "#model/index.js";
import { type Cell, isOfHolder } from "#model/probes/index.js";
import { closeAudit } from "../audit/close-audit.js";
import { settleAfterStop } from "../cluster/after-stop.js";
import { uncordon } from "../cluster/around-phase.js";
import { admitSources, restoreSources } from "../cluster/tunnel-sources.js";
import { expectedBefore } from "../gates/gate.js";
import { awaitHealth } from "../gates/health.js";
import { agreeOnce, type GateAnswer, passGate, patienceOf } from "../gates/measure.js";
import {
  confirmedHosts,
  type HostWords,
  hostsThat,
  ROLL_BACK_ALL,
  type Standing,
} from "../journal/where-it-stood.js";
import { hasCordoned } from "../kubernetes/drain-nodes.js";
import { giveUpBoots } from "../reboot/give-up-boots.js";
import { giveBack, refuseRun, releaseRecord } from "../rounds/claims.js";
import { append, endRun, isAborted, note, type RunContext, standingOf } from "../rounds/context.js";
import { ABORTED, type Halt } from "../rounds/halt.js";
import { servicesHeld, startServices, withHaStarted } from "../rounds/services.js";
import type { RunOutcome } from "../terms/outcome.js";
import { rulesOfRun } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";
import { listFailedProbes, noteFailedProbes } from "./failed-probes.js";
import { leavePhase } from "./leave-phase.js";
import { noTrouble, type Trouble } from "./rollback.js";
import { rollBackUnlisted } from "./unlisted-records.js";

/**
 * Rolls back the unfinished phase, and earlier ones as the policy or the operator requires, one by one with a gate in between; then
 * measures, starts stopped services, and ends the run. An abort counts whatever else went wrong, even if it arrives meanwhile. Relies
 * on the journal, so resuming a rollback uses it too.
 *
 * @param trouble the hosts that the caller could not restore.
 */
export async function rollbackSteps(
  run: RunContext,
  reason: Halt,
  trouble = noTrouble(),
): Promise<RunOutcome> {
  await noteFailedProbes(run);
  await uncordonNext(run);
  const halted = reason.scope === "policy" && isAborted(run) ? ABORTED : reason;
  if (halted.scope === "all")
    await note(run, ROLL_BACK_ALL, halted.why, { kind: ROLL_BACK_ALL, isAsked: halted.isAsked === true });
  await giveUpBoots(run);
  const standing = standingOf(run);
  const numbers = phasesToRollBack(standing);
  if (standing.records.length === 0 && standing.phases.size === 0 && trouble.unread.size === 0)
    return endUnchanged(run, halted);
  for (const number of numbers) await decideRollback(run, number, halted.why);
  const back = { why: halted.why, numbers, trouble };
  const blocked = await leavePhases(run, back);
  if (blocked !== null) return stopOnTheWay(run, back, blocked);
  const evaluated = await evaluate(run, back);
  if (numbers.length < standing.phases.size && isAborted(run)) return rollbackSteps(run, ABORTED);
  const outcome = await withHaStarted(run, evaluated);
  if (outcome.kind === "rolled-back") await restoreSources(run, "back");
  if (outcome.kind === "rolled-back" || outcome.kind === "kept") await putAway(run);
  return endRun(run, outcome);
}

async function endUnchanged(run: RunContext, halted: Halt): Promise<RunOutcome> {
  await restoreSources(run, "back");
  return halted.isAsked
    ? refuseRun(run, messages.nothingToRollBack(), messages.nothingToRollBackHint())
    : refuseRun(run, halted.why, messages.nothingChangedHint());
}

/** Returns null if all were rolled back; otherwise why the rest must stay. */
async function leavePhases(run: RunContext, { numbers, trouble }: Back): Promise<string | null> {
  const pace: Pace = { opens: true };
  const closed = numbers.length === 0 ? null : await admitSources(run, "back");
  if (closed !== null) await note(run, "sources-left", closed);
  for (const [index, number] of numbers.entries()) {
    const blocked = await leavePhase(run, number, trouble);
    if (blocked !== null) return blocked;
    if (index < numbers.length - 1) await paceBack(run, number, pace, trouble);
  }
  return null;
}

/** A phase that was prepared but never begun is not rolled back, and its nodes may be cordoned. */
async function uncordonNext(run: RunContext): Promise<void> {
  const next = run.program.phases[standingOf(run).phases.size];
  const left = next === undefined ? null : await uncordon(run, next);
  if (left !== null) await note(run, "pods-left", left);
}

/** Everything possible has been rolled back; the rest waits for `resume`. */
async function stopOnTheWay(run: RunContext, back: Back, blocked: string): Promise<RunOutcome> {
  await startServices(run);
  return endRun(run, byTrouble(back) ?? incomplete(messages.backIncomplete(back.why, blocked), []));
}

/** From last to first. A phase stays only if it is complete, the policy keeps it, and no earlier phase is rolled back. */
function phasesToRollBack(standing: Standing): readonly number[] {
  const { program, phases } = standing;
  const takesAll = program.policy.onFailure === "revert-all" || standing.notes.has(ROLL_BACK_ALL);
  const begun = [...phases.keys()].sort((a, b) => b - a);
  const lowest = begun.findLast((number) => takesAll || !isConsistent(standing, number));
  return lowest === undefined ? [] : begun.filter((number) => number >= lowest);
}

function isConsistent(standing: Standing, number: number): boolean {
  const steps = standing.program.phases.find((phase) => phase.number === number)?.steps ?? [];
  const confirmed = confirmedHosts(standing, number);
  return (
    standing.phases.get(number)?.decision === "confirm" && steps.every(({ host }) => confirmed.has(host))
  );
}

async function decideRollback(run: RunContext, number: number, why: string): Promise<void> {
  if (standingOf(run).phases.get(number)?.decision === "take-back") return;
  await append(run, { kind: "decision", phase: number, decision: "take-back", why });
}

interface Back {
  readonly why: string;
  readonly numbers: readonly number[];
  readonly trouble: Trouble;
}

async function evaluate(run: RunContext, back: Back): Promise<RunOutcome> {
  // The old pod network returns only when its nodes start.
  if (run.program.starts !== undefined) await startServices(run);
  const first = await measureOld(run, back);
  // A host that the change had cut off may answer now.
  const matrix = (await rollBackUnlisted(run, back.trouble)) ? await measureOld(run, back) : first;
  for (const host of back.trouble.unread) back.trouble.silent.add(host);
  const stillStopped = await startServices(run);
  const wrong = byTrouble(back) ?? byServices(run, stillStopped) ?? byMatrix(back, matrix);
  if (wrong !== null) return wrong;
  // Phases that stay can still be rolled back: an abort need not wait for their cluster.
  const kept = standingOf(run).phases.size - back.numbers.length;
  const ill =
    (await settleAfterStop(run, "before")) ?? (await awaitHealth(run, kept > 0 ? "forward" : "back"));
  if (ill !== null) return incomplete(messages.backButIll(back.why, ill, kept), []);
  const misplaced = await inspectElections(run, back);
  if (misplaced !== null) return misplaced;
  const left = await inspectHosts(run, back, kept);
  if (left !== null) return left;
  if (kept > 0) return { kind: "kept", phases: kept, why: back.why };
  const hasLoaded = standingOf(run).notes.has("settings-loaded");
  return { kind: "rolled-back", why: back.why, ...(hasLoaded && { hasLoaded }) };
}

/** Null if the hosts are as they were, and what has failed the run works again. Both may need the cluster, so they come after that. */
async function inspectHosts(run: RunContext, back: Back, kept: number): Promise<RunOutcome | null> {
  const cells = kept > 0 ? [] : listFailedProbes(run).filter(({ to }) => !isOfHolder(to));
  const ask = {
    phase: 0,
    cells,
    withinSeconds: patienceOf(run.program.phases[0]),
    withQuorum: false,
    endsOnAbort: false,
  };
  const answer = cells.length === 0 ? null : await agreeOnce(run, ask);
  const differs = await closeAudit(run, kept > 0 ? "kept" : "rolled-back");
  if (differs === null) return answer && byMatrix(back, answer);
  const cause = answer?.passed === false ? messages.backDiffers(back.why, answer.what) : back.why;
  return {
    kind: differs.isUnread ? "unknown" : "rollback-incomplete",
    why: `${cause}. ${differs.why}`,
    hosts: differs.hosts,
  };
}

/** Elections are left to the end: they need the cluster, and take longer than the network. */
function networkBefore(run: RunContext, phase: number): readonly Cell[] {
  return expectedBefore(run, phase).filter(({ to }) => !isOfHolder(to));
}

/** MetalLB's speakers look for lost members once a minute (internal/speakerlist). kube-vip fails over within 20 s. */
const ELECTION_SECONDS = 75;

/** Within this time, an elected host that lacks its address adds it, perhaps as the second. */
const RETURN_SECONDS = 4;

/** Null if each address that moves has one holder again. */
async function inspectElections(run: RunContext, back: Back): Promise<RunOutcome | null> {
  const lowest = back.numbers.at(-1);
  const cells = lowest === undefined ? [] : expectedBefore(run, lowest).filter(({ to }) => isOfHolder(to));
  if (lowest === undefined || cells.length === 0) return null;
  const answer = await passGate(run, {
    phase: lowest - 1,
    cells,
    consecutive: 2,
    settleSeconds: RETURN_SECONDS,
    untilMs: run.ports.clock.monotonicMs() + ELECTION_SECONDS * 1000,
    mayBeLate: true,
    withQuorum: false,
    endsOnAbort: false,
  });
  return byMatrix(back, answer);
}

/** If all begun phases stay, there is no rollback to measure; why they are not done has already been reported. */
async function measureOld(run: RunContext, { numbers, trouble }: Back): Promise<GateAnswer> {
  if (numbers.length === 0 && standingOf(run).phases.size > 0) {
    return { passed: true, what: [], disagreements: [] };
  }
  const lowest = numbers.at(-1) ?? 1;
  const phase = run.program.phases.find(({ number }) => number === lowest);
  const { gateSeconds, healthTimeoutSeconds } = run.program.policy;
  // A short `--gate-timeout` ends a harm early. It must not hurry the recovery. After a drain, pods may still have to start.
  const isSlow = gateSeconds !== undefined || hasCordoned(run);
  const patience = Math.max(patienceOf(phase), isSlow ? healthTimeoutSeconds : 0);
  const answer = await agreeOnce(run, {
    phase: lowest - 1,
    cells: networkBefore(run, lowest),
    // If some hosts are not restored, waiting for the network to recover is pointless: it is measured once, for the record.
    withinSeconds: trouble.failed.size + trouble.silent.size > 0 ? 0 : patience,
    withQuorum: false,
    endsOnAbort: false,
  });
  await note(run, "matrix-after-take-back", answer.what.join("; "));
  return answer;
}

function byTrouble({ why, trouble }: Back): RunOutcome | null {
  const { lockOuts } = trouble;
  if (lockOuts.length > 0 && trouble.silent.size > 0)
    return { kind: "unknown", why: `${why}. ${lockOuts.join(". ")}.`, hosts: [...trouble.silent].sort() };
  if (trouble.failed.size > 0) {
    const what = [describeFailed(trouble).join("; "), ...lockOuts].join(". ");
    return incomplete(messages.backIncomplete(why, what), [...trouble.failed.keys()]);
  }
  if (trouble.silent.size === 0) return null;
  const hosts = [...trouble.silent].sort();
  return { kind: "unknown", why: messages.backUnknown(why, hosts), hosts };
}

function byServices(run: RunContext, left: string | null): RunOutcome | null {
  if (left === null) return null;
  const hosts = [...new Set(servicesHeld(run).flatMap((held) => held.hosts))].sort();
  return { kind: "unknown", why: left, hosts };
}

function byMatrix({ why }: Back, { passed, what, disagreements }: GateAnswer): RunOutcome | null {
  if (passed) return null;
  const hosts = [...new Set(disagreements.map(({ cell }) => cell.from))].sort();
  const isUnmeasured = disagreements.every(({ observed }) => observed === "not-measured");
  return isUnmeasured
    ? { kind: "unknown", why: messages.backUnmeasured(why, what), hosts }
    : incomplete(messages.backDiffers(why, what), hosts);
}

function incomplete(why: string, hosts: readonly HostId[]): RunOutcome {
  return { kind: "rollback-incomplete", why, hosts };
}

/** Rolled-back records are no longer needed, and the hosts can be released. */
async function putAway(run: RunContext): Promise<void> {
  const isDue = (words: HostWords): boolean =>
    words.get("revert") === "done" && words.get("release") !== "done";
  for (const record of standingOf(run).records)
    await releaseRecord(run, record.id, hostsThat([record], isDue));
  await giveBack(run);
}

/** After a flush no stale entries remain to expire, so anything still broken after this long will not be helped by more time. */
const PATIENCE_SECONDS = 10;

/** How a rollback proceeds from phase to phase. */
interface Pace {
  /** Whether all its gates have passed so far; after a failed one, the network is checked but not waited for. */
  opens: boolean;
}

/**
 * Runs between a rolled-back phase and the one before it: the network must be as it was between the two going forward, and stopped
 * members must be back before the next ones stop. On timeout this is noted, and the rollback continues.
 */
async function paceBack(run: RunContext, number: number, pace: Pace, trouble: Trouble): Promise<void> {
  const isConsistent = trouble.failed.size + trouble.silent.size === 0;
  const isStarting = rulesOfRun(run.program).betweenPhases === "starting";
  const ill = isStarting && pace.opens ? await awaitHealth(run, "back") : null;
  if (ill === null && hasGoneFurther(run, number)) return;
  const answer = await agreeOnce(run, {
    phase: number - 1,
    cells: networkBefore(run, number),
    withinSeconds: isConsistent && pace.opens && ill === null ? PATIENCE_SECONDS : 0,
    withQuorum: false,
    endsOnAbort: false,
  });
  const what = [...(ill === null ? [] : [ill]), ...(answer.passed ? [] : answer.what)];
  pace.opens &&= what.length === 0;
  const detail = what.length === 0 ? answer.what.join("; ") : messages.backGoesOn(number, what);
  await note(run, `matrix-on-way-back-${number}`, detail);
}

/** A rollback that was interrupted may have reached an earlier phase: then the state between these two is past. */
function hasGoneFurther(run: RunContext, number: number): boolean {
  const earlier = standingOf(run).records.filter(({ phase }) => phase !== null && phase < number);
  return hostsThat(earlier, (words) => words.get("confirm") === "done" && words.has("revert")).length > 0;
}

function describeFailed({ failed }: Trouble): readonly string[] {
  return [...groupBy([...failed], ([, why]) => why)].map(([why, same]) =>
    messages.notTakenBack(
      same.map(([host]) => host),
      why,
    ),
  );
}
