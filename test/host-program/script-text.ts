import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { readHostProgram } from "#apply/prepare/index.js";
import { ROOT } from "../repository/root.js";

const PROGRAM = readHostProgram();

/** The program without its readings, which use nothing of it. A root login runs them as commands. */
export const WITHOUT_READINGS = PROGRAM.text.replace(/^#file requests\/read-[\s\S]*/m, "");

/** The paths in host/ of all scripts. */
export const SCRIPTS: readonly string[] = WITHOUT_READINGS.match(/(?<=^#file )\w+\/.*/gm) ?? [];

/** The text that a host runs, if it was given only this script. */
export function scriptText(path: string): string {
  const functions = readFileSync(join(ROOT, "host/2-scripts.sh"), "utf8");
  const input = PROGRAM.withScripts([path]).text;
  return execFileSync("sh", ["-c", `${functions}script_text ${path}`, "-"], { input, encoding: "utf8" });
}
