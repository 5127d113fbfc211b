import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { ActivationScripts } from "#plan/activation/index.js";

/** Beside src/ and dist/ alike. */
const SCRIPTS = fileURLToPath(new URL("../../../../host/activation", import.meta.url));

/** This package's scripts for activations that need more than a line. */
export function readActivationScripts(): ActivationScripts {
  return new Map(readdirSync(SCRIPTS).map((name) => [name, readFileSync(join(SCRIPTS, name), "utf8")]));
}
