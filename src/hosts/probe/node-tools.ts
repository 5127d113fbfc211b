import { readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";
import { withDefinitions } from "#model/index.js";

const FUNCTIONS = packagePath("host/read/node-tools.sh");

/** Puts the functions of `host/read/node-tools.sh` in front of a script that calls `add_node_tools`. */
export function withNodeTools(script: string): string {
  return `${withDefinitions(readFileSync(FUNCTIONS, "utf8"))}${script}`;
}
