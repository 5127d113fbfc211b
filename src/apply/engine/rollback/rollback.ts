import { grouped, type HostId, isSameValue } from "#model/index.js";
import { betweenReadings } from "../audit/read-hosts.js";
import { recordOf, revert, type Speaking } from "../host-client/subcommands.js";
import {
  confirmedHosts,
  holders,
  hostsThat,
  type RecordStanding,
  recordsOf,
} from "../journal/where-it-stood.js";
import { note, type RunContext, standingOf } from "../rounds/context.js";
import { waitForRollbackTimers } from "../rounds/rollback-timers.js";
import { askEach, failuresOf, goRound, hostsWith, type RoundReplies, recordRound } from "../rounds/round.js";
import { holdServices, startServices, stoppedIn } from "../rounds/services.js";
import { type HearReply, withCueForSwitch } from "../rounds/switch-turn.js";
import type { HostReply } from "../terms/host-reply.js";
import { patienceMsOf, startSecondsOf } from "../terms/restart-time.js";
import type { RunProgram } from "../terms/run-program.js";
import { rulesOfRun } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";
import { revertKeepingLogins } from "./keep-logins.js";

/** Hosts that are not restored: `failed` ones reported it, `silent` ones did not answer. */
export interface Trouble {
  readonly failed: Map<HostId, string>;
  readonly silent: Set<HostId>;
  /** Those that did not empty their caches: they are not asked to again. */
  readonly unflushed: Set<HostId>;
  /** Those that may hold records that the journal lacks. */
  readonly unread: Set<HostId>;
  /** The lost logins for which a late rollback was not confirmed. It goes no further. */
  readonly lockOuts: string[];
}

/** Nothing is wrong yet. */
export function noTrouble(unread: readonly HostId[] = []): Trouble {
  return {
    failed: new Map(),
    silent: new Set(),
    unflushed: new Set(),
    unread: new Set(unread),
    lockOuts: [],
  };
}

/**
 * Rolls back every record of one phase, newest first, including written files, and flushes the caches of all hosts. Services are
 * stopped meanwhile, as they were going forward.
 */
export async function rollBackPhase(run: RunContext, number: number, trouble: Trouble): Promise<void> {
  const phase = run.program.phases.find((one) => one.number === number);
  if (phase === undefined) return;
  if (confirmedHosts(standingOf(run), number).size > 0) {
    const running = await holdServices(run, stoppedIn(run, phase));
    if (running !== null) await note(run, "services-run", running);
  }
  const records = recordsOf(standingOf(run), number);
  for (const record of records.toReversed()) {
    const applied = new Set(
      hostsThat([record], (words) => words.has("switch") && words.get("revert") !== "done"),
    );
    const steps = phase.steps.filter(({ host }) => applied.has(host));
    await betweenReadings(run, steps, () =>
      withCueForSwitch(run, { phase: number, way: "back", steps }, (hear) =>
        rollBackRecord(run, record, { trouble, hear }),
      ),
    );
  }
  if (trouble.lockOuts.length > 0) return;
  const isGuarded = phase.steps.some(({ guarded }) => guarded !== undefined);
  for (const record of records) await copyNotes(run, record, { trouble, isGuarded });
  await forgetPhase(run, number, trouble);
  if (rulesOfRun(run.program).betweenPhases === "starting") await startServices(run);
  await run.ports.hooks.after(phase, "reverted");
}

/**
 * Copies what the hosts have noted into the journal: what a reload has loaded, the output of an undo that failed, and that of an
 * activation that cut the session. A failed activation has reported its own.
 */
async function copyNotes(
  run: RunContext,
  record: RecordStanding,
  { trouble, isGuarded }: { readonly trouble: Trouble; readonly isGuarded: boolean },
): Promise<void> {
  const steps = run.program.phases.flatMap((phase) => phase.steps);
  const reloading = new Set(steps.flatMap(({ host, persist }) => (persist.length > 0 ? host : [])));
  const asked = hostsThat([record], (words) => words.has("switch")).filter(
    (host) => (isGuarded || reloading.has(host)) && !trouble.silent.has(host),
  );
  for (const [host, status] of await askEach(run, asked, ({ client }) => client.observe())) {
    const kept = status.kind === "done" ? recordOf(status.value, record.id) : null;
    const text = `\`${host}\`: ${kept?.note}`;
    if (kept?.hasLoaded) await note(run, "settings-loaded", text);
    else if (kept?.note && isGuarded && record.hosts.get(host)?.get("switch") !== "failed")
      await note(run, "activation-output", text);
  }
}

/**
 * The old location of an address that the phase moved may stay cached for most of a minute, a redirect for five. Each host is asked
 * once: a rollback does not wait for any host's caches.
 */
