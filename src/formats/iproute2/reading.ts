import type { z } from "zod";
import { newRuleCache, type RuleCache } from "#formats/netfilter/index.js";
import { startOf, withoutMark } from "#formats/reading/index.js";
import { maskState } from "#formats/secrets/index.js";
import {
  type ConfigurationTree,
  err,
  type HostLimits,
  type Issue,
  ok,
  type Result,
  type Segment,
  type Source,
  tryParseJson,
} from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { jsonBatches } from "./json-batches.js";
import { scanJson, sourceAt } from "./json-position.js";
import { say } from "./messages.js";

/** What the reader of one directory collects; `unmodelled` makes the host's verdicts unknown, `notes` do not. */
export interface FolderReading {
  readonly tree: ConfigurationTree;
  readonly errors: Issue[];
  readonly notes: Issue[];
  readonly unmodelled: Issue[];
  /** Segments internal to a host, which are not in the wiring. */
  readonly inner: Segment[];
  readonly rules: RuleCache;
  readonly limits: HostLimits;
  /** Of the addresses, routes, rules and neighbours that are being read. */
  readonly family: Family;
}

const NO_LIMITS: HostLimits = {
  links: Number.POSITIVE_INFINITY,
  routes: Number.POSITIVE_INFINITY,
  entries: Number.POSITIVE_INFINITY,
};

/** The limit for a file that is parsed in one piece, which takes about twenty times its size. */
const MAX_CHARACTERS = 64 * 1024 * 1024;

/** Characters that indicate binary data. */
const NOT_TEXT = ["\0", "\ufffd"];

/** A reading that has found nothing yet. */
export function newReading(tree: ConfigurationTree, limits = NO_LIMITS): FolderReading {
  return {
    tree,
    errors: [],
    notes: [],
    unmodelled: [],
    inner: [],
    rules: newRuleCache(),
    limits,
    family: IPV4,
  };
}

/**
 * The text of a file, or null if it is absent (`missing`) or is not text (an error is recorded). Hand-written comments may be in any
 * encoding.
 */
export function readText(
  reading: FolderReading,
  path: string,
  { hasComments = false, isInBatches = false } = {},
): string | "missing" | null {
  const saved = reading.tree.read(path);
  if (saved === null) return "missing";
  const text = maskState(asPrinted(saved));
  if (!isInBatches && text.length > MAX_CHARACTERS) {
    reading.errors.push(say.tooLong(path, text.length, MAX_CHARACTERS));
    return null;
  }
  const badAt = (hasComments ? ["\0"] : NOT_TEXT)
    .map((character) => text.indexOf(character))
    .filter((offset) => offset >= 0);
  if (badAt.length === 0) return text;
  reading.errors.push(say.notText(sourceAt(path, text, Math.min(...badAt))));
  return null;
}

/** A JSON file that fits `schema`; null if it is missing, or after an error was noted. */
export function readJson<T>(reading: FolderReading, path: string, schema: z.ZodType<T>): T | null {
  const text = readText(reading, path);
  return text === "missing" || text === null ? null : parseJson(reading, path, text, schema);
}

/** A JSON text that fits `schema`, or null after an error was noted. */
export function parseJson<T>(
  reading: FolderReading,
  path: string,
  text: string,
  schema: z.ZodType<T>,
): T | null {
  const parsed = checkJson(path, text, schema);
  if (!parsed.ok) reading.errors.push(parsed.error);
  return parsed.ok ? parsed.value : null;
}

function checkJson<T>(path: string, text: string, schema: z.ZodType<T>): Result<T, Issue> {
  if (text.trim() === "") return err(say.emptyFile(path));
  const value = tryParseJson(text);
  if (value === undefined) return err(notJson(path, text, scanJson(text, []).errorAt ?? 0));
  const unreadableAt = findUnreadableKey(text);
  if (unreadableAt !== null) return err(say.unreadableKey(sourceAt(path, text, unreadableAt)));
  const parsed = schema.safeParse(value);
  return parsed.success ? ok(parsed.data) : err(wrongShape(path, text, parsed.error, 0));
}

