import { PassThrough, Writable } from "node:stream";
import { runCommandLine } from "#commands/cli/index.js";

/** What one command line did. */
export interface Answer {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs a command line in this process, in a folder, without a terminal and without the caller's own settings: the same as `pointsman` of
 * command-line.ts, without the half second in which a process starts. What only a process can show (signals, pipes) needs that one.
 */
export async function runHere(
  cwd: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
  program = runCommandLine,
): Promise<Answer> {
  const back = { cwd: process.cwd(), env: process.env };
  const stdout = gatherText();
  const stderr = gatherText();
  process.chdir(cwd);
  process.env = { PATH: back.env["PATH"], HOME: cwd, ...env };
  try {
    const code = await program(args, {
      stdin: asTerminalStream(new PassThrough().end()),
      stdout: asTerminalStream(stdout.stream),
      stderr: asTerminalStream(stderr.stream),
    });
    return { code, stdout: stdout.text(), stderr: stderr.text() };
  } finally {
    process.env = back.env;
    process.chdir(back.cwd);
  }
}

function gatherText(): { readonly stream: Writable; readonly text: () => string } {
  const chunks: Buffer[] = [];
  const stream = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      chunks.push(chunk);
      done();
    },
  });
  return { stream, text: () => Buffer.concat(chunks).toString("utf8") };
}

/** A stream that is no terminal has none of its methods called; the types of Node.js know the two as one. */
function asTerminalStream<T>(stream: unknown): T {
  return stream as T;
}
