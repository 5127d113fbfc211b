import { type RuleDraft, type RuleScript, ruleWord } from "#formats/netfilter/index.js";
import type { Source } from "#model/index.js";
import type { Family } from "#model/ip/index.js";
import { type NixFact, readText } from "./fact.js";

/** The options that a host's rules come from. */
export interface FirewallOptions {
  readonly root: NixFact;
  /** The modules that were read, by path. */
  readonly texts: ReadonlyMap<string, string>;
  /** Whether they are a whole system, in which an option that no file sets has its default. */
  readonly isSystem: boolean;
}

/** The context for reading a host's rules. Unknown values under `root` are reported separately, and make only the firewall unknown. */
export interface RuleReading extends FirewallOptions {
  readonly draft: RuleDraft;
  readonly family: Family;
  readonly isNftables: boolean;
}

/** Reads a value whose gaps the caller writes into rules; returns the location of the first gap, or null. */
export function findGap({ root, draft }: RuleReading, read: () => void): Source | null {
  const { issues, told } = root.reader;
  const known = issues.length;
  told.clear();
  read();
  const gaps = issues.splice(known);
  draft.issues.push(
    ...gaps.map((issue) => ({ ...issue, severity: "unmodelled", concerns: "rule" }) as const),
  );
  return gaps.length === 0 ? null : (gaps[0]?.source ?? root.source);
}

/** A placeholder for a value that the files do not provide: no rule option accepts it. Messages quote it with its rule. */
const HOLE = "$...";

/** A value as a word of a rule. */
export function wordOf(fact: NixFact | null): string {
  return ruleWord(readText(fact)?.replace(/\*$/, "+") ?? HOLE);
}

/** A script without the unknown directories of programs, as in `${pkgs.iproute2}/bin/ip`. */
export function withoutPackages(fact: NixFact | null): NixFact | null {
  if (fact?.value.kind !== "string") return fact;
  const { text, holes } = fact.value;
  const others = holes.filter(({ at }) => !/^\/s?bin\//.test(text.slice(at, at + "/sbin/".length)));
  return { ...fact, value: { ...fact.value, holes: others } };
}

/** The lines of an option with their locations; unknown parts appear as a variable. */
export function scriptOf(reading: RuleReading, fact: NixFact): RuleScript {
  const { value } = fact;
  const whole = value.kind === "string" ? value : { text: readText(fact) ?? "", holes: [] };
  const cuts = [0, ...whole.holes.map(({ at }) => at)];
  const text = cuts.map((at, index) => whole.text.slice(at, cuts[index + 1])).join(HOLE);
  // The path of a program does not affect the rules.
  if (/\$\.{3}(?!\/s?bin\/)/.test(text)) findGap(reading, () => readText(fact));
  const lines = text.split("\n");
  const written = lines.length > MAX_PLACED_LINES ? [] : listLines(reading.texts, fact.source);
  const sourceOf = (index: number): Source => findLine(written, lines[index]?.trim() ?? "") ?? fact.source;
  return { text, sourceOf, family: reading.family };
}

const MAX_PLACED_LINES = 2000;

interface WrittenLine {
  readonly text: string;
  readonly source: Source;
}

/** The lines of all modules, starting at the option's first definition, followed by the rest. */
function listLines(texts: RuleReading["texts"], start: Source): readonly WrittenLine[] {
  const all = [...texts].flatMap(([file, whole]) =>
    whole.split("\n").map((text, index) => ({
      text: text.trim(),
      source: { file, line: index + 1, column: text.search(/\S|$/) + 1 },
    })),
  );
  const at = all.findIndex(({ source }) => source.file === start.file && source.line === start.line);
  return [...all.slice(at), ...all.slice(0, at)].filter(({ text }) => !text.startsWith("#"));
}

/** A merged text has lost its locations: a line is located by matching the words around its interpolations. */
function findLine(written: readonly WrittenLine[], line: string): Source | undefined {
  const fits = ({ text }: WrittenLine): boolean => {
    const pieces = text.split(/\$\{[^{}]*\}/);
    return pieces.length > 1 && pieces.join("").length > 8 && pieces.every((piece) => line.includes(piece));
  };
  const found = written.find(({ text }) => text === line) ?? written.find(({ text }) => text.includes(line));
  return (found ?? written.find(fits))?.source;
}
