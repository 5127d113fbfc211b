/**
 * The program: lists the commands and runs one command line, from arguments to exit code.
 *
 * For: starting a command from its arguments, in this process or with custom streams.
 * Not for: what a command does. That is in `commands`, the library's entry point.
 * Law: only the result goes to standard output; everything else goes to standard error.
 */

export { buildProgram } from "./program.js";
export { runCommandLine } from "./run-command-line.js";
