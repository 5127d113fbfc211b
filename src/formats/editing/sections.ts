import { formatSource, groupBy, memoized, type Source } from "#model/index.js";
import { type EditedKeys, givenKeys } from "./keys.js";
import {
  commentsAbove,
  insertLines,
  lineAt,
  linesOf,
  type Proposal,
  removeLines,
  replaceAt,
  type TextFile,
} from "./text.js";

/** An insertion point: new lines go after the last line of a block, in that block's style. */
export interface Anchor {
  readonly file: TextFile;
  /** 0 in an empty file. Comments after a section do not belong to it. */
  readonly lastLine: number;
  /** A whole line, with indentation and quotes. */
  readonly writeEntry: (key: string, value: string) => string;
}

/** A header followed by key-value lines: a UCI or systemd section, or an ifupdown stanza. */
export interface Section extends Anchor {
  /** From its header: the type of a section, or the interface of a stanza. */
  readonly name: string;
  readonly source: Source;
  readonly entries: readonly SectionEntry[];
  /** Which entry wins in this config format if a key is repeated. */
  readonly counting: "first" | "last";
}

/** One value of a key. */
export interface SectionEntry {
  readonly file: TextFile;
  readonly key: string;
  readonly value: string;
  /** The location that the reader reports for it. */
  readonly source: Source;
  /** The start of the value, inside its quotes; null if the value is not contiguous. */
  readonly valueSource: Source | null;
  readonly firstLine: number;
  readonly lastLine: number;
  /** Its lines contain something else too, so they cannot be removed. */
  readonly isSharingLines?: boolean;
}

/** An entry with its section. */
export interface PlacedEntry<S extends Section = Section> {
  readonly section: S;
  readonly entry: SectionEntry;
}

/** The entry at a location reported by a reader, or null. */
export function findEntry<S extends Section>(sections: readonly S[], place: Source): PlacedEntry<S> | null {
  const byLine = entriesByLine(sections);
  const found = byLine
    .get(place.line)
    ?.find(({ entry }) => formatSource(entry.source) === formatSource(place));
  const section = found && sections[found.at];
  return found && section ? { section, entry: found.entry } : null;
}

const entriesByLine = memoized((sections: readonly Section[]) =>
  groupBy(
    sections.flatMap(({ entries }, at) => entries.map((entry) => ({ at, entry }))),
    ({ entry }) => entry.source.line,
  ),
);
const entriesByKey = memoized((entries: Section["entries"]) => groupBy(entries, ({ key }) => key));

/** All entries of these keys. */
export function entriesOf({ entries }: Section, ...keys: readonly string[]): readonly SectionEntry[] {
  const byKey = entriesByKey(entries);
  const [only = [], more] = keys.map((key) => byKey.get(key)).filter((found) => found !== undefined);
  return more === undefined ? only : entries.filter(({ key }) => keys.includes(key));
}

/** The effective entry for a key, or null. */
export function countingEntry(section: Section, key: string): SectionEntry | null {
  return entriesOf(section, key).at(section.counting === "first" ? 0 : -1) ?? null;
}

/** Replaces the value of an entry, keeping its quotes. */
export function setEntry({ file, value, valueSource }: SectionEntry, after: string): Proposal {
  return valueSource === null ? [] : replaceAt(file.text, valueSource, { before: value, after });
}

/** Takes the lines of an entry out. */
export function dropEntry({ file, firstLine, lastLine, isSharingLines }: SectionEntry): Proposal {
  return isSharingLines === true ? [] : removeLines(file, firstLine, lastLine);
}

/** Adds lines after the last of the given entries, or at the end of the section if there are none. */
export function addEntries(anchor: Anchor, keys: EditedKeys, behind: readonly SectionEntry[] = []): Proposal {
  const line = behind.length === 0 ? anchor.lastLine : Math.max(...behind.map(({ lastLine }) => lastLine));
  return insertLines(anchor.file, line, writeEntries(anchor, keys));
}

/** Sets these keys in a section: each is changed in place, added or removed. */
export function setKeys(section: Section, keys: EditedKeys): Proposal {
  return Object.entries(keys).flatMap(([key, value]) => {
    const entry = countingEntry(section, key);
    if (entry === null) return value === null ? [] : addEntries(section, { [key]: value });
    return value === null ? dropEntry(entry) : setEntry(entry, String(value));
  });
}

/** Adds a section, with a blank line before it. */
export function addSection(anchor: Anchor, head: string, keys: EditedKeys): Proposal {
  const gap = anchor.lastLine === 0 ? [] : [""];
  return insertLines(anchor.file, anchor.lastLine, [...gap, head, ...writeEntries(anchor, keys)]);
}

/** Takes a section out, with the blank line on the first of these sides that has one. */
export function dropSection(section: Section, sides: readonly ("above" | "below")[]): Proposal {
  const { file, source, lastLine } = section;
  const blank =
    sides
      .map((side) => (side === "above" ? source.line - 1 : lastLine + 1))
      .find((line) => line > 0 && lineAt(file.text, line)?.text.trim() === "") ?? lastLine;
  return removeLines(file, Math.min(source.line, blank), Math.max(lastLine, blank));
}

/** The lines of a section or entry, with the comments directly above it. */
export function writtenLines({ file, source, lastLine }: Section | SectionEntry): readonly string[] {
  return linesOf(file.text, commentsAbove(file.text, source.line), lastLine);
}

/** Takes those lines out, with the blank line above a section. */
export function dropWritten(part: Section | SectionEntry): Proposal {
  const line = commentsAbove(part.file.text, part.source.line);
  return "entries" in part
    ? dropSection({ ...part, source: { ...part.source, line } }, ["above"])
    : dropEntry({ ...part, firstLine: line });
}

function writeEntries({ writeEntry }: Anchor, keys: EditedKeys): readonly string[] {
  return givenKeys(keys).map(([key, value]) => writeEntry(key, value));
}