/** The elements of a JSON list that matches `schema`, in batches; the last is null if an error was recorded. */
export function* parseJsonList<T>(
  reading: FolderReading,
  path: string,
  text: string,
  schema: z.ZodType<T[]>,
): Generator<readonly T[] | null> {
  let count = 0;
  for (const batch of jsonBatches(text)) {
    // A text that cannot be split is not a list from `ip`.
    if (batch.length > MAX_CHARACTERS) {
      reading.errors.push(say.tooLong(path, batch.length, MAX_CHARACTERS));
      return yield null;
    }
    if (batch === text) return yield parseJson(reading, path, text, schema);
    const parsed = parseBatch(batch, schema);
    if (parsed?.success !== true) {
      // A syntax error later in the text is reported first, as it would be for a short file.
      const { errorAt, unreadableAt } = scanJson(text, []);
      if (errorAt !== null) reading.errors.push(notJson(path, text, errorAt));
      else if (unreadableAt !== null)
        reading.errors.push(say.unreadableKey(sourceAt(path, text, unreadableAt)));
      else reading.errors.push(wrongShape(path, text, parsed?.error ?? null, count));
      return yield null;
    }
    count += parsed.data.length;
    yield parsed.data;
  }
}

function parseBatch<T>(batch: string, schema: z.ZodType<T>): z.ZodSafeParseResult<T> | null {
  try {
    return findUnreadableKey(batch) === null ? schema.safeParse(JSON.parse(batch)) : null;
  } catch {
    return null;
  }
}

/** @param before the number of list elements before the batch that the error refers to. */
function wrongShape(path: string, text: string, error: z.ZodError | null, before: number): Issue {
  const problem = error?.issues[0];
  const where = (problem?.path ?? []).map((key, depth) =>
    depth === 0 && typeof key === "number" ? key + before : key,
  );
  const place = where.length === 0 ? "the top level" : `\`${where.map(String).join(".")}\``;
  return say.wrongShape(sourceOfPath(path, text, where), place, problem?.message ?? "invalid structure");
}

/** The location of the value at `where` in a JSON text, or of its nearest enclosing value if it is missing. */
export function sourceOfPath(path: string, text: string, where: readonly PropertyKey[]): Source {
  for (let depth = where.length; depth > 0; depth -= 1) {
    const { foundAt } = scanJson(text, where.slice(0, depth));
    if (foundAt !== null) return sourceAt(path, text, foundAt);
  }
  return startOf(path);
}

/** The scan costs as much as parsing, so only a text that may hold such a key is scanned; `\u005f` is how JSON may also write `_`. */
function findUnreadableKey(text: string): number | null {
  if (!/__proto__|\\u005f/i.test(text)) return null;
  const { unreadableAt, errorAt } = scanJson(text, []);
  // The key may lie behind a value that is too deep to scan.
  return unreadableAt ?? errorAt;
}

/** ECMA-48, SGR: `ip` colours its output on a terminal. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape character begins each colour
const COLOUR = /\u001b\[[\d;]{0,20}m/g;

/** Output as its command printed it, undoing changes by a terminal, editor or web page. Line numbers are preserved. */
function asPrinted(saved: string): string {
  const text = withoutMark(saved).replace(COLOUR, "").replaceAll("\u00a0", " ");
  // Windows adds a carriage return to that of `ssh -t`.
  return text.includes("\n") ? text.replace(/\r\r?\n/g, "\n") : text.replaceAll("\r", "\n");
}

/** Longer than any message of a command. */
const LONGEST_LINE = 200;

/** Explains why a text is invalid JSON from this offset: it is truncated, contains a command's message, or is damaged there. */
function notJson(file: string, text: string, offset: number): Issue {
  if (offset >= text.trimEnd().length)
    return say.notJson(sourceAt(file, text, offset), "the end of the file");
  const start = offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1;
  const line = (text.slice(start, start + LONGEST_LINE).split("\n", 1)[0] ?? "").trim();
  if (/^(?:[^[\]{}",]|\[sudo\]).*\s|^`{3}/.test(line))
    return say.words(sourceAt(file, text, start), line, /^\s*[[{]["{\s\]]/m.test(text));
  const found = text.slice(offset, offset + 20).trim();
  const isClosed = /[\]}]$/.test(text.trimEnd());
  return isClosed
    ? say.damaged(sourceAt(file, text, offset), found)
    : say.notJson(sourceAt(file, text, offset), `\`${found}\``);
}
