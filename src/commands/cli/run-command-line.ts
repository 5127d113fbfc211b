import { CommanderError } from "commander";
import { breakLines, capitalize } from "#model/text/index.js";
import {
  type CommandContext,
  EXIT,
  EXIT_OF_FAILURE,
  type ExitCode,
  failureIn,
  printTo,
  readPackageVersion,
  renderEntriesOfFailure,
  renderFailure,
  streamSink,
  styleOf,
  terminalOf,
  terminalText,
  writeOutputFile,
} from "#output/terminal/index.js";
import { guessIntent } from "./guess-intent.js";
import { buildProgram } from "./program.js";

/** Cannot be opened by name if it is a socket. */
const STANDARD_OUTPUT = "/dev/stdout";

/** The width of "Error: " and "Next:  ". */
const LABEL_WIDTH = 7;

/** The input and output of a command line: this process's streams, or a test's substitutes. */
export interface CommandStreams {
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
  readonly stderr: NodeJS.WriteStream;
}

/** Runs one command line and returns the exit code. */
export async function runCommandLine(
  args: readonly string[],
  { stdin, stdout, stderr }: CommandStreams = process,
): Promise<number> {
  let code: number = EXIT.done;
  let mustGoOn = false;
  // The reader may close the stream early. The resulting error is not worth reporting.
  for (const stream of [stdout, stderr])
    stream.on("error", (error) => (mustGoOn ? undefined : dropBrokenPipe(error)));
  const sink = streamSink(stdout);
  const printer =
    (isExact: boolean): CommandContext["print"] =>
    (text, file = STANDARD_OUTPUT, place = undefined) => {
      const given = typeof text === "string" ? [text] : text;
      if (file !== STANDARD_OUTPUT) return writeOutputFile(file, isExact ? given : madeSafe(given), place);
      return printTo(isExact && stdout.isTTY !== true ? sink : (chunk) => sink(terminalText(chunk)), given);
    };
  const context: CommandContext = {
    version: readPackageVersion(),
    input: stdin,
    print: printer(false),
    printExact: printer(true),
    note: (text) => writeNote(stderr, text),
    isWatched: stdout.isTTY === true,
    style: styleOf(stdout),
    exitWith: (chosen) => {
      code = chosen;
    },
    terminal: terminalOf({ stdin, stderr }),
    outliveOutput: () => {
      mustGoOn = true;
    },
  };
  const program = buildProgram(context, { stdout, stderr });
  try {
    await program.parseAsync(args, { from: "user" });
    return code;
  } catch (error) {
    if (error instanceof CommanderError)
      return explainUsage(error, guessIntent(error, program, args), stderr);
    return explain(error, stderr);
  }
}

function* madeSafe(pieces: Iterable<string>): Iterable<string> {
  for (const piece of pieces) yield terminalText(piece);
}

/** Wraps only on a terminal: in a log, a message is one line. */
function writeNote(stderr: NodeJS.WriteStream, text: string, hang?: number): void {
  stderr.write(breakLines(terminalText(text), stderr.columns || Number.POSITIVE_INFINITY, hang));
}

/** A closed pipe is not an error. A full disk is, and is reported by its error code alone. */
function dropBrokenPipe(error: NodeJS.ErrnoException): void {
  if (error.code === "EPIPE") return;
  process.stderr.write(
    `Error: Cannot write the output: ${error.code ?? error.message}.\n  Next:  Check that the disk has space, and run the command again.\n`,
  );
  process.exit(EXIT.notMeasured);
}

function explain(error: unknown, stderr: NodeJS.WriteStream): ExitCode {
  const failure = failureIn(error);
  if (failure !== null) {
    writeNote(stderr, renderFailure(failure) + renderEntriesOfFailure(failure), LABEL_WIDTH);
    return EXIT_OF_FAILURE[failure.kind];
  }
  const text = error instanceof Error ? error.message : String(error);
  stderr.write(
    `Internal error: ${text.split("\n")[0]}\n  Next:  This is a bug in Pointsman. Run the command again with \`POINTSMAN_DEBUG=1\` and report what it prints.\n`,
  );
  if (process.env["POINTSMAN_DEBUG"] === "1" && error instanceof Error) stderr.write(`${error.stack}\n`);
  return EXIT.internal;
}

/** Commander has already printed any help or version. Its errors are printed only here. */
function explainUsage(error: CommanderError, guess: string | null, stderr: NodeJS.WriteStream): ExitCode {
  if (error.exitCode === 0) return EXIT.done;
  if (error.code === "commander.help") return EXIT.usage;
  const [first = "", ...rest] = error.message.replace(/^error: /, "").split("\n");
  const suggestion = guess ?? rest.join(" ").replace(/^\(|\)$/g, "");
  // A stray argument may be a secret whose option was left out, such as the URL of a webhook.
  const told = error.code === "commander.excessArguments" ? first.replace(/: .*/, "") : first;
  const message = capitalize(told).replaceAll("'", "`").replace(/[.]?$/, ".");
  const hint = `${suggestion === "" ? "" : `${suggestion} `}See \`pointsman --help\` or \`pointsman COMMAND --help\`.`;
  writeNote(stderr, renderFailure({ kind: "usage", message, where: null, hint, more: [] }), LABEL_WIDTH);
  return EXIT.usage;
}
