import type { z } from "zod";
import { err, ok, type Result, tryParseJson } from "#model/index.js";
import { say } from "./messages.js";

/** What stands for a text that is no JSON object. */
export const NO_JSON = "no whole JSON object";

/** Reads one JSON object; else says what was found. */
export function parseJson<T>(text: string, schema: z.ZodType<T>): Result<T, string> {
  if (!text.trimStart().startsWith("{")) return err(NO_JSON);
  const json = tryParseJson(text);
  if (json === undefined) return err(NO_JSON);
  const parsed = schema.safeParse(json);
  return parsed.success ? ok(parsed.data) : err(say.misfit(parsed.error));
}
