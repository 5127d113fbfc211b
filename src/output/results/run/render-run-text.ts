import {
  isRollbackAsked,
  OUTCOME_WORDS,
  type PersistItem,
  type PreflightCheck,
  type RunOutcome,
  type RunReport,
  type RunStatus,
} from "#apply/engine/index.js";
import { TOOL_FACTS } from "#model/index.js";
import { sentence, withCommas } from "#model/text/index.js";
import { wrap } from "../layout.js";
import { PLAIN, type TextStyle } from "../style-text.js";
import { describeNote } from "./describe-note.js";
import { describePhases } from "./describe-phases.js";
import { say } from "./messages.js";
import { type OpenRecord, openRecords, renderByHand } from "./render-by-hand.js";
import { tellPhases, tellRecords } from "./run-story.js";

/** The summary of a run. Pre-flight warnings are not repeated: `describeChecks` shows them before the run. */
export function renderRunText(run: RunReport, style: TextStyle = PLAIN): string {
  const { runId, outcome, entries } = run;
  const notes = [...new Set(run.notes)].map((note) => `Note: ${note}`);
  const didNothing = outcome.kind === "done" && run.program.phases.length === 0;
  const next = [
    ...say.workLeftLines(run),
    ...(run.forOwners ?? []),
    ...say.loginLines(outcome.kind === "done" ? undefined : run.lostLogins),
    ...(didNothing ? [] : say.nextLines(outcome, runId, isRollbackAsked(entries))),
  ];
  return joinBlocks([
    describeOutcome(run, outcome, style),
    describeLikelyCause(run, style),
    describeJournal(run, style),
    wrap([...notes, ...describeDropIns(run)].join("\n"), style),
    isOpenEnded(outcome) ? renderByHand(openOf(run), style, run.lostLogins) : "",
    describeNext(run.folder, next, style),
  ]);
}

type Run = Pick<RunStatus, "runId" | "program" | "entries" | "outcome">;

/** The outcome in its colour, the state of the hosts, and the cause. */
export function describeOutcome(run: Run, outcome: RunOutcome, style: TextStyle): string {
  const isBad = outcome.kind === "rollback-incomplete" || outcome.kind === "unknown";
  const colour = outcome.kind === "done" ? style.green : isBad ? style.red : style.yellow;
  const lines = [
    `${colour(`${OUTCOME_WORDS[outcome.kind]}:`)} ${nameRun(run)}`,
    say.outcome(outcome, run.program),
    say.cause(outcome),
  ];
  return wrap(lines.join("\n").trimEnd(), style);
}

const MOST_EVIDENCE = 3;

function describeLikelyCause({ likelyCause }: RunReport, style: TextStyle): string {
  if (likelyCause === undefined) return "";
  const evidence = likelyCause.evidence
    .slice(0, MOST_EVIDENCE)
    .map(({ host, text }) => `  Seen on ${host} during the test: ${text}`);
  return wrap([`${style.yellow("Likely cause:")} ${likelyCause.summary}`, ...evidence].join("\n"), style);
}

/** "run ID of FLEET". */
export function nameRun({ runId, program }: Run): string {
  return `run ${runId}${program.fleet && ` of ${program.fleet}`}`;
}

/** The phases, and the warnings that no earlier summary has shown. Nothing in the outcome's cause is repeated. */
export function describeJournal({ program, entries, outcome }: Run, style: TextStyle): string {
  if (entries.length === 0) return "";
  const shown = outcome !== null && "why" in outcome ? [outcome.why] : [];
  const isNew = (detail: string): boolean => {
    if (shown.some((text) => text.includes(detail))) return false;
    shown.push(detail);
    return true;
  };
  const phases = describePhases(tellPhases(program, entries), isNew, style);
  const notes = entries
    .slice(entries.slice(0, -1).findLastIndex(({ kind }) => kind === "end") + 1)
    .flatMap((entry) => (entry.kind === "note" ? describeNote(entry) : []))
    .filter(
      ({ place }) =>
        place === "warning" || place === "remark" || (place === "standing" && !program.isOfRoutes),
    )
    .filter(({ text }) => isNew(text))
    .map(
      ({ place, text }) =>
        `${place === "warning" ? style.yellow("Warning:") : "Note:"} ${sentence(text).replaceAll("\n", "\n  ")}`,
    );
  return wrap([...phases, ...notes, ...describeSample(program)].join("\n"), style);
}

function describeSample({ sample }: Run["program"]): readonly string[] {
  if (sample === undefined) return [];
  const counts = [sample.pairs, sample.allPairs].map(withCommas).join(" of ");
  return [
    `Note: The connectivity tests sample ${counts} pairs of hosts: each host with its gateways, its servers and a few peers of each class. \`apply --all-pairs\` tests all.`,
  ];
}

/** The last block: the journal's directory, if there is one, and the next commands. */
export function describeNext(folder: string, next: readonly string[], style: TextStyle): string {
  return [
    ...(folder === "" ? [] : [`Journal: ${folder}`]),
    ...next.map((line) => wrap(`Next: ${line}`, style)),
  ].join("\n");
}

/** Joins the blocks that are not empty, with a blank line between them. */
export function joinBlocks(blocks: readonly string[]): string {
  return `${blocks.flatMap((block) => block.trimEnd() || []).join("\n\n")}\n`;
}

/** Shown if the report describes the hosts as restored, for hosts that had a step with networkd files. */
function describeDropIns({ outcome, program, entries }: RunReport): readonly string[] {
  if (outcome.kind !== "rolled-back") return [];
  const touched = new Set(tellRecords(entries).map(({ host }) => host));
  const hosts = program.phases
    .flatMap(({ steps }) => steps)
    .filter(({ host, persist }) => touched.has(host) && persist.some(isForNetworkd))
    .map(({ host }) => host);
  return hosts.length === 0 ? [] : [say.dropInsLeft([...new Set(hosts)].sort())];
}

function isForNetworkd(item: PersistItem): boolean {
  return item.kind === "check"
    ? TOOL_FACTS[item.platform].daemons.includes("systemd-networkd")
    : item.kind === "nixos-system";
}

/** These warn of the fleet, not of the change. Repeated for every route, they would no longer be read before a change that needs them. */
const STANDING: readonly string[] = ["console", "etcd-snapshot"];

/** The pre-flight checks that could not be made, then the warnings with their fixes. A change of routes is spared the standing ones. */
export function describeChecks(
  checks: readonly PreflightCheck[],
  style: TextStyle,
  isOfRoutes = false,
): readonly string[] {
  const skipped = checks.filter(({ outcome, reason }) => outcome === "skipped" && reason !== "no-host");
  const warnings = checks.filter(
    ({ name, outcome }) =>
      outcome === "failed" || (outcome === "warning" && !(isOfRoutes && STANDING.includes(name))),
  );
  return [
    ...new Set(skipped.map(({ detail }) => `Note: ${detail}`)),
    ...warnings.map(({ detail, hint }) => `${style.yellow("Warning:")} ${detail} ${hint}`.trimEnd()),
  ];
}

function isOpenEnded({ kind }: RunOutcome): boolean {
  return kind === "left" || kind === "unknown" || kind === "rollback-incomplete";
}

function openOf({ entries, outcome }: RunReport): readonly OpenRecord[] {
  const left = outcome.kind === "left" ? outcome.armed : [];
  return openRecords(entries, new Map(left.map(({ host, secondsLeft }) => [host, secondsLeft])));
}
