import { z } from "zod";
import { hostId, tryParseJson } from "#model/index.js";
import type { HealthBaseline } from "./health/baseline.js";
import { type RunFolder, readRunFile } from "./store/run-folder.js";

const startSchema = z.strictObject({
  schemaVersion: z.literal(1),
  fleetPath: z.string().nullable(),
  reach: z
    .discriminatedUnion("kind", [
      z.strictObject({ kind: z.literal("ssh"), configFile: z.string().nullable() }),
      z.strictObject({ kind: z.literal("lab"), name: z.string() }),
    ])
    .nullable(),
  /** What `ssh` was given, by host. */
  destinations: z.record(z.string(), z.string()),
  thisMachine: z.string().nullable(),
});

const names = z.array(z.string());
const healthSchema = z.strictObject({
  members: names,
  others: names.exactOptional(),
  clocks: z.record(z.string(), z.number()),
  units: z.record(z.string(), names),
  kubernetes: z.record(
    z.string(),
    z.strictObject({ known: names.exactOptional(), nodes: names, pods: names }),
  ),
});

/** How a run was started, for whoever continues it. */
export type StartNote = z.infer<typeof startSchema>;

/** Its name in the folder of the run. */
export const START_NOTE = "start.json";

/** The text of a note. */
export function renderStartNote(note: StartNote): string {
  return `${JSON.stringify(note, null, 1)}\n`;
}

/** The note of a run, or null where it is gone or damaged: then its reach has to be given anew. */
export function readStartNote(folder: RunFolder): StartNote | null {
  return parseStored(startSchema, readRunFile(folder, START_NOTE));
}

/** The name of what was noted of the clusters before anything changed. */
export const HEALTH_NOTE = "health.json";

/** Read as it was written; null where it is gone or damaged: then nothing is known of how the clusters were. */
export function readHealthNote(folder: RunFolder): HealthBaseline | null {
  const note = parseStored(healthSchema, readRunFile(folder, HEALTH_NOTE));
  return note && { ...note, members: note.members.map(hostId), others: (note.others ?? []).map(hostId) };
}

function parseStored<T>(schema: z.ZodType<T>, text: string | null): T | null {
  return text === null ? null : (schema.safeParse(tryParseJson(text)).data ?? null);
}
