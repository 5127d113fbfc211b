import type { HostConfiguration, Source } from "#model/index.js";

/** One setting of a configuration, without its layout: comments, blank lines, quotes and line ends are gone. */
export interface FileStatement {
  /** The kind of block that it stands in, such as `network.ethernets.eth0.routes`. Blocks of one scope have no name of their own. */
  readonly scope: string;
  /** Tells the blocks of one scope in one file apart. */
  readonly block: number;
  /** Its name as the operator knows it. Holds no value, so it can be printed. */
  readonly key: string;
  /** May be a secret. */
  readonly value: string;
  readonly source: Source;
  readonly effect: StatementEffect;
}

/**
 * What is known of a statement, whatever the model makes of it. `none`: it has no effect on the network, or none but through other
 * statements. `dns`: it concerns name resolution alone. `stops`: no plan carries it out, although the model may follow it.
 * `open`: nothing is known, so the model has to hold it.
 */
export type StatementEffect = "none" | "dns" | "stops" | "open";

/** A statement of a text. */
export interface WrittenStatement extends FileStatement {
  /** The whole text with another value here; without the statement for null. */
  readonly write: (value: string | null) => string;
}

/** A statement of a host's configuration. */
export interface ReadStatement extends FileStatement {
  /** What the reader makes of the configuration with another value here; without the statement for null. */
  readonly read: (value: string | null) => HostConfiguration;
}

/** Splits a file of one dialect into statements, so that none of its lines is left out but comments. Never throws. */
export type StatementParser = (text: string, file: string) => readonly WrittenStatement[];

/** Looks a statement up in a table. A row is `KEY` or `KEY=VALUE`, each a pattern for the whole text. */
export function effectTable(
  table: Readonly<Record<"none" | "dns", readonly string[]> & { stops?: readonly string[] }>,
): (key: string, value: string) => StatementEffect {
  const compile = (row: string): string => {
    const [, key, value = ".*"] = /^([^=]*)(?:=(.*))?$/s.exec(row) ?? [];
    return `(?:${key})\0(?:${value})`;
  };
  const join = (rows: readonly string[]): RegExp => new RegExp(`^(?:${rows.map(compile).join("|")})$`, "s");
  const [none, dns, stops] = [join(table.none), join(table.dns), join(table.stops ?? [])];
  return (key, value) => {
    const line = `${key}\0${value}`;
    if (dns.test(line)) return "dns";
    if (none.test(line)) return "none";
    return stops.test(line) ? "stops" : "open";
  };
}

/** The text of these lines with another one, or none, in the place of `first` to `last`, which count from 1. */
export function replaceLines(
  lines: readonly string[],
  [first, last]: readonly [number, number],
  line: string | null,
): string {
  return lines.toSpliced(first - 1, last - first + 1, line ?? "").join("\n");
}

/** Each line of a script, a list or a file of rules as a statement; `#` begins a comment. The counters of iptables-save are none. */
export function parseLineStatements(text: string, file: string): readonly WrittenStatement[] {
  const lines = text.split("\n");
  return lines.flatMap((written, index): readonly WrittenStatement[] => {
    const value = plainLine(written.replace(/^\s*\[\d+:\d+\]/, "").replace(/\[\d+:\d+\]\s*$/, "[0:0]"));
    if (value === "") return [];
    const source = { file, line: index + 1, column: 1 };
    const write = (other: string | null): string => replaceLines(lines, [index + 1, index + 1], other);
    return [{ scope: file, block: 0, key: WHOLE_LINE, value, source, effect: "open", write }];
  });
}

/** The key of a statement whose line has no name that is safe to print. */
export const WHOLE_LINE = "(line)";

/** A line with single blanks between its words, and without its comment. A `#` behind a quote may be text, and stays. */
export function plainLine(line: string): string {
  const plain = line.trim().replace(/\s+/g, " ");
  const at = plain.search(/(?:^| )#|["']/);
  return at === -1 || /["']/.test(plain.charAt(at)) ? plain : plain.slice(0, at);
}

/** Commands that only print or wait, as a pattern for `effectTable`. */
export const IDLE_COMMAND = String.raw`(?:/(?:usr/)?bin/)?(?:true|:|echo|logger|sleep)(?: [\w .,/:"'-]*)?`;

/** The words for "off" of all dialects, as a pattern for `effectTable`. */
export const OFF = "(?:[fF]alse|[nN]o|off|0)";
