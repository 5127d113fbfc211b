/**
 * The program: the list of verbs, and one command line from its words to its exit code.
 *
 * For: starting a verb by its words, in this process or with streams of one's own.
 * Not for: what a verb does, which is in `commands`, the way into the library.
 * Law: the result alone goes to the standard output; whatever is said beside it goes to the standard error.
 */

export { runCommandLine } from "./run-command-line.js";
