import { err, type Failure, ok, type Result } from "#model/index.js";
import { say } from "./messages.js";
import { parseTime } from "./parse-time.js";

const HEADINGS = [
  "Summary",
  "Impact",
  "Timeline",
  "Cause",
  "Resolution",
  "What went well",
  "What went wrong",
  "Action items",
] as const;

/** What a person can write about. */
export type NoteHeading = (typeof HEADINGS)[number];

/** What people also call them, in small letters. */
const OTHER_NAMES: ReadonlyMap<string, NoteHeading> = new Map([
  ["root cause", "Cause"],
  ["root causes", "Cause"],
]);

/** What only people know. */
export interface Notes {
  readonly title: string | null;
  /** Paragraphs and items of lists. */
  readonly items: ReadonlyMap<NoteHeading, readonly string[]>;
  readonly events: readonly { readonly atMs: number; readonly text: string }[];
}

interface Item {
  readonly heading: NoteHeading;
  readonly line: number;
  text: string;
}

const ITEM = /^(?:[-*+]|\d{1,3}[.)])\s+/;

/** Reads notes: Markdown with a title and the known headings. Text below any other heading is refused, not dropped. */
export function parseNotes(text: string, path: string): Result<Notes, Failure> {
  const lines = text.split(/\r\n?|\n/).map((line) => line.trim());
  const broken = lines.findIndex((line) => line.includes("\ufffd"));
  if (broken >= 0) return err(say.notUnicode(path, broken + 1));
  const first = lines.findIndex((line) => line !== "");
  const title = /^#\s+(.+)/.exec(lines[first] ?? "")?.[1] ?? null;
  const read = readItems(lines, title === null ? 0 : first + 1, path);
  if (!read.ok) return read;
  const events: Notes["events"][number][] = [];
  for (const item of read.value.filter(({ heading }) => heading === "Timeline")) {
    const time = parseTime(item.text);
    if (time === null) return err(say.noTime(path, item.line));
    events.push({ atMs: time.atMs, text: time.rest.replace(/^[\s:–-]+/, "") });
  }
  const below = (wanted: NoteHeading): readonly string[] =>
    read.value.flatMap((item) => (item.heading === wanted ? [item.text] : []));
  return ok({ title, events, items: new Map(HEADINGS.map((heading) => [heading, below(heading)])) });
}

function readItems(lines: readonly string[], start: number, path: string): Result<readonly Item[], Failure> {
  const items: Item[] = [];
  let heading: NoteHeading | undefined;
  let written: string | undefined;
  let open: Item | null = null;
  for (const [index, line] of [...lines.entries()].slice(start)) {
    const named = /^#+\s+(.+)/.exec(line)?.[1];
    if (named !== undefined) [heading, written] = [findHeading(named), named];
    if (named !== undefined || line === "") open = null;
    else if (heading === undefined)
      return err(say.unknownHeading(path, index + 1, { written, known: HEADINGS }));
    else if (continues(open, line)) open.text += ` ${line}`;
    else {
      open = { heading, line: index + 1, text: line.replace(ITEM, "") };
      items.push(open);
    }
  }
  return ok(items);
}

function findHeading(written: string): NoteHeading | undefined {
  const name = written.toLowerCase().replace(/:$/, "");
  return HEADINGS.find((each) => each.toLowerCase() === name) ?? OTHER_NAMES.get(name);
}

function continues(open: Item | null, line: string): open is Item {
  return open !== null && !ITEM.test(line) && (open.heading !== "Timeline" || parseTime(line) === null);
}
