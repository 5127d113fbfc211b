import { readdirSync, readFileSync } from "node:fs";
import { startProcess } from "#hosts/process/index.js";
import { tryParseJson, tryRead } from "#model/index.js";

/** A controller in a process of its own, so that it can be killed. */
export interface Controller {
  /** Resolves with its exit code, or null if it was killed. */
  readonly ended: Promise<number | null>;
  /** Kills it like `kill -9`, leaving its sessions for the hosts to deal with. Idempotent. */
  readonly kill: () => void;
  /** Ends the sessions that it has open to a host, as a reset connection does. */
  readonly resetSessions: () => void;
  /** Its standard error output. */
  readonly said: () => string;
}

/**
 * Starts a controller.
 *
 * @param words The command line, with `--events -`: each event is one line of JSON on its standard output.
 * @param signal Kills it when aborted. A terminal interrupt does not reach it.
 * @param onEvent Called for each line, before the next one is read.
 */
export function startController(
  words: readonly [string, ...string[]],
  signal: AbortSignal,
  onEvent: (event: unknown) => void,
): Controller {
  // A rehearsed fault must not alert the people who watch the real fleet.
  const environment = { POINTSMAN_WEBHOOK: undefined };
  const { child, ended } = startProcess(words, { isDetached: true, environment });
  const kill = (): void => {
    child.kill("SIGKILL");
  };
  signal.addEventListener("abort", kill, { once: true });
  if (signal.aborted) kill();
  let said = "";
  let rest = "";
  child.stderr?.on("data", (piece: Buffer) => {
    said = `${said}${piece.toString("utf8")}`.slice(-MAX_SAID);
  });
  child.stdout?.on("data", (piece: Buffer) => {
    const lines = `${rest}${piece.toString("utf8")}`.split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) onEvent(tryParseJson(line) ?? null);
  });
  return {
    ended: ended.then(({ code }) => code).finally(() => signal.removeEventListener("abort", kill)),
    kill,
    resetSessions: () => {
      if (child.pid !== undefined) killChildren(child.pid);
    },
    said: () => said,
  };
}

const MAX_SAID = 100_000;

/** Finds the children by each process's parent PID in /proc (proc(5), field 4 of stat). */
function killChildren(parent: number): void {
  const children = readdirSync("/proc").filter((name) => /^\d+$/.test(name) && parentOf(name) === parent);
  for (const pid of children) endProcess(Number(pid));
}

function parentOf(pid: string): number | null {
  const stat = tryRead(() => readFileSync(`/proc/${pid}/stat`, "utf8"));
  return stat === null ? null : Number(stat.slice(stat.lastIndexOf(")") + 2).split(" ")[1]);
}

/** It may have ended by itself meanwhile. */
function endProcess(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // Gone already.
  }
}
