import { killGroup, type StartedProcess, shellCodeOf, startProcess } from "#hosts/process/index.js";
import type { CommandWords } from "#model/index.js";
import { MarkedStream } from "./marked-stream.js";

/** How a child came to its end. */
export interface ChildEnd {
  /** Its exit code, 128 and the signal's number; null where it could not be started. */
  readonly code: number | null;
  /** The last of what it wrote to standard error, or why it could not be started. */
  readonly stderr: string;
  /** The first of what it wrote to standard output: what a login says that gives no shell. */
  readonly stdout: string;
}

const KEPT_STDERR_BYTES = 8192;
const KEPT_STDOUT_BYTES = 1024;
/** Its last words may still be in the pipes when a child has ended; a process that it left may hold them open for ever. */
const DRAIN_MS = 250;

/** A child process with its three streams: a shell on this machine, or the way to one on a host. */
export class ShellChild {
  readonly stdout = new MarkedStream();
  readonly stderr = new MarkedStream();
  /** Resolves once, when the child has ended and what it wrote has been read. */
  readonly ended: Promise<ChildEnd>;
  readonly #child: StartedProcess["child"];
  #lastStderr = Buffer.alloc(0);
  #firstStdout = Buffer.alloc(0);

  /** Starts the child as the leader of a session of its own: Ctrl-C at the terminal is for the controller alone. */
  constructor(words: CommandWords, environment: NodeJS.ProcessEnv) {
    const { child, ended } = startProcess(words, {
      stdio: "pipe",
      isDetached: true,
      environment,
      drainMs: DRAIN_MS,
    });
    this.#child = child;
    this.#child.stdout?.on("data", (chunk: Buffer) => this.#takeStdout(chunk));
    this.#child.stderr?.on("data", (chunk: Buffer) => this.#takeStderr(chunk));
    this.ended = ended.then((end) => ({
      code: end.error === null ? shellCodeOf(end) : null,
      stderr: end.error?.message ?? this.#lastStderr.toString("utf8"),
      stdout: this.#firstStdout.toString("utf8"),
    }));
  }

  /** Writes to its standard input. */
  write(text: string): void {
    this.#child.stdin?.write(text);
  }

  /** Writes for the last time, and closes its standard input. */
  finish(text: string): void {
    this.#child.stdin?.end(text);
  }

  /** Kills its process group; does nothing when it has ended, for then the number may be another's. */
  kill(): void {
    if (this.#child.exitCode === null && this.#child.signalCode === null) killGroup(this.#child);
  }

  /** Whether the controller's process must wait for it. An idle session alone does not keep a process from ending. */
  holdProcess(isHeld: boolean): void {
    for (const part of [this.#child, this.#child.stdin, this.#child.stdout, this.#child.stderr]) {
      if (part !== null) refer(part, isHeld ? "ref" : "unref");
    }
  }

  #takeStdout(chunk: Buffer): void {
    const free = KEPT_STDOUT_BYTES - this.#firstStdout.length;
    if (free > 0) this.#firstStdout = Buffer.concat([this.#firstStdout, chunk.subarray(0, free)]);
    this.stdout.push(chunk);
  }

  #takeStderr(chunk: Buffer): void {
    this.#lastStderr = Buffer.from(Buffer.concat([this.#lastStderr, chunk]).subarray(-KEPT_STDERR_BYTES));
    this.stderr.push(chunk);
  }
}

/** Pipes of a child are sockets and can be told so; the types of streams do not say it. */
function refer(part: object, action: "ref" | "unref"): void {
  const method: unknown = Reflect.get(part, action);
  if (typeof method === "function") method.call(part);
}
