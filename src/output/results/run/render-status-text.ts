import {
  contradictions,
  type HostNow,
  isGivenUp,
  isRollbackAsked,
  openPause,
  openQuestion,
  type RunOutcome,
  type RunStatus,
  stateFolderOf,
} from "#apply/engine/index.js";
import { groupBy } from "#model/index.js";
import { hostList } from "#model/text/index.js";
import { wrap } from "../layout.js";
import { PLAIN, type TextStyle } from "../style-text.js";
import { nameRecord } from "./describe-entry.js";
import { describeState } from "./describe-phases.js";
import { say } from "./messages.js";
import { type OpenRecord, openRecords, renderByHand } from "./render-by-hand.js";
import { describeJournal, describeNext, describeOutcome, joinBlocks, nameRun } from "./render-run-text.js";

/** The state of a run according to its journal and its hosts, and what to do next. */
export function renderStatus(status: RunStatus, style: TextStyle = PLAIN): string {
  const { runId, program, outcome } = status;
  const hosts = [...groupBy(status.hosts, (host) => describeHost(host, runId, style))].map(
    ([text, same]) => `  ${hostList(same.map(({ host }) => host))}: ${text}`,
  );
  return joinBlocks([
    outcome === null
      ? wrap(describeUnfinished(status, style), style)
      : describeOutcome(status, withTimersNow(outcome, status), style),
    describeJournal(status, style),
    hosts.length === 0 ? "" : wrap([style.bold("Hosts now:"), ...hosts].join("\n"), style),
    renderByHand(openNow(status), style, status.lostLogins),
    `Plan: ${program.planDigest}\n${describeNext(status.folder, [...say.loginLines(status.lostLogins), ...next(status)], style)}`,
  ]);
}

function describeUnfinished(status: RunStatus, style: TextStyle): string {
  const { controller, entries } = status;
  const last = entries.at(-1);
  const since = last === undefined ? "" : ` Last activity: ${last.time}.`;
  const timers = mayHaveTimers(status) ? " Hosts with a rollback timer will roll back." : "";
  if (status.isElsewhere) {
    const by = entries.flatMap((entry) => ("by" in entry ? entry.by : [])).at(-1);
    return `${style.yellow("Not finished:")} ${nameRun(status)}\nIt was last run by \`${by}\`, and may still be active there.${since}`;
  }
  return controller === null
    ? `${style.yellow("Not finished:")} ${nameRun(status)}\nNo process is running it.${timers}${since}`
    : `${style.bold("Running:")} ${nameRun(status)}\nProcess ${controller.pid} on ${controller.machine} is running it.${since}`;
}

/** The timers that an interrupted run has left expire. */
function withTimersNow(outcome: RunOutcome, status: RunStatus): RunOutcome {
  return outcome.kind === "left" && !mayHaveTimers(status) ? { ...outcome, armed: [] } : outcome;
}

function mayHaveTimers({ hosts }: RunStatus): boolean {
  return (
    hosts.length === 0 ||
    hosts.some(
      ({ status }) => status === null || status.records.some(({ secondsLeft }) => secondsLeft !== null),
    )
  );
}

function next(status: RunStatus): readonly string[] {
  const { runId, outcome, controller, entries, hosts } = status;
  if (outcome === null && controller !== null)
    return [`To stop and roll back, run \`pointsman abort ${runId}\`.`, ...waitsFor(status)];
  if (isGivenUp(entries)) return say.nextAfterUnlock;
  if (outcome === null && status.isElsewhere)
    return [
      `If it is no longer active, finish it with \`pointsman resume ${runId}\`.`,
      `To stop it in any case and roll back, run \`pointsman abort ${runId}\`.`,
    ];
  const [strange] = outcome === null || outcome.kind === "left" ? contradictions(entries, hosts) : [];
  if (strange !== undefined) return say.nextWhereHostsDiffer(strange, runId);
  return say.nextLines(outcome ?? { kind: "left", armed: [] }, runId, isRollbackAsked(entries));
}

function waitsFor({ runId, entries }: RunStatus): readonly string[] {
  if (openQuestion(entries) !== null)
    return [`The run is waiting for confirmation. To continue, run \`pointsman confirm ${runId}\`.`];
  const pause = openPause(entries);
  return pause === null ? [] : [`Answer the prompt in the run's terminal: it asks for ${pause}.`];
}

function describeHost({ status, why }: HostNow, runId: string, style: TextStyle): string {
  if (status === null) return `${style.yellow("no answer")} (${why})`;
  const lock =
    status.claim === null
      ? "not locked"
      : `locked by ${status.claim === runId ? "this run" : `run ${status.claim}`}${status.holder ? ` (${status.holder})` : ""}`;
  const records = status.records.map(({ id, state, hasRebooted, secondsLeft, persisted, note }) => {
    const isOwn = id.startsWith(`${runId}-`);
    const facts = [
      describeState(id, state),
      ...(hasRebooted ? ["rebooted since"] : []),
      ...(isOwn || secondsLeft === null ? [] : [say.timer([{ secondsLeft }])]),
      ...(persisted === "no" ? [] : [persisted === "yes" ? "written to disk" : "not written to disk"]),
      ...(note === "" ? [] : [note]),
    ];
    return `    ${isOwn ? nameRecord(id) : id}: ${facts.join("; ")}`;
  });
  return records.length === 0 ? `${lock}, no change in progress` : [lock, ...records].join("\n");
}

const LIVE: readonly string[] = ["armed", "switching", "switched", "reverting", "failed"];

/** A host's own report overrides the journal. */
function openNow({ entries, hosts, outcome, runId, program }: RunStatus): readonly OpenRecord[] {
  const silent = new Set<string>(hosts.filter(({ status }) => status === null).map(({ host }) => host));
  const isAsked = hosts.length > 0;
  const isEnded = outcome?.kind === "done" || outcome?.kind === "rolled-back" || isGivenUp(entries);
  const told = isEnded ? [] : openRecords(entries).filter(({ host }) => !isAsked || silent.has(host));
  const said = hosts.flatMap(({ host, status }) =>
    (status?.records ?? [])
      .filter(({ id, state }) => id.startsWith(`${runId}-`) && LIVE.includes(state))
      .map(({ id, state, secondsLeft, reason }) => ({
        host,
        ...(reason && { reason }),
        record: id,
        state,
        secondsLeft,
        folder: stateFolderOf(program, host),
      })),
  );
  return [...said, ...told];
}
