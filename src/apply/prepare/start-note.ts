import { z } from "zod";
import { hostId, tryParseJson } from "#model/index.js";
import { aboutSchema } from "./copies/lines.js";
import type { HealthBaseline } from "./health/baseline.js";
import { type RunFolder, readRunFile } from "./store/run-folder.js";

/** `start.json`. */
export const startSchema = z.strictObject({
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
  accepted: z.array(z.string()).exactOptional(),
  skippedChecks: z.array(z.string()).exactOptional(),
  /** Missing in a run of a release whose hosts kept no copy of it. */
  about: aboutSchema.exactOptional(),
});

const names = z.array(z.string());
/** `health.json`. */
export const healthSchema = z.strictObject({
  members: names,
  others: names.exactOptional(),
  clocks: z.record(z.string(), z.number()),
  units: z.record(z.string(), names),
  kubernetes: z.record(
    z.string(),
    z.strictObject({
      known: names.exactOptional(),
      nodes: names,
      pods: names,
      well: z.record(z.string(), z.number()).exactOptional(),
      addresses: z.record(z.string(), names).exactOptional(),
    }),
  ),
});

/** How a run was started, for the controller that continues it. */
export type StartNote = z.infer<typeof startSchema>;

/** Its name in the run's directory. */
export const START_NOTE = "start.json";

/** The text of a note. */
export function renderStartNote(note: StartNote): string {
  return `${JSON.stringify(note, null, 1)}\n`;
}

/** The note of a run, or null if it is missing or damaged: then how to reach the hosts must be given again. */
export function readStartNote(folder: Pick<RunFolder, "path">): StartNote | null {
  return parseStored(startSchema, readRunFile(folder, START_NOTE));
}

/** The file name of the clusters' health baseline. */
export const HEALTH_NOTE = "health.json";

/** Read as it was written; null if it is missing or damaged, and the clusters' earlier health is then unknown. */
export function readHealthNote(folder: RunFolder): HealthBaseline | null {
  const note = parseStored(healthSchema, readRunFile(folder, HEALTH_NOTE));
  return note && { ...note, members: note.members.map(hostId), others: (note.others ?? []).map(hostId) };
}

function parseStored<T>(schema: z.ZodType<T>, text: string | null): T | null {
  return text === null ? null : (schema.safeParse(tryParseJson(text)).data ?? null);
}