async function forgetPhase(run: RunContext, number: number, trouble: Trouble): Promise<void> {
  const records = recordsOf(standingOf(run), number);
  if (hostsThat(records, (words) => words.has("switch")).length === 0) return;
  const replies = await goRound(run, {
    verb: "flush",
    record: run.program.runId,
    hosts: run.program.hosts.filter((host) => !trouble.silent.has(host) && !trouble.unflushed.has(host)),
    act: ({ client }) => client.tell(["flush"]),
  });
  const failures = failuresOf(replies);
  for (const { host } of failures) trouble.unflushed.add(host);
  const detail = grouped(failures, ({ reply }) => `${reply.kind} ${reply.why}`)
    .map((same) =>
      messages.notFlushed(
        same.map(({ host }) => host),
        same[0].reply,
      ),
    )
    .join("; ");
  if (failures.length > 0) await note(run, "not-flushed", detail);
}

/** Where the replies of a rollback go. */
interface Listeners {
  readonly trouble: Trouble;
  readonly hear: HearReply;
}

async function rollBackRecord(run: RunContext, record: RecordStanding, listeners: Listeners): Promise<void> {
  const silent = await askBack(run, record, holders(record), listeners);
  if (silent.length === 0) return;
  if (listeners.trouble.lockOuts.length > 0) {
    for (const host of silent) listeners.trouble.silent.add(host);
    return;
  }
  const armed = silent.filter((host) => !wasConfirmed(record, host));
  const askAgain = (hosts: readonly HostId[]): Promise<readonly HostId[]> =>
    askBack(run, record, hosts, listeners);
  const expired = await waitForRollbackTimers(run, record.id, armed, askAgain);
  const lost = await askAgain(silent.filter((host) => expired.includes(host) || !armed.includes(host)));
  for (const host of lost) listeners.trouble.silent.add(host);
}

/** Returns those that did not answer. */
async function askBack(
  run: RunContext,
  record: RecordStanding,
  hosts: readonly HostId[],
  { trouble, hear }: Listeners,
): Promise<readonly HostId[]> {
  if (hosts.length === 0) return [];
  const phase = run.program.phases.find(({ number }) => number === record.phase);
  const patienceMs = phase === undefined ? undefined : patienceMsOf(phase);
  await sendLimits(run, record, hosts);
  const order = { verb: "revert", record: record.id, hosts } as const;
  const act = (to: Speaking, host: HostId, loginSeconds?: number): Promise<HostReply<unknown>> =>
    hear(host, revert(to, record.id, wasConfirmed(record, host), { patienceMs, loginSeconds }));
  if (!run.ports.keepsLogins || phase === undefined || !hosts.every((host) => wasConfirmed(record, host)))
    return collectFailed(await goRound(run, { ...order, act }), trouble);
  const logins = run.program.hosts.filter((host) => !trouble.silent.has(host));
  const replies = await recordRound(run, order, async () => {
    const ended = await revertKeepingLogins(run, { ...order, phase, logins, revert: act });
    if (ended.lockOut !== null) trouble.lockOuts.push(ended.lockOut);
    return ended.replies;
  });
  return collectFailed(replies, trouble);
}

/** Adds to `trouble` the hosts that report that they did not revert. Returns those that did not answer. */
export function collectFailed(replies: RoundReplies<unknown>, trouble: Trouble): readonly HostId[] {
  for (const { host, reply } of failuresOf(replies)) {
    if (reply.kind === "failed" || reply.kind === "refused") {
      trouble.failed.set(host, messages.reply(reply));
    }
  }
  return hostsWith(replies, ["unknown", "unreachable"]);
}

/** A record keeps the time limits that it was armed with. A host that does not take the new ones still rolls back, with those. */
async function sendLimits(run: RunContext, record: RecordStanding, hosts: readonly HostId[]): Promise<void> {
  const limitsOf = ({ phases }: RunProgram, host: HostId): readonly string[] => {
    const step = phases
      .find(({ number }) => number === record.phase)
      ?.steps.find((each) => each.host === host);
    return [step && startSecondsOf(step), step?.guarded?.timeoutSeconds].filter(Boolean).map(String);
  };
  const begun = standingOf(run).program;
  // A rollback that failed may have left lower limits on the host.
  const mayBeLower = (host: HostId): boolean =>
    ["failed", "refused"].includes(record.hosts.get(host)?.get("revert") ?? "");
  const outdated = hosts.filter(
    (host) => mayBeLower(host) || !isSameValue(limitsOf(begun, host), limitsOf(run.program, host)),
  );
  await askEach(run, outdated, ({ client }) =>
    client.tell(["allow", record.id, ...limitsOf(run.program, client.host)]),
  );
}

/** Only a confirmed record must still be there: any other may not have been created in time. */
function wasConfirmed(record: RecordStanding, host: HostId): boolean {
  return record.hosts.get(host)?.get("confirm") === "done";
}
