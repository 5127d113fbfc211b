import type { z } from "zod";
import { startOf } from "#formats/reading/index.js";
import type { Issue, Source } from "#model/index.js";
import type { Counter } from "./limits.js";
import { say } from "./messages.js";
import { type FolderReading, parseJsonList, readText } from "./reading.js";

/** One kind of output from a host: its JSON file, or its plain file if `ip -j` was unavailable. */
export interface Output<Raw> {
  readonly kind: string;
  readonly schema: z.ZodType<Raw[], unknown>;
  /** Yields the elements in batches; the last is null if an error was recorded. */
  readonly parsePlain:
    | ((reading: FolderReading, file: string, text: string) => Iterable<readonly Raw[] | null>)
    | null;
}

/** How each batch of elements is converted, and how their limit is checked. */
interface Intake<Raw, T> {
  readonly convert: (reading: FolderReading, batch: readonly Raw[], source: Source) => readonly T[];
  readonly count: Counter<T>;
}

/** A file's elements and its path; null if it is missing (`isMissing`) or unreadable (an error was recorded). */
export interface Elements<T> {
  readonly file: string;
  readonly elements: readonly T[] | null;
  readonly isMissing: boolean;
}

/** Reads one output file in a host's directory batch by batch, stopping at its limit. */
export function readList<Raw, T>(
  reading: FolderReading,
  folder: string,
  output: Output<Raw>,
  intake: Intake<Raw, T>,
): Elements<T> {
  const { file, batches } = openList(reading, folder, output);
  if (batches === null || batches === "missing") return { file, elements: null, isMissing: batches !== null };
  const own: Issue[] = [];
  const elements: T[] = [];
  for (const batch of batches) {
    if (batch === null) return { file, elements: null, isMissing: false };
    const converted = intake.convert({ ...reading, errors: own }, batch, startOf(file));
    const tooMany = intake.count(converted, file);
    if (tooMany !== null) {
      reading.errors.push(tooMany);
      return { file, elements: null, isMissing: false };
    }
    for (const element of converted) elements.push(element);
  }
  // Errors in individual values are reported only if the file is intact.
  for (const issue of own) reading.errors.push(issue);
  return { file, elements, isMissing: false };
}

function openList<Raw>(
  reading: FolderReading,
  folder: string,
  { kind, schema, parsePlain }: Output<Raw>,
): { readonly file: string; readonly batches: Iterable<readonly Raw[] | null> | "missing" | null } {
  const file = `${folder}/${kind}.json`;
  const text = readText(reading, file, { isInBatches: true });
  if (text === null) return { file, batches: null };
  if (text !== "missing") return { file, batches: parseJsonList(reading, file, text, schema) };
  const plainFile = `${folder}/${kind}.txt`;
  const plain =
    parsePlain === null ? "missing" : readText(reading, plainFile, { isInBatches: kind === "route" });
  if (plain === null || plain === "missing") return { file, batches: plain };
  // Every host has kernel routes and rules, so empty output means that the command failed.
  if (plain.trim() === "" && (kind === "route" || kind.startsWith("rule"))) {
    reading.unmodelled.push(say.nothing(plainFile));
    return { file: plainFile, batches: null };
  }
  return { file: plainFile, batches: parsePlain?.(reading, plainFile, plain) ?? null };
}
