import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { FileInPlace } from "#edit/change-file/index.js";
import { tryParseJson, tryRead } from "#model/index.js";

/** The file of a snapshot that says which `files` of a change file the hosts have already. */
export const COPIED_FILE = "copied.json";

/** Its content. */
export const copiedSchema = z.object({
  files: z.array(
    z.object({
      host: z.string(),
      at: z.string(),
      digest: z.string().nullable(),
      mode: z.string().exactOptional(),
      owners: z.array(z.string()).exactOptional(),
    }),
  ),
});

/** Reads it. If it is missing or damaged, no file counts as copied, and so each is written again. */
export function readCopiedFiles(directory: string): readonly FileInPlace[] {
  const text = tryRead(() => readFileSync(join(directory, COPIED_FILE), "utf8"));
  return copiedSchema.safeParse(tryParseJson(text ?? "")).data?.files ?? [];
}
