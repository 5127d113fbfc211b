import { err, type HostId, ok, type Result } from "#model/index.js";
import { inspectServers } from "../cluster/inspect-batches.js";
import type { Speaking } from "../host-client/subcommands.js";
import { recall } from "../host-client/subcommands.js";
import type { PreflightCheck, RollbackFindings } from "../journal/run-report.js";
import { isKept, type Standing } from "../journal/where-it-stood.js";
import { note, type RunContext } from "../rounds/context.js";
import { askEach } from "../rounds/round.js";
import { type FailedReply, isRefusedAs } from "../terms/host-reply.js";
import type { RunOutcome } from "../terms/outcome.js";
import type { RunProgram } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";

/** A confirmed step that is to be rolled back. */
export interface KeptStep {
  readonly host: HostId;
  readonly phase: number;
  /** The host's answer to `recall`. */
  readonly answer: string;
}

/** What a rollback would do to the network as it is now. */
export interface RollbackReview {
  /** One sentence for each harm. */
  readonly objections: readonly string[];
  /** The names by which `--accept` lets some of them pass. Missing: none. */
  readonly waivers?: readonly string[];
  /** Those names let all of them pass. */
  readonly isWaivable?: boolean;
  /** What the pre-flight checks have found besides. Missing: nothing. */
  readonly warnings?: readonly PreflightCheck[];
  /** The operator wants the rollback despite them. */
  readonly isForced: boolean;
  /** The run's program, without the probes that later changes have made pointless. */
  readonly program: RunProgram;
  /** Says which those are; null if there are none. */
  readonly leftOut: string | null;
}

/** Tests the rollback of these steps, which come newest first for each host. Changes nothing. */
export type ReviewRollback = (steps: readonly KeptStep[]) => Promise<RollbackReview>;

/** How long the checks stay valid. The hosts may be changed from elsewhere while the operator decides. */
const FRESH_MS = 60_000;

/**
 * Finds what stands in the way of rolling back a finished run, before any host begins: a lost record, a later run, an edited file, or an
 * objection of the review. If nothing does, asks for consent.
 *
 * @returns the program to roll back by, or the refusal.
 */
export async function clearLateRollback(
  run: RunContext,
  standing: Standing,
  review?: ReviewRollback,
): Promise<Result<RunProgram, RunOutcome>> {
  if (!standing.isFinished) return ok(run.program);
  const { clock, mayRollBack } = run.ports;
  const first = await inspect(run, standing, review);
  if (!first.ok) return first;
  const askedMs = clock.monotonicMs();
  if (mayRollBack !== undefined && !(await mayRollBack(first.value)))
    return err({ kind: "refused", why: messages.rollbackDeclined(), hint: messages.rollbackDeclinedHint() });
  const cleared = clock.monotonicMs() - askedMs < FRESH_MS ? first : await inspect(run, standing, review);
  if (!cleared.ok) return cleared;
  const { forced, warnings, leftOut, program } = cleared.value;
  if (forced.length > 0) await note(run, "forced", forced.join(" "));
  for (const { name, detail } of warnings)
    await note(run, `check ${name}: warning`, detail, { kind: "check" });
  if (leftOut !== null) await note(run, "probes-outdated", leftOut);
  return ok(program);
}

/** Each host recalls all its records here, so that none is missed half way. */
async function inspect(
  run: RunContext,
  standing: Standing,
  review?: ReviewRollback,
): Promise<Result<RollbackFindings & Pick<RollbackReview, "program" | "leftOut">, RunOutcome>> {
  const replies = await askEach(run, run.program.hosts, async (to) => ({
    kind: "done",
    value: await recallOn(to, standing),
  }));
  const all = [...replies.values()].flatMap((reply) => (reply.kind === "done" ? reply.value : []));
  const obstacles = all.flatMap((each) => each.obstacles);
  const refusal = refuseFor(obstacles, run);
  if (refusal !== null) return err(refusal);
  if (review === undefined) return ok({ program: run.program, leftOut: null, warnings: [], forced: [] });
  const reviewed = await review(all.flatMap(({ steps }) => steps));
  const { isForced, program, leftOut, waivers = [], warnings = [] } = reviewed;
  const objections = [...reviewed.objections, ...(await inspectServers(run)).map(messages.wouldStopHalfWay)];
  if (objections.length === 0 || isForced) return ok({ program, leftOut, warnings, forced: objections });
  const needsForce = reviewed.isWaivable !== true || objections.length > reviewed.objections.length;
  const hint = messages.objectionsHint(program.runId, waivers, needsForce);
  return err({ kind: "refused", why: messages.objections(objections), hint });
}

interface Obstacle {
  readonly host: HostId;
  readonly record: string;
  readonly reply: FailedReply;
}

async function recallOn(
  to: Speaking,
  { records }: Standing,
): Promise<{ readonly steps: readonly KeptStep[]; readonly obstacles: readonly Obstacle[] }> {
  const { host } = to.client;
  const steps: KeptStep[] = [];
  const obstacles: Obstacle[] = [];
  for (const { id, phase, hosts } of records.toReversed()) {
    if (phase === null || !isKept(hosts.get(host))) continue;
    const reply = await recall(to, id);
    if (reply.kind === "done") steps.push({ host, phase, answer: reply.value });
    else obstacles.push({ host, record: id, reply });
    if (reply.kind !== "done" && !isRefusedAs(reply, "edited")) break;
  }
  return { steps, obstacles };
}

/** A later run comes first, because its rollback may remove the other obstacles. Run IDs sort by time. */
function refuseFor(obstacles: readonly Obstacle[], { program, ports }: RunContext): RunOutcome | null {
  const { runId } = program;
  if (obstacles.length === 0) return null;
  const blocked = obstacles.filter(({ reply }) => isRefusedAs(reply, "later"));
  if (blocked.length > 0) {
    const named = [...new Set(blocked.flatMap(({ reply }) => laterRunsIn(reply)))];
    const later = (ports.chainRuns?.(named) ?? named).toSorted().reverse();
    const hosts = blocked.map(({ host }) => host);
    return {
      kind: "refused",
      why: messages.laterRuns(named, hosts),
      hint: messages.laterRunsHint(later, runId),
    };
  }
  const lost = obstacles.find(({ reply }) => !isRefusedAs(reply, "edited"));
  if (lost !== undefined) {
    const why = messages.notRecalled(lost.host, lost.record, lost.reply);
    return { kind: "refused", why, hint: messages.notRecalledHint() };
  }
  const edits = obstacles.map(({ host, reply }) => messages.edited(host, reply.why));
  return { kind: "refused", why: edits.join(" "), hint: messages.editedHint(runId) };
}

function laterRunsIn(reply: FailedReply): readonly string[] {
  const reason = reply.kind === "refused" ? reply.reason : undefined;
  return reason?.code === "later" ? [reason.by, ...(reason.others ?? [])] : [];
}
