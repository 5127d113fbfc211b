import type { HostConfiguration, Source } from "#model/index.js";

/** One setting of a configuration, without its layout: comments, blank lines, quotes and line ends are gone. */
export interface FileStatement {
  /** The kind of block that contains it, such as `network.ethernets.eth0.routes`. Blocks of the same scope have no names of their own. */
  readonly scope: string;
  /** Distinguishes blocks of the same scope in one file. */
  readonly block: number;
  /** Its name as the operator knows it. Holds no value, so it can be printed. */
  readonly key: string;
  /** May be a secret. */
  readonly value: string;
  readonly source: Source;
  readonly effect: StatementEffect;
}

/**
 * The known effect of a statement, independent of the model. `none`: it does not affect the network, or only through other statements.
 * `dns`: it affects only name resolution. `stops`: no plan applies it, although the model may simulate it. `open`: nothing is known, so
 * the model has to represent it.
 */
export type StatementEffect = "none" | "dns" | "stops" | "open";

/** A statement of a text. */
export interface WrittenStatement extends FileStatement {
  /** The text with this value replaced; null removes the statement. */
  readonly write: (value: string | null) => string;
}

/** A statement of a host's configuration. */
export interface ReadStatement extends FileStatement {
  /** The configuration as read with this value replaced; null removes the statement. */
  readonly read: (value: string | null) => HostConfiguration;
}

/** Splits a file of one config format into statements that cover every line except comments. Never throws. */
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

/** The text of these lines, with lines `first` to `last` (counted from 1) replaced or removed. */
export function replaceLines(
  lines: readonly string[],
  [first, last]: readonly [number, number],
  line: string | null,
): string {
  return lines.toSpliced(first - 1, last - first + 1, line ?? "").join("\n");
}

/** Parses each line of a script, list or rule file as a statement; `#` starts a comment. iptables-save counters are ignored. */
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

/** A line with single spaces between its words, and without its comment. A `#` after a quote may be text, and is kept. */
export function plainLine(line: string): string {
  const plain = line.trim().replace(/\s+/g, " ");
  const at = plain.search(/(?:^| )#|["']/);
  return at === -1 || /["']/.test(plain.charAt(at)) ? plain : plain.slice(0, at);
}

/** Commands that only print or wait, as a pattern for `effectTable`. */
export const IDLE_COMMAND = String.raw`(?:/(?:usr/)?bin/)?(?:true|:|echo|logger|sleep)(?: [\w .,/:"'-]*)?`;

/** The words for "off" in all config formats, as a pattern for `effectTable`. */
export const OFF = "(?:[fF]alse|[nN]o|off|0)";
