import type { Finding } from "#checks/index.js";
import { type Group, grouped } from "#model/index.js";
import { fewQuoted, hostList, list, oneLine, plural, table } from "#model/text/index.js";
import { type CheckResult, countFindings, placeOfFinding } from "./check-result.js";
import { type FindingEntry, groupFindings, sortByHarm } from "./group-findings.js";
import { countedList, wrap } from "./layout.js";
import { PLAIN, type TextStyle } from "./style-text.js";

const COLOURS = { error: "red", warning: "yellow", note: "faint" } as const;

/** Without `--verbose`, an entry shows this many table rows, or this many findings in sentences. */
const MAX_ROWS = 12;
const MAX_ITEMS = 5;

/** The summary, then one entry for each problem. If there are errors, the rest is only counted. `isVerbose` shows every finding in full. */
export function renderCheckText(result: CheckResult, style: TextStyle = PLAIN, isVerbose = false): string {
  const errors = result.findings.filter(({ severity }) => severity === "error");
  const isBrief = errors.length > 0 && !isVerbose;
  const entries = isVerbose
    ? sortByHarm(result.findings).map((finding): FindingEntry => [[finding]])
    : groupFindings(isBrief ? errors : result.findings);
  const blocks = [
    wrap(summarise(result), style, 0),
    ...entries.map((entry) => renderEntry(entry, style)),
    ...(isBrief ? countHidden(result, style) : countedList("Assumptions", result.assumptions, style)),
  ];
  return `${blocks.join("\n\n")}\n`;
}

/** `4 hosts: 2 errors, 1 warning.`, and a line for each kind of input that could not be checked. */
export function summarise({ hosts, findings, unchecked }: CheckResult): string {
  const { error, warning, note } = countFindings(findings);
  const counts = [
    plural(error, "error"),
    plural(warning, "warning"),
    ...(note === 0 ? [] : [plural(note, "note")]),
  ];
  return [
    `${plural(hosts.length, "host")}: ${findings.length === 0 ? "no findings" : list(counts)}.`,
    ...findGaps(findings).map((gap) => `Incomplete: ${gap}.`),
    ...(error > 0 || unchecked.length === 0 ? [] : [nameUnchecked(unchecked)]),
  ].join("\n");
}

function nameUnchecked(unchecked: CheckResult["unchecked"]): string {
  const names = unchecked.map(({ name }) => name).join(", ");
  return `So the check does not pass. Fix the cause, or add this to the fleet file: \`accept: [${names}]\``;
}

function findGaps(findings: readonly Finding[]): readonly string[] {
  const missing = hostsOf(findings.filter(({ code }) => code === "live/no-state"));
  const gaps = findings.flatMap(({ rule, code, severity }) => {
    if (code === "live/no-state") return `the snapshot has no data for ${fewQuoted(missing)}`;
    if (code === "live/no-files")
      return "config files were not found (pass `--tree`), so only live state was checked";
    if (code?.startsWith("not-read/")) return "some input could not be read, and was not checked";
    if (rule === "unmodelled" || rule === "rule-not-understood")
      return "some input is not modelled, and was not checked";
    return rule === "unreadable-input" && severity === "error"
      ? "some input could not be read, and was not checked"
      : [];
  });
  return [...new Set(gaps)];
}

function renderEntry(entry: FindingEntry, style: TextStyle): string {
  const [findings] = entry;
  const [{ severity, shared }] = findings;
  const rules = list([...new Set(entry.map(([{ rule }]) => rule))]);
  const hosts = hostsOf(findings);
  const title = `${style[COLOURS[severity]](severity.toUpperCase())} ${style.bold(rules)}${hosts.length === 0 ? "" : ` (${hostList(hosts, MAX_ITEMS)})`}`;
  const body =
    shared === undefined || findings.length === 1
      ? listFindings(findings).map((line) => wrap(line, style))
      : renderTable(entry, style);
  return [wrap(title, style), ...body].join("\n");
}

