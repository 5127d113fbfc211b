import {
  effectTable,
  IDLE_COMMAND,
  parseLineStatements,
  plainLine,
  replaceLines,
  WHOLE_LINE,
  type WrittenStatement,
} from "#formats/reading/index.js";
import { canonicalName } from "./interfaces.js";
import { type InterfacesLine, readLines } from "./lines.js";

/** No boot and no plan runs a `down` line. One that removes what an `up` line has added belongs to that line. */
const UNDOING = String.raw`(?:/\S+/)?(?:ip (?:-[46] )?\w+ (?:del|delete|flush)|route (?:-A inet6 |-6 )?del|ip6?tables (?:-w )?(?:-t \w+ )?-D) (?:[^;&|$<>\x60]|\$\{?IFACE)*(?:> ?/dev/null ?)?(?:\|\| true)?`;

/** `auto` and `source` act through the stanzas that they bring in, and ifupdown has no use for `network`; interfaces(5). */
const effectOf = effectTable({
  none: [
    "auto|allow-auto|allow-hotplug|source|source-directory",
    "iface=(?:(?:inet6? )?(?:manual|loopback|static))?",
    "network|alias|comments?|description",
    // They only say how long `ifup` waits; bridge-utils-interfaces(5).
    "bridge-(?:maxwait|waitport)",
    `(?:pre-|post-)?(?:up|down)=${IDLE_COMMAND}`,
    `(?:pre-|post-)?down=${UNDOING}`,
    String.raw`(?:pre-|post-)?down=(?:/\S+/)?(?:ip link set(?: dev)?|ifconfig) \S+ down`,
  ],
  dns: ["dns-(?:nameservers?|search|domain|options|sortlist)"],
});

const OUTSIDE_STANZAS = /^(?:auto|allow-.+|no-auto-down|no-scripts|source|source-directory|rename)$/;

/** Each line of an interfaces file is a statement of its stanza. Scripts and templates are split into plain lines. */
export function parseInterfacesStatements(text: string, file: string): readonly WrittenStatement[] {
  if (/(?:^|\/)if-[\w-]+\.d\/[^/]+$/.test(file)) return parseLineStatements(text, file);
  const physical = text.split("\n");
  const { lines, templates } = readLines(text, file);
  const statements: WrittenStatement[] = [];
  const covered = new Set<number>();
  let stanza = "";
  for (const line of lines) {
    const { name, link, value, prefix } = splitLine(line);
    if (link !== null) stanza = `${name} ${link}`;
    else if (OUTSIDE_STANZAS.test(name)) stanza = "";
    const { source } = line.keyword;
    const span = [source.line, lastLineOf(physical, source.line)] as const;
    for (let at = span[0]; at <= span[1]; at += 1) covered.add(at);
    const scope = stanza;
    statements.push({
      scope,
      block: 0,
      key: link === null ? `${scope} ${name}`.trim() : scope,
      value,
      source,
      effect: effectOf(name, value),
      write: (other) => {
        // A stanza's header cannot be removed alone: its options would join the stanza above.
        const rest = link === null ? other : (other ?? "inet manual");
        return replaceLines(physical, span, rest === null ? null : `${prefix} ${rest}`);
      },
    });
  }
  const skipped = templates.length === 0 ? [] : parseLineStatements(text, file);
  return [...statements, ...skipped.filter(({ source }) => !covered.has(source.line))];
}

interface SplitLine {
  readonly name: string;
  /** The interface whose stanza it opens. */
  readonly link: string | null;
  readonly value: string;
  /** What is written before the value. */
  readonly prefix: string;
}

function splitLine({ keyword, rest, words }: InterfacesLine): SplitLine {
  const written = canonicalName({ name: keyword, value: rest });
  const name = /^[\w-]+$/.test(written) ? written : WHOLE_LINE;
  if (name !== "iface" && name !== "mapping") {
    const value = plainLine(name === WHOLE_LINE ? `${keyword.text} ${rest.text}` : rest.text);
    return { name, link: null, value, prefix: name === WHOLE_LINE ? "" : keyword.text };
  }
  const [link = "", ...others] = words().map((word) => word.text);
  return { name, link, value: others.join(" "), prefix: `${name} ${link}` };
}

function lastLineOf(physical: readonly string[], first: number): number {
  let last = first;
  while (last < physical.length && /\\\r?$/.test(physical[last - 1] ?? "")) last += 1;
  return last;
}
