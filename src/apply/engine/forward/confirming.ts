import type { HostId } from "#model/index.js";
import { passTrial } from "../gates/gate.js";
import { confirm, recordOf, revert } from "../host-client/subcommands.js";
import {
  confirmedHosts,
  holders,
  isKept,
  type RecordStanding,
  recordsOf,
} from "../journal/where-it-stood.js";
import { append, type RunContext, speakTo, standingOf } from "../rounds/context.js";
import { type Halt, halt } from "../rounds/halt.js";
import { waitForRollbackTimers } from "../rounds/rollback-timers.js";
import { askEach, failuresOf, goRound, hostsWith, type RoundReplies } from "../rounds/round.js";
import { holdServices, stoppedIn } from "../rounds/services.js";
import { patienceMsOf } from "../terms/restart-time.js";
import type { HostStep, RunPhase } from "../terms/run-program.js";
import { hasGuardedSteps } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";
import { applyTogether, armAll, nextTrial } from "./arming.js";

/** How many times hosts whose rollback timer fired first are re-armed before the phase is abandoned. */
const MOST_TRIALS = 2;

/**
 * Third round, and anything else a decision to confirm still needs: hosts that have applied are confirmed; hosts whose rollback timer
 * fired first are armed, applied and measured again. Relies on the journal and the hosts' status, so resuming uses it too.
 *
 * @returns null when every host of the phase is confirmed and all its files are written.
 */
export async function carryConfirm(run: RunContext, phase: RunPhase): Promise<Halt | null> {
  for (let trial = 0; ; trial++) {
    const failed = await confirmCovered(run, phase);
    if (failed !== null) return failed;
    const open = openSteps(run, phase);
    if (open.length === 0) return null;
    if (trial === MOST_TRIALS) return halt(messages.notCarried(open.map(({ host }) => host)));
    const halted = await tryAgain(run, phase, open);
    if (halted !== null) return halted;
  }
}

/**
 * The same for a decision that this machine knows only from the hosts, any of which could have made it up. Hosts that have applied and
 * are not confirmed roll back first, and so pass a new gate like those whose timers have fired.
 */
export async function confirmAfterNewGate(run: RunContext, phase: RunPhase): Promise<Halt | null> {
  const changed = phase.steps.map(({ host }) => host);
  const statuses = await askEach(run, changed, ({ client }) => client.observe());
  for (const { id, hosts: told } of recordsOf(standingOf(run), phase.number)) {
    const hosts = [...statuses].flatMap(([host, status]) => {
      if (status.kind === "done") return recordOf(status.value, id)?.state === "switched" ? host : [];
      // A host that is silent now would be confirmed as soon as it answers.
      return told.has(host) && !isKept(told.get(host)) ? host : [];
    });
    const halted = await revertThese(run, phase, { record: id, hosts });
    if (halted !== null) return halted;
  }
  return carryConfirm(run, phase);
}

async function revertThese(run: RunContext, phase: RunPhase, those: Those): Promise<Halt | null> {
  const replies = await goRound(run, {
    verb: "revert",
    ...those,
    act: (to) => revert(to, those.record, false, { patienceMs: patienceMsOf(phase) }),
  });
  const [failure] = failuresOf(replies);
  return failure === undefined
    ? null
    : halt(messages.notTakenBack([failure.host], messages.reply(failure.reply)));
}

function openSteps(run: RunContext, phase: RunPhase): readonly HostStep[] {
  const confirmed = confirmedHosts(standingOf(run), phase.number);
  return phase.steps.filter(({ host }) => !confirmed.has(host));
}

async function confirmCovered(run: RunContext, phase: RunPhase): Promise<Halt | null> {
  const open = new Set(openSteps(run, phase).map(({ host }) => host));
  const covered = recordsOf(standingOf(run), phase.number).filter(({ isCovered }) => isCovered);
  for (const record of covered) {
    const hosts = holders(record).filter((host) => open.has(host));
    const halted = await confirmThese(run, phase, { record: record.id, hosts });
    if (halted !== null) return halted;
  }
  return null;
}

