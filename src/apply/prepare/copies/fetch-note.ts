import { z } from "zod";
import { tryParseJson } from "#model/index.js";
import { type RunFolder, readRunFile } from "../store/run-folder.js";

/** Its name in the run's directory. */
export const FETCH_NOTE = "fetched.json";

/** Its content. */
export const fetchSchema = z.strictObject({
  /** The run began on this machine, and another has continued it. */
  isOwn: z.boolean(),
  /** The length of the journal when it last got entries from the hosts. */
  entries: z.int(),
  /** The hosts whose copies agreed with it, and those that answered with another copy or none. */
  agreeing: z.array(z.string()),
  differing: z.array(z.string()),
  settledTurn: z.int(),
});

/** Marks a run whose journal came from the hosts, wholly or in part. */
export type FetchNote = z.infer<typeof fetchSchema>;

/** null if the whole journal was written here. A damaged note trusts nothing. */
export function readFetchNote(folder: RunFolder): FetchNote | null {
  const text = readRunFile(folder, FETCH_NOTE);
  if (text === null) return null;
  const nothing = {
    isOwn: false,
    entries: Number.MAX_SAFE_INTEGER,
    agreeing: [],
    differing: [],
    settledTurn: 0,
  };
  return fetchSchema.safeParse(tryParseJson(text)).data ?? nothing;
}

/** Whether a run began on another machine. */
export function isCopy(folder: RunFolder): boolean {
  return readFetchNote(folder)?.isOwn === false;
}

/** Whether the last entry of a journal of that length was written on another machine. */
export function isElsewhere(folder: RunFolder, entries: number): boolean {
  return entries <= (readFetchNote(folder)?.entries ?? 0);
}
