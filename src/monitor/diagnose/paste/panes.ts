import { isOnlyPrefix, startsWithPrefix } from "./prefixes.js";
import { parsePrompt, TOOL_OUTPUT } from "./prompts.js";
import { MAX_COLUMNS, type PastedRow, withoutColours } from "./rows.js";

/** A vertical line, also where a horizontal one meets it. The branch of a tree, as in `├─812 k3s`, is shorter. */
const BAR = /[│┃║┆┊╎▏▕▌▐█┤┼]|├(?=───)/;
/** The top or bottom of a frame, perhaps with a title, or the line between two rows of a table. */
const RULE = /^(?=.*[─━═]{3})[\u2500-\u257f].*[\u2500-\u257f]$|^\+[-=+]{3,}\+$/;
/** The line between a pane and the one below it has no corners. */
const DIVIDER = /^[─━═]{2}[^\u2500-\u257f]*[─━═]{18,}$/;
const QUOTED = /^ *(?:> ?){1,20}/;
/** What is narrower is the column of a table. */
const MIN_WIDTH = 24;
const HALF_SCREEN = 39;
/** Beyond any terminal. */
const MAX_PANES = 16;

/**
 * Removes the borders of tmux, screen, zellij and tables, and returns the lines of each pane. The first pane also has the text around a
 * split screen.
 */
export function splitPanes(text: string): readonly (readonly PastedRow[])[] {
  const lines = text.split(/\r\n?|\n/).map(withoutColours);
  const rows = lines.map((line, at) => {
    // A pane may break a line before the `>` of an interface's flags.
    const isQuoted = !BAR.test(line) || [at - 1, at + 1].some((near) => QUOTED.test(lines[near] ?? ""));
    return { number: at + 1, text: isQuoted ? line.replace(QUOTED, "") : line };
  });
  const drawn = runsOf(rows, (row) => row.text.includes("|")).flatMap(drawBars);
  const runs = runsOf(drawn, (row) => BAR.test(row.text)).map(splitRun);
  return [runs.flatMap(([first = []]) => first), ...runs.flatMap((panes) => panes.slice(1))].flatMap(
    splitAtDividers,
  );
}

/** Splits wherever the answer changes. */
function runsOf(rows: readonly PastedRow[], test: (row: PastedRow) => boolean): readonly PastedRow[][] {
  const runs: PastedRow[][] = [];
  let last: boolean | undefined;
  for (const row of rows) {
    const answer = row.text.length <= MAX_COLUMNS && test(row);
    if (answer !== last) runs.push([]);
    runs.at(-1)?.push(row);
    last = answer;
  }
  return runs;
}

/** A `|` is a pane's border if it is in the same column of each line, after padding. In a table, the lines start with one too. */
function drawBars(run: readonly PastedRow[]): readonly PastedRow[] {
  const first = run[0]?.text.slice(0, MAX_COLUMNS) ?? "";
  const column = [...first.matchAll(/\|/g)].find(
    ({ index }) =>
      index >= MIN_WIDTH &&
      run.every(({ text }) => text[index] === "|") &&
      run.some(({ text }) => text.startsWith("  ", index - 2)),
  )?.index;
  return column === undefined || run.length < 2 || /^\s*\|/.test(first)
    ? run
    : run.map(({ number, text }) => ({ number, text: `${text.slice(0, column)}│${text.slice(column + 1)}` }));
}

