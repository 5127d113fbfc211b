import { runProcessSync } from "#hosts/process/index.js";
import { InputError } from "#model/index.js";
import { say } from "./messages.js";

/** A repository that does not answer within this time is assumed to hang. */
const TIMEOUT_MS = 60_000;
const MAX_OUTPUT = 512 * 1024 * 1024;

/** What git said. */
export interface GitAnswer {
  readonly isDone: boolean;
  readonly output: Buffer;
  /** The first line of its error output, for the operator. */
  readonly complaint: string;
}

/**
 * Runs git in a directory without a shell; it never prompts for a password, fetches nothing and takes no lock. Throws an `InputError`
 * if git is not installed or does not finish.
 */
export function askGit(
  folder: string,
  args: readonly string[],
  input = "",
  environment: NodeJS.ProcessEnv = {},
): GitAnswer {
  const done = runProcessSync(["git", "-C", folder, ...args], {
    input,
    timeoutMs: TIMEOUT_MS,
    maxBuffer: MAX_OUTPUT,
    environment: {
      LC_ALL: "C",
      GIT_OPTIONAL_LOCKS: "0",
      GIT_TERMINAL_PROMPT: "0",
      GIT_NO_LAZY_FETCH: "1",
      ...environment,
    },
  });
  if (done.error !== undefined) {
    if (done.error.code === "ENOENT") throw new InputError(say.noGit(), done.error);
    throw new InputError(say.gitFailed(folder, done.error.message), done.error);
  }
  const complaint = done.stderr.toString("utf8").trim().split("\n")[0] ?? "";
  return { isDone: done.status === 0, output: done.stdout, complaint };
}
