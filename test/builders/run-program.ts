import { spawn } from "node:child_process";
import type { Run } from "../cli/command-line.js";

/** Runs a local program to completion; rejects only if it cannot be started. */
export function runProgram(
  [program, ...args]: readonly [string, ...string[]],
  place: { readonly cwd: string; readonly env: NodeJS.ProcessEnv },
  input: string | Buffer = "",
): Promise<Run> {
  const started = performance.now();
  const child = spawn(program, args, { ...place, stdio: "pipe" });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  child.stdin.on("error", () => undefined).end(input);
  return new Promise((resolve, reject) => {
    child.on("error", reject);
    child.on("close", (code) => resolve({ code, stdout, stderr, milliseconds: performance.now() - started }));
  });
}
