import { keepIpv6, type RuleDraft, type RuleScript, ruleWord } from "#formats/netfilter/index.js";
import type { Source } from "#model/index.js";
import { type NixFact, readText } from "./fact.js";

/** The reading of a host's rules. What is not known below `root` is told apart from all else, and blinds packet filters alone. */
export interface RuleReading {
  readonly draft: RuleDraft;
  readonly root: NixFact;
  readonly isNftables: boolean;
  /** The modules that were read, by path. */
  readonly texts: ReadonlyMap<string, string>;
}

/** Reads something whose gaps the caller writes into rules; gives the place of the first gap, or null. */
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

/** Stands for what the files do not give: no option of a rule understands it. */
const HOLE = "$UNKNOWN";

/** A value as a word of a rule. */
export function wordOf(fact: NixFact | null): string {
  return ruleWord(readText(fact)?.replace(/\*$/, "+") ?? HOLE);
}

/** A script in which the unknown folders of programs, `${pkgs.iproute2}/bin/ip`, are left out. */
export function withoutPackages(fact: NixFact | null): NixFact | null {
  if (fact?.value.kind !== "string") return fact;
  const { text, holes } = fact.value;
  const others = holes.filter(({ at }) => !/^\/s?bin\//.test(text.slice(at, at + "/sbin/".length)));
  return { ...fact, value: { ...fact.value, holes: others } };
}

/** Lines of an option with their places; what is not known of them stands as a variable. */
export function scriptOf(reading: RuleReading, fact: NixFact): RuleScript {
  const { value } = fact;
  const whole = value.kind === "string" ? value : { text: readText(fact) ?? "", holes: [] };
  const cuts = [0, ...whole.holes.map(({ at }) => at)];
  const text = cuts.map((at, index) => whole.text.slice(at, cuts[index + 1])).join(HOLE);
  // The path of a program says nothing of the rules.
  if (/\$UNKNOWN(?!\/s?bin\/)/.test(text)) findGap(reading, () => readText(fact));
  const lines = text.split("\n");
  const written = lines.length > MAX_PLACED_LINES ? [] : listLines(reading.texts, fact.source);
  const sourceOf = (index: number): Source => findLine(written, lines[index]?.trim() ?? "") ?? fact.source;
  if (fact.path.at(-1) !== "localCommands")
    for (const [index, line] of lines.entries()) keepIpv6(reading.draft, line, () => sourceOf(index));
  return { text, sourceOf };
}

const MAX_PLACED_LINES = 2000;

interface WrittenLine {
  readonly text: string;
  readonly source: Source;
}

/** The lines of all modules, those from the option's first definition on before the others. */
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

/** A merged text has lost its places: a line is found again by its words, around what was interpolated. */
function findLine(written: readonly WrittenLine[], line: string): Source | undefined {
  const fits = ({ text }: WrittenLine): boolean => {
    const pieces = text.split(/\$\{[^{}]*\}/);
    return pieces.length > 1 && pieces.join("").length > 8 && pieces.every((piece) => line.includes(piece));
  };
  const found = written.find(({ text }) => text === line) ?? written.find(({ text }) => text.includes(line));
  return (found ?? written.find(fits))?.source;
}
