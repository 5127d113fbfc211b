import {
  isRollbackAsked,
  type PersistItem,
  type PreflightCheck,
  type RunOutcome,
  type RunReport,
} from "#apply/engine/index.js";
import { groupBy } from "#model/index.js";
import { plural } from "#model/text/index.js";
import { PLAIN, type TextStyle } from "../style-text.js";
import { describeEntry } from "./describe-entry.js";
import { say } from "./messages.js";
import { outcomeWord } from "./outcome-word.js";
import { type OpenRecord, openRecords, renderByHand } from "./render-by-hand.js";
import { type HostStory, type PhaseStory, tellPhases, tellRecords } from "./run-story.js";

/** How a run ended, what happened in each phase, and what to do next. */
export function renderRunText(run: RunReport, style: TextStyle = PLAIN): string {
  const { runId, program, outcome, entries } = run;
  const blocks = [
    headline(outcome, `run ${runId} of ${program.fleet || "the fleet"}`, style),
    say.outcomeSentence(outcome, program),
    ...describeDropIns(run),
    ...block(recallChecks(run.checks, style)),
    ...(entries.length === 0 ? [] : block(describePhases(tellPhases(program, entries), style))),
    ...block(describeNotes(run)),
    ...(isOpenEnded(outcome) ? block([renderByHand(openOf(run), style).trimEnd()]) : []),
    ...block([
      ...(run.folder === "" ? [] : [`Journal: ${run.folder}`]),
      ...[...say.workLeftLines(run), ...say.nextLines(outcome, runId, isRollbackAsked(entries))].map(
        (line) => `Next: ${line}`,
      ),
    ]),
  ];
  return `${blocks.join("\n\n")}\n`;
}

/** The first line of a report, in the colour of its outcome. */
function headline(outcome: RunOutcome, what: string, style: TextStyle): string {
  const word = `${outcomeWord(outcome)}:`;
  const isGood = outcome.kind === "done";
  const isBad = outcome.kind === "rollback-incomplete" || outcome.kind === "unknown";
  return `${isGood ? style.green(word) : isBad ? style.red(word) : style.yellow(word)} ${what}`;
}

/** Said where the report calls the hosts as they were, of those that had a step with files for networkd. */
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
    ? ["netplan", "networkd"].includes(item.platform)
    : item.kind === "nixos-system";
}

/** Each phase with its hosts, where they stand and why. */
export function describePhases(phases: readonly PhaseStory[], style: TextStyle): readonly string[] {
  return phases.flatMap(({ number, hosts, gate, decision }) => [
    `${style.bold(`Phase ${number} of ${phases.length}`)}: ${describeStates(hosts)}`,
    ...(gate === null
      ? []
      : [`  gate ${gate.passed ? "passed" : "failed"}`, ...gate.what.map((line) => `    ${line}`)]),
    ...(decision?.decision === "take-back" ? [`  taken back: ${decision.why}`] : []),
    ...hosts.filter(({ note }) => note !== "").map(({ host, note }) => `  ${host}: ${note}`),
  ]);
}

const STATES: Readonly<Record<HostStory["state"], string>> = {
  untouched: "not touched",
  armed: "armed",
  switched: "switched, not confirmed",
  confirmed: "confirmed",
  reverted: "taken back",
  unclear: "not known",
};

function describeStates(hosts: readonly HostStory[]): string {
  const wordsOf = (story: HostStory): string =>
    story.reason === "revert-failed" ? "not all back" : STATES[story.state];
  return [...groupBy(hosts, wordsOf)]
    .map(([state, same]) => `${state} ${same.map(({ host }) => host).join(", ")}`)
    .join("; ");
}

/** What was not fine of the checks, with what to do. Warnings come last, next to the question; a check that concerns no host is left out. */
export function describeChecks(checks: readonly PreflightCheck[], style: TextStyle): readonly string[] {
  const amiss = checks.filter(({ outcome }) => outcome !== "skipped");
  return [...checks.filter(isMissed), ...amiss].flatMap((check) => describeCheck(check, style));
}

/** Why a check was skipped was said before the run. */
function recallChecks(checks: readonly PreflightCheck[], style: TextStyle): readonly string[] {
  const names = [...new Set(checks.filter(isMissed).map(({ name }) => name))];
  const amiss = checks.filter(({ outcome }) => outcome !== "skipped");
  return [
    ...describeChecks(amiss, style),
    ...(names.length === 0 ? [] : [`Not checked: ${names.join(", ")}`]),
  ];
}

function isMissed({ outcome, reason }: PreflightCheck): boolean {
  return outcome === "skipped" && reason !== "no-host";
}

function describeCheck({ name, outcome, detail, hint }: PreflightCheck, style: TextStyle): readonly string[] {
  if (outcome === "ok") return [];
  const word = outcome === "failed" ? style.red(outcome) : style.yellow(outcome);
  return [`${word}: ${name}: ${detail}`, ...(hint === "" ? [] : [`  Next: ${hint}`])];
}

/** What was not fine before the run stands in the journal as a note, and in the report as a check. */
function describeNotes({ entries, notes, checks }: RunReport): readonly string[] {
  const journaled = entries.flatMap((entry) =>
    entry.kind === "note" && !(checks.length > 0 && entry.data?.kind === "check")
      ? [describeEntry(entry)]
      : [],
  );
  const all = [...journaled, ...notes];
  return all.length === 0 ? [] : [`${plural(all.length, "note")}:`, ...all.map((note) => `  ${note}`)];
}

function isOpenEnded({ kind }: RunOutcome): boolean {
  return kind === "left" || kind === "unknown" || kind === "rollback-incomplete";
}

function openOf({ entries, outcome }: RunReport): readonly OpenRecord[] {
  const left = outcome.kind === "left" ? outcome.armed : [];
  return openRecords(entries, new Map(left.map(({ host, secondsLeft }) => [host, secondsLeft])));
}

function block(lines: readonly string[]): readonly string[] {
  const text = lines.join("\n");
  return text === "" ? [] : [text];
}
