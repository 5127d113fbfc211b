import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import type { CommandWords } from "#model/index.js";

/** What became of it; `complaint` is the end of what it wrote to standard error. */
export type ToolEnd =
  | { readonly kind: "done"; readonly output: string }
  | { readonly kind: "failed"; readonly complaint: string }
  | { readonly kind: "not-installed" };

/** Where a program runs and what is added to this process's environment. */
export interface ToolPlace {
  readonly folder: string;
  readonly environment?: Readonly<Record<string, string>>;
}

/** Lines of a complaint that are shown: nix says at the end what was wrong. */
const LINES = 12;

/**
 * Runs a program without a shell to its end, however long that takes: a system may build for an hour. It belongs to the terminal's process
 * group, so Ctrl-C ends it. Never rejects.
 */
export async function runTool(
  words: CommandWords,
  { folder, environment = {} }: ToolPlace,
): Promise<ToolEnd> {
  const [program, ...rest] = words;
  const child = spawn(program, rest, {
    cwd: folder,
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, ...environment },
  });
  const ended = new Promise<number | string>((resolve) => {
    child.once("error", (error) => resolve("code" in error ? String(error.code) : error.message));
    child.once("close", (code, signal) => resolve(code ?? `ended by ${signal}`));
  });
  const [output, said, code] = await Promise.all([text(child.stdout), text(child.stderr), ended]);
  if (code === 0) return { kind: "done", output };
  if (code === "ENOENT") return { kind: "not-installed" };
  const how = typeof code === "number" ? `exit code ${code}` : code;
  return { kind: "failed", complaint: lastLines(said) || how };
}

/** The end of what a program said, without colours and empty lines. */
export function lastLines(said: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with one.
  const plain = said.replaceAll(/\x1b\[[0-9;]*[A-Za-z]/g, "");
  const lines = plain.split(/[\r\n]+/).filter((line) => line.trim() !== "");
  return lines.slice(-LINES).join("\n");
}
