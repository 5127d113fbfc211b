import type { TextStyle } from "#output/results/index.js";
import type { Terminal } from "./terminal.js";

/** The process facilities available to a command. */
export interface CommandContext {
  /** The version of the package. */
  readonly version: string;
  /** The standard input. */
  readonly input: AsyncIterable<Uint8Array>;
  /** Writes the result, at once or in chunks, to standard output or atomically to a file. */
  readonly print: (
    text: string | Iterable<string>,
    file?: string,
    place?: { readonly isPrivate: boolean },
  ) => Promise<void>;
  /** Like `print`, but keeps control characters unless a terminal shows them: for patches and scripts. */
  readonly printExact: CommandContext["print"];
  /** Prints a note to standard error. */
  readonly note: (text: string) => void;
  /** Whether the operator is reading standard output live, and so sees the last lines first. */
  readonly isWatched: boolean;
  /** The style for standard output. Colours are used only on a terminal that allows them. */
  readonly style: TextStyle;
  /** Sets the exit code used once everything is printed. Defaults to 0. */
  readonly exitWith: (code: number) => void;
  /** The terminal, for long-running and interactive commands. */
  readonly terminal: Terminal;
  /** From now on, losing the output is not fatal, because hosts are waiting for the work to finish. */
  readonly outliveOutput: () => void;
}
