import { TOO_LATE, within } from "#hosts/process/index.js";
import type { HostAnswer, HostCommand, HostId, HostSession } from "#model/index.js";
import { renderCommand } from "./command-script.js";
import { END_COMMAND, FAREWELL } from "./hello-script.js";
import { newMark } from "./mark.js";
import type { Marked } from "./marked-stream.js";
import { say } from "./messages.js";
import type { ShellChild } from "./shell-child.js";

/** A killed group is gone within milliseconds; through `sudo` the host's own time-out may come up to one second later. */
const KILL_GRACE_MS = 2500;
/** How long a shell may take to exit before its child process is killed. */
const FAREWELL_MS = 2000;

type Both = readonly [stdout: Marked | null, stderr: Marked | null];

/** One persistent shell on one host; it owns its child. Commands run one after the other in the order in which they were asked for. */
export class ShellSession implements HostSession {
  readonly host: HostId;
  /** Resolves when its shell is gone. */
  readonly ended: Promise<void>;
  readonly #child: ShellChild;
  #last: Promise<unknown> = Promise.resolve();
  #gone: string | null = null;
  #tellGone: (why: string) => void = () => {};

  /** `child` is a shell that has read `HELLO`. */
  constructor(host: HostId, child: ShellChild) {
    this.host = host;
    this.#child = child;
    this.ended = child.ended.then((end) => this.#leave(say.shellEnded(end)));
    child.holdProcess(false);
  }

  /** False once it was lost or closed: then it answers nothing but `unreachable`. */
  get isOpen(): boolean {
    return this.#gone === null;
  }

  /** Never rejects. */
  run(command: HostCommand): Promise<HostAnswer> {
    const answer = this.#last.then(() => this.#send(command));
    this.#last = answer;
    return answer;
  }

  async close(): Promise<void> {
    this.#child.holdProcess(true);
    if (this.isOpen) {
      this.#leave(say.closed());
      this.#child.finish(FAREWELL);
    }
    const impatience = setTimeout(() => this.#child.kill(), FAREWELL_MS);
    await this.ended;
    clearTimeout(impatience);
  }

  /** Closes it once the commands that were asked for so far have their answers. */
  async closeWhenIdle(): Promise<void> {
    await this.#last;
    await this.close();
  }

  async #send(command: HostCommand): Promise<HostAnswer> {
    if (this.#gone !== null) return { kind: "unreachable", why: this.#gone };
    if (command.words.some((word) => word.includes("\0")))
      return { kind: "unreachable", why: say.nulInWord() };
    this.#child.holdProcess(true);
    const answer = await this.#exchange(command);
    if (this.isOpen) this.#child.holdProcess(false);
    return answer;
  }

  async #exchange(command: HostCommand): Promise<HostAnswer> {
    const { words, timeoutMs, input } = command;
    const limitSeconds = Math.ceil(timeoutMs / 1000);
    const mark = newMark();
    const gone = new Promise<string>((resolve) => {
      this.#tellGone = resolve;
    });
    const both = Promise.all([this.#child.stdout.read(mark), this.#child.stderr.read(mark)]);
    this.#child.write(renderCommand({ words, input: input ?? null, mark, limitSeconds }));
    const answer = Promise.race([both, gone]);
    const first = await within(timeoutMs, answer);
    if (first === TOO_LATE) return this.#endLate(answer, timeoutMs);
    return this.#evaluator(first);
  }

  #evaluator(first: Both | string): HostAnswer {
    if (typeof first === "string") return { kind: "lost", why: first };
    const [stdout, stderr] = first;
    if (stdout !== null && stderr !== null)
      return { kind: "ended", code: stdout.code, stdout: stdout.text, stderr: stderr.text };
    this.#abandon(say.tooMuchOutput());
    return { kind: "lost", why: say.tooMuchOutput() };
  }

  /** The answer is the same whether or not the kill request reached the host, but the shell is reused only if it becomes idle again. */
  async #endLate(answer: Promise<Both | string>, timeoutMs: number): Promise<HostAnswer> {
    this.#child.write(END_COMMAND);
    const ended = await within(KILL_GRACE_MS, answer);
    if (ended === TOO_LATE) this.#abandon(say.notEnded(timeoutMs));
    else if (typeof ended !== "string") this.#evaluator(ended);
    return { kind: "timed-out", afterMs: timeoutMs };
  }

  #abandon(why: string): void {
    this.#leave(why);
    this.#child.kill();
  }

  #leave(why: string): void {
    this.#gone ??= why;
    this.#tellGone(this.#gone);
  }
}
