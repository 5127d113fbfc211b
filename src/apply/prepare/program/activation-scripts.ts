import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packagePath } from "#disk/index.js";
import { withDefinitions } from "#model/index.js";
import type { ActivationScripts } from "#plan/activation/index.js";

const SCRIPTS = packagePath("host/activation");

/** This package's scripts for activations that need more than a line. */
export function readActivationScripts(): ActivationScripts {
  return new Map(
    readdirSync(SCRIPTS).map((name) => [name, withDefinitions(readFileSync(join(SCRIPTS, name), "utf8"))]),
  );
}
