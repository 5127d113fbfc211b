import { z } from "zod";
import { err, type Failure, type Result } from "#model/index.js";
import { say } from "./messages.js";
import { parseJson } from "./parse-json.js";

const outcome = z.enum(["delivered", "lost"]);

const cause = z.object({
  class: z.string(),
  hosts: z.array(z.string()),
  addresses: z.array(z.string()).default([]),
  cluster: z.string().optional(),
  sure: z.enum(["certain", "likely", "possible"]),
  summary: z.string(),
  evidence: z.array(z.object({ file: z.string(), line: z.number(), host: z.string(), text: z.string() })),
  rival: z.object({ summary: z.string(), against: z.string().nullable() }),
  decide: z.object({ command: z.string(), hosts: z.array(z.string()).default([]), shows: z.string() }),
  explains: z.object({ symptoms: z.number(), of: z.number() }).optional(),
  wayOut: z
    .object({
      summary: z.string(),
      change: z.string().nullable(),
      commands: z.array(z.object({ host: z.string(), command: z.string() })),
    })
    .nullish(),
});

const symptoms = z
  .array(
    z.object({
      from: z.string(),
      to: z.string(),
      address: z.string(),
      probe: z.string(),
      expected: outcome,
      observed: outcome,
    }),
  )
  .default([]);

/** Unknown keys are ignored, since later versions may add some. */
const diagnosis = z
  .object({
    schemaVersion: z.literal(1),
    causes: z.array(cause),
    missing: z.array(z.string()),
    read: z.object({ lines: z.number().optional() }).optional(),
    at: z.iso.datetime({ offset: true }).optional(),
    symptoms,
    ipv6Symptoms: symptoms,
  })
  .transform(({ ipv6Symptoms, ...rest }) => ({ ...rest, symptoms: [...rest.symptoms, ...ipv6Symptoms] }));

/** The output of `diagnose --json`, for a paste or a fleet. */
export type StoredDiagnosis = z.infer<typeof diagnosis>;
/** One of its causes. */
export type StoredCause = z.infer<typeof cause>;

/** Reads what `diagnose --json` printed. */
export function parseDiagnosis(text: string, path: string): Result<StoredDiagnosis, Failure> {
  const parsed = parseJson(text, diagnosis);
  return parsed.ok ? parsed : err(say.noDiagnosis(path, parsed.error.found));
}