function renderTable(entry: FindingEntry, style: TextStyle): readonly string[] {
  const [findings] = entry;
  const shown = findings.slice(0, MAX_ROWS);
  const rows = shown.map((finding) => [
    ...(finding.shared?.cells ?? []).map((cell) => cell.replaceAll("`", "")),
    ...placeOfFinding(finding),
  ]);
  const lines = rows.flat().length === 0 ? [] : table(rows.map((row, at) => [shown[at]?.host ?? "", ...row]));
  const fixOf = ({ shared, wayOut }: Finding): string => shared?.fix ?? wayOut;
  const fixes = grouped(findings, fixOf);
  return [
    ...entry.map(([{ shared }]) => wrap(`  ${shared?.fault}`, style)),
    ...lines.map((line) => `    ${line}`),
    ...countRest(findings.length - shown.length, "finding"),
    ...fixes
      .slice(0, MAX_ITEMS)
      .map((same) =>
        wrap(
          `  Fix${fixes.length === 1 ? "" : ` (${hostList(hostsOf(same), MAX_ITEMS)})`}: ${fixOf(same[0])}`,
          style,
        ),
      ),
    ...countRest(fixes.length - MAX_ITEMS, "suggestion"),
  ];
}

/** Each message once, with its places. A fix that applies to all of them is printed once, at the end. */
function listFindings(findings: Group<Finding>): readonly string[] {
  const items = grouped(findings, ({ message, wayOut, evidence }) =>
    JSON.stringify([message, wayOut, evidence]),
  );
  const shown = items.slice(0, MAX_ITEMS);
  const hasOneFix = findings.every(({ wayOut }) => wayOut === findings[0].wayOut);
  const lines = shown.flatMap((same) => {
    const [{ message, evidence, wayOut, code }] = same;
    const places = [...new Set(same.flatMap(placeOfFinding))];
    // The message of an issue need not name its host.
    const hosts = code === undefined || items.length === 1 ? [] : hostsOf(same);
    return [
      `  ${hosts.length === 0 ? "" : `${hostList(hosts, MAX_ITEMS)}: `}${oneLine(message)}`,
      ...places.slice(0, MAX_ROWS).map((place) => `    at ${place}`),
      ...countRest(places.length - MAX_ROWS, "place"),
      ...(items.length === 1 ? evidence : []).map((fact) => `    - ${oneLine(fact)}`),
      ...(hasOneFix ? [] : [`    Fix: ${oneLine(wayOut)}`]),
    ];
  });
  return [
    ...lines,
    ...countRest(items.slice(MAX_ITEMS).flat().length, "finding"),
    ...(hasOneFix ? [`  Fix: ${oneLine(findings[0].wayOut)}`] : []),
  ];
}

function countRest(count: number, noun: string): readonly string[] {
  return count > 0 ? [`    and ${plural(count, `more ${noun}`)} (see \`--verbose\`)`] : [];
}

function countHidden({ findings, assumptions }: CheckResult, style: TextStyle): readonly string[] {
  const warnings = sortByHarm(findings.filter(({ severity }) => severity === "warning"));
  const rules = grouped(warnings, ({ rule }) => rule).map((same) => `${same[0].rule} (${same.length})`);
  const { note } = countFindings(findings);
  const hidden = Object.entries({ warning: warnings.length, note, assumption: assumptions.length }).flatMap(
    ([noun, count]) => (count === 0 ? [] : plural(count, noun)),
  );
  if (hidden.length === 0) return [];
  return [
    wrap(
      `${rules.length === 0 ? "" : `Warnings: ${list(rules, 3)}.\n`}Pass \`--verbose\` to also see ${list(hidden)}.`,
      style,
    ),
  ];
}

function hostsOf(findings: readonly Finding[]): readonly string[] {
  return [...new Set(findings.flatMap(({ host }) => host ?? []))];
}
