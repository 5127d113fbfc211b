import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packagePath } from "#disk/index.js";
import { sha256Of, withDefinitions } from "#model/index.js";

const PARTS = packagePath("host");

/** This package's host program, with its parts joined into one text. */
export function readHostProgram(): { readonly text: string; readonly sha256: string } {
  const names = readdirSync(PARTS).filter((name) => name.endsWith(".sh"));
  const parts = names.sort().map((name) => readFileSync(join(PARTS, name), "utf8"));
  const text = withDefinitions(parts.join(""));
  return { text, sha256: sha256Of(text) };
}
