import { gunzipSync, gzipSync } from "node:zlib";
import { z } from "zod";
import {
  entrySchema,
  hashOf,
  type JournalEntry,
  OUTCOME_WORDS,
  type RunOutcome,
} from "#apply/engine/index.js";
import { hostId, tryParseJson } from "#model/index.js";

const sha256 = z.string().regex(/^[0-9a-f]{64}$/);
const runId = z.string().regex(/^[A-Za-z0-9-]+$/);
const names = z.array(z.string());
const entry: z.ZodType<JournalEntry> = entrySchema.refine((each) => hashOf(each) === each.hash);
const outcomes = Object.keys(OUTCOME_WORDS) as RunOutcome["kind"][];

/** What the fleet's history says of a run besides its journal; see `RunListing`. */
export const aboutSchema = z.strictObject({
  change: z.string(),
  summary: z.string(),
  commit: z.string().nullable(),
});

/** A place in a journal. `turn` counts the controllers that have worked on the run up to there. */
const place = { seq: z.int().positive(), turn: z.int().nonnegative() };

/** The kinds of line in a host's copy of a run. */
export const lineSchemas = {
  /** What never changes. Only a few hosts keep it. */
  base: z.object({
    begin: entry,
    plan: z.string(),
    health: z.string().nullable(),
    about: aboutSchema,
    accepted: names,
    skippedChecks: names,
  }),
  /** A stretch of the journal after its first entry. */
  entries: z.array(entry),
  /** What `base` withholds of the host's own files, in the order of its steps. */
  own: z.array(
    z.object({
      before: z.string().exactOptional(),
      text: z.string().exactOptional(),
      written: z.string().exactOptional(),
      /** The text whose digest is `text`; missing once the run has nothing left to write. */
      content: z.string().exactOptional(),
    }),
  ),
  /** The run's line in the fleet's history. */
  brief: z.object({
    ...aboutSchema.shape,
    ...place,
    runId,
    fleet: z.string(),
    started: z.string(),
    by: z.string(),
    hosts: z.array(z.string().min(1).transform(hostId)),
    /** The last one so far. */
    controller: z.string(),
    state: z.enum([...outcomes, "not-finished"]),
  }),
  /** The run's digest, and the last entry that the host was sent. */
  head: z.object({ ...place, host: z.string(), digest: sha256, hash: sha256 }),
};

type LineKind = keyof typeof lineSchemas;

/** The content of a line of one kind. */
export type CopyLine<Kind extends LineKind> = Readonly<z.infer<(typeof lineSchemas)[Kind]>>;

/** A host may send anything, so what a line unpacks to has a limit. */
const LONGEST_LINE = 256 * 1024 * 1024;

/** Writes a line as its kind, a space, and JSON with gzip and Base64. The checksum of gzip shows damage. */
export function renderLine<Kind extends LineKind>(kind: Kind, value: CopyLine<Kind>): string {
  return `${kind} ${gzipSync(JSON.stringify(value)).toString("base64")}\n`;
}

/** The intact lines of one kind, oldest first. A request that was cut off leaves a torn line, so damaged ones are passed over. */
export function parseLines<Kind extends LineKind>(kind: Kind, text: string): readonly CopyLine<Kind>[] {
  const schema: z.ZodType = lineSchemas[kind];
  return text.split("\n").flatMap((line) => {
    if (!line.startsWith(`${kind} `)) return [];
    const parsed = unpack(line.slice(kind.length + 1), schema);
    return parsed === undefined ? [] : [parsed as CopyLine<Kind>];
  });
}

function unpack(packed: string, schema: z.ZodType): unknown {
  try {
    const json = gunzipSync(Buffer.from(packed, "base64"), { maxOutputLength: LONGEST_LINE });
    return schema.safeParse(tryParseJson(json.toString("utf8"))).data;
  } catch {
    return undefined;
  }
}
