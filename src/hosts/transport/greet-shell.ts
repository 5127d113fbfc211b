import { TOO_LATE, within } from "#hosts/process/index.js";
import type { CommandWords } from "#model/index.js";
import { renderHello } from "./hello-script.js";
import { newMark } from "./mark.js";
import type { Marked } from "./marked-stream.js";
import { IS_ROOT_SHELL, renderRootShell } from "./root-shell.js";
import { type ChildEnd, ShellChild } from "./shell-child.js";

/** A shell that responded, and what it reported about its host. */
export interface Greeted {
  readonly kind: "greeted";
  readonly child: ShellChild;
  /** The UID that it runs as; 0 is root. */
  readonly user: number;
  /** The paths of these programs; null if missing. */
  readonly timeout: string | null;
  readonly sudo: string | null;
}

/** The outcome of a start when no shell responded. */
export type FailedStart =
  | { readonly kind: "ended"; readonly end: ChildEnd }
  | { readonly kind: "timed-out"; readonly afterMs: number };

/** How a shell is greeted. */
export interface Greeting {
  readonly withinMs: number;
  /** Added to this process's environment. */
  readonly environment?: NodeJS.ProcessEnv;
  /** Aborted when the answer is no longer needed, which kills the shell. */
  readonly over?: AbortSignal;
}

/**
 * Starts a shell and greets it. It becomes root's shell if sudo allows that without a password. Whatever a login prints before the
 * answer is skipped. The caller owns the child. Never rejects.
 */
export async function greetShell(
  words: CommandWords,
  { withinMs, environment = {}, over }: Greeting,
): Promise<Greeted | FailedStart> {
  const child = new ShellChild(words, environment);
  const end = (): void => child.kill();
  over?.addEventListener("abort", end);
  if (over?.aborted === true) end();
  const answer = greetAsRoot(child);
  const ended = child.ended.then((end): FailedStart => ({ kind: "ended", end }));
  const first = await within(withinMs, Promise.race([answer, ended]));
  over?.removeEventListener("abort", end);
  if (first !== null && first !== TOO_LATE && first.kind === "greeted") return first;
  child.kill();
  if (first === TOO_LATE) return { kind: "timed-out", afterMs: withinMs };
  return first ?? { kind: "ended", end: await child.ended };
}

async function greetAsRoot(child: ShellChild): Promise<Greeted | null> {
  const greeted = await greet(child);
  if (greeted === null || greeted.user === 0 || greeted.sudo === null) return greeted;
  const { sudo } = greeted;
  const answer = await ask(child, (mark) => renderRootShell(sudo, mark));
  return answer?.code === IS_ROOT_SHELL ? greet(child) : greeted;
}

async function greet(child: ShellChild): Promise<Greeted | null> {
  const answer = await ask(child, renderHello);
  if (answer === null) return null;
  const [user, timeout, sudo] = answer.text.split("\n");
  return { kind: "greeted", child, user: Number(user), timeout: pathOf(timeout), sudo: pathOf(sudo) };
}

function ask(child: ShellChild, render: (mark: string) => string): Promise<Marked | null> {
  const mark = newMark();
  const answer = child.stdout.read(mark);
  child.write(render(mark));
  return answer;
}

function pathOf(line: string | undefined): string | null {
  return line?.startsWith("/") === true ? line : null;
}
