import { type ChildProcess, type StdioOptions, spawn } from "node:child_process";
import { constants } from "node:os";
import type { CommandWords } from "#model/index.js";

/** How a program is started. */
export interface ProcessOptions {
  readonly folder?: string;
  /** Added to the environment of this process. */
  readonly environment?: NodeJS.ProcessEnv;
  /** Missing: no input, and a pipe for each output. */
  readonly stdio?: StdioOptions;
  /** It leads a session of its own: Ctrl-C does not reach it, and a kill ends its whole process group. */
  readonly isDetached?: boolean;
  /** After this long it is killed. */
  readonly timeoutMs?: number;
  /** What it leaves behind may hold its pipes open for ever: they are closed this long after its end or time limit. */
  readonly drainMs?: number;
}

/** How a program came to its end. */
export interface ProcessEnd {
  /** null where a signal ended it, or it did not start. */
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Why it did not start; the code `ENOENT` says that it is not installed. */
  readonly error: NodeJS.ErrnoException | null;
  /** Its time was over. */
  readonly isLate: boolean;
}

/** A program that was started. */
export interface StartedProcess {
  readonly child: ChildProcess;
  /** Resolves when it has ended and its output was read. Never rejects. */
  readonly ended: Promise<ProcessEnd>;
}

/** Starts a program without a shell. The caller reads its pipes. */
export function startProcess(
  [program, ...words]: CommandWords,
  options: ProcessOptions = {},
): StartedProcess {
  const child = spawn(program, words, {
    cwd: options.folder,
    env: { ...process.env, ...options.environment },
    stdio: options.stdio ?? ["ignore", "pipe", "pipe"],
    detached: options.isDetached,
  });
  // Who does not read its input to the end closes it early; what it did is told by its end.
  child.stdin?.on("error", () => {});
  return { child, ended: new Promise((resolve) => watchEnd(child, options, resolve)) };
}

function watchEnd(child: ChildProcess, options: ProcessOptions, tell: (end: ProcessEnd) => void): void {
  const { isDetached, timeoutMs, drainMs } = options;
  let isLate = false;
  let timer: NodeJS.Timeout | undefined;
  const end = (error: Error | null): void => {
    clearTimeout(timer);
    if (drainMs !== undefined) for (const stream of child.stdio) stream?.destroy();
    tell({ code: error === null ? child.exitCode : null, signal: child.signalCode, error, isLate });
  };
  const drain = (): void => {
    if (drainMs === undefined || isLate) return;
    clearTimeout(timer);
    timer = setTimeout(() => end(null), drainMs);
  };
  const endLate = (): void => {
    drain();
    isLate = true;
    if (isDetached) killGroup(child);
    else child.kill("SIGKILL");
  };
  if (timeoutMs !== undefined) timer = setTimeout(endLate, timeoutMs);
  child.once("exit", drain);
  child.once("close", () => end(null));
  child.on("error", (error) => {
    // A signal that could not be sent is no end.
    if (child.pid === undefined) end(error);
  });
}

/** Kills a detached program with all that it has started. */
export function killGroup(child: ChildProcess): void {
  try {
    if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
  } catch {
    child.kill("SIGKILL");
  }
}

/** The exit code as sh(1) has it: 127 for a program that did not start, 128 and the number of a signal that ended it. */
export function shellCodeOf({ code, signal }: ProcessEnd): number {
  return code ?? (signal === null ? 127 : 128 + constants.signals[signal]);
}