const SILENT = ["unknown", "unreachable"] as const;

interface Those {
  readonly record: string;
  readonly hosts: readonly HostId[];
}

/** A host that did not write everything writes the rest; a host that did not answer is asked again once it does, or its timer has expired. */
async function confirmThese(run: RunContext, phase: RunPhase, those: Those): Promise<Halt | null> {
  const first = await confirmOnce(run, phase, those);
  const unwritten = [...hostsWith(first, ["failed"])];
  const silent = await waitForRollbackTimers(run, those.record, hostsWith(first, SILENT), async (hosts) => {
    const again = await confirmOnce(run, phase, { ...those, hosts });
    unwritten.push(...hostsWith(again, ["failed"]));
    return hostsWith(again, SILENT);
  });
  const second = await confirmOnce(run, phase, { ...those, hosts: [...unwritten, ...silent] });
  const [failure] = failuresOf(second).filter(({ reply }) => reply.kind !== "refused");
  if (failure !== undefined) return halt(messages.notConfirmed(failure.host, failure.reply));
  return null;
}

function confirmOnce(
  run: RunContext,
  phase: RunPhase,
  { record, hosts }: Those,
): Promise<RoundReplies<unknown>> {
  const writers = new Set(
    phase.steps
      .filter(
        ({ persist, guarded }) =>
          (persist.length > 0 || guarded !== undefined) && run.program.policy.persist === "on-confirm",
      )
      .map(({ host }) => host),
  );
  return goRound(run, {
    verb: "confirm",
    record,
    hosts,
    act: (to, host) => confirm(to, record, writers.has(host)),
  });
}

/** Repeats all three rounds for hosts that missed a decision to confirm. */
async function tryAgain(run: RunContext, phase: RunPhase, steps: readonly HostStep[]): Promise<Halt | null> {
  for (const { host } of steps) {
    const halted = await clearTheWay(run, phase, host);
    if (halted !== null) return halted;
  }
  // The state that a guarded gate compares with has stayed on the other machine.
  const needsState = run.ports.isFetched === true && hasGuardedSteps(phase);
  const obstacles = (needsState && (await run.ports.beforeGuarded?.(phase))) || [];
  if (obstacles.length > 0) return halt(obstacles.join("; "));
  const running = await holdServices(run, stoppedIn(run, phase));
  if (running !== null) return halt(running);
  const trial = nextTrial(run, phase, steps);
  const halted =
    (await armAll(run, trial)) ?? (await applyTogether(run, trial)) ?? (await passTrial(run, trial));
  if (halted !== null) return halted;
  const why = messages.gateAgain(steps.map(({ host }) => host));
  await append(run, { kind: "decision", phase: phase.number, decision: "confirm", why });
  return null;
}

/** A host may be re-armed once its part of this phase is rolled back; a host that has applied and refuses confirmation gives the reason. */
async function clearTheWay(run: RunContext, phase: RunPhase, host: HostId): Promise<Halt | null> {
  const records = recordsOf(standingOf(run), phase.number).filter((record) => holders(record).includes(host));
  if (records.length === 0) return null;
  const status = await speakTo(run, host).client.observe();
  if (status.kind !== "done") return halt(messages.notObserved(host, status));
  for (const record of records) {
    const now = recordOf(status.value, record.id);
    if (record.isCovered && now?.state === "switched")
      return halt(messages.refusesConfirm(host, lastNote(run, record, host)));
    if (now?.state === "failed") return halt(messages.notAsSwitched(host, now));
    const halted = await revertThese(run, phase, { record: record.id, hosts: [host] });
    if (halted !== null) return halted;
  }
  return null;
}

function lastNote(run: RunContext, record: RecordStanding, host: HostId): string {
  for (const entry of run.ports.journal.entries().toReversed()) {
    if (entry.kind !== "result" || entry.verb !== "confirm" || entry.record !== record.id) continue;
    return entry.hosts.find((result) => result.host === host)?.note ?? "";
  }
  return "";
}
