import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { sha256Of } from "#model/index.js";
import type { ActivationScripts } from "#plan/activation/index.js";

/** Beside src/ and dist/ alike. */
const PARTS = fileURLToPath(new URL("../../../host", import.meta.url));

/** This package's host program, with its parts joined into one text. */
export function readHostProgram(): { readonly text: string; readonly sha256: string } {
  const names = readdirSync(PARTS).filter((name) => name.endsWith(".sh"));
  const text = names
    .sort()
    .map((name) => readFileSync(join(PARTS, name), "utf8"))
    .join("");
  return { text, sha256: sha256Of(text) };
}

/** This package's scripts for activations that need more than a line. */
export function readActivationScripts(): ActivationScripts {
  const directory = join(PARTS, "activation");
  return new Map(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), "utf8")]));
}