function splitRun(run: readonly PastedRow[]): readonly (readonly PastedRow[])[] {
  if (!run.every(({ text }) => text.length <= MAX_COLUMNS && BAR.test(text))) return [run];
  const cells = run.map(({ text }) => text.split(BAR, 2 * MAX_PANES));
  const count = cells.reduce((most, { length }) => Math.max(most, length), 0);
  const columns = Array.from({ length: count }, (_, at) => {
    const rows = run.map(({ number }, row) => ({ number, text: cells[row]?.[at] ?? "" }));
    return { at, rows, width: rows.reduce((most, { text }) => Math.max(most, text.length), 0) };
  });
  const filled = columns.filter(({ rows }) => rows.some(({ text }) => !isOnlyPrefix(text)));
  // Tables are drawn with the same bars as panes, but their cells belong to one line and must not be pulled apart. Two
  // neighbouring columns are taken for a table if the first is too narrow for a pane, or if the lines start with a bar.
  const isTable = filled.some(
    ({ at, width }, index) =>
      filled[index + 1]?.at === at + 1 && (width < MIN_WIDTH || (at > 0 && columns[0]?.width === 0)),
  );
  if (isTable) return [run.map(({ number }, row) => ({ number, text: cells[row]?.join(" ") ?? "" }))];
  return filled.map(({ at, rows, width }) => {
    // The last pane has no border to show its width, but a screen is split in halves.
    const isWidthKnown =
      at < count - 1 || (width >= HALF_SCREEN && Math.abs(width - (columns[at - 1]?.width ?? 0)) <= 1);
    return isWidthKnown && width >= MIN_WIDTH ? joinWrapped(rows, width) : rows;
  });
}

/** A pane breaks a long line at its border, even within an address. A table always leaves a margin. */
function joinWrapped(rows: readonly PastedRow[], width: number): readonly PastedRow[] {
  const lengths = rows.map(({ text }) => text.trimEnd().length);
  const isWrapping = lengths.includes(width);
  const joined: { number: number; text: string }[] = [];
  for (const [at, row] of rows.entries()) {
    const line = joined.at(-1);
    const gap = width - (lengths[at - 1] ?? 0);
    if (line !== undefined && gap <= 1 && continues(row.text, line.text, isWrapping))
      line.text = line.text.trimEnd() + " ".repeat(gap) + row.text;
    else joined.push({ ...row });
    if (line !== undefined && line.text.length > MAX_COLUMNS) lengths[at] = 0;
  }
  return joined;
}

/** `ip` starts no line with these, or with the end of an address. */
const ATTRIBUTE =
  /^(?:dev|proto|scope|src|metric|table|onlink|mtu|qdisc|master|state|brd)\b|^\d*(?:\.\d+){1,2}(?:\/\d+)? (?:via|dev) /;
/** It ends no line with these. */
const BEFORE_VALUE = / (?:via|dev|src|metric|lookup|lladdr|mtu|master|state) ?$/;
/** Indentation, a comment, a list, a sentence, an error, a node, JSON, a neighbour, counters or a table's row. */
const START =
  /^(?:\s{2}|\t|\s*$|# |- |[A-Z][a-z]+ |(?:curl|ping|ssh|error): |\S+ (?:Not)?Ready |\{"|[\d.]{7,} (?:lladdr|ether) |\[\d+:\d+\] |\d+ (?:packets|bytes) |\| )/;

function continues(text: string, above: string, isWrapping: boolean): boolean {
  if (ATTRIBUTE.test(text)) return true;
  return (isWrapping || BEFORE_VALUE.test(above)) && !startsLine(text, above);
}

function startsLine(text: string, above: string): boolean {
  return (
    START.test(text) ||
    TOOL_OUTPUT.test(text.replace(/\s+/g, " ")) ||
    startsWithPrefix(text) ||
    shapeOf(text) === shapeOf(above.trimStart()) ||
    parsePrompt(text.trim(), "") !== null
  );
}

/** The lines of one listing start alike, but for their numbers. */
function shapeOf(text: string): string {
  return text
    .split(" ", 1)
    .join()
    .replace(/\d+|\b[\da-f]{2}\b/g, "0");
}

function splitAtDividers(rows: readonly PastedRow[]): readonly (readonly PastedRow[])[] {
  const panes: PastedRow[][] = [[]];
  for (const { number, text } of rows) {
    const inner = text.replace(/^\s*\| ?/, "");
    const trimmed = text.length > MAX_COLUMNS ? "" : inner.trim();
    if (DIVIDER.test(trimmed)) panes.push([]);
    else if (!RULE.test(trimmed)) panes.at(-1)?.push({ number, text: inner });
  }
  return panes;
}
