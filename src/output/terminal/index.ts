/**
 * What the commands of all verbs share: options, exit codes, output files, progress and questions.
 *
 * For: the `command.ts` of each verb in `commands`.
 * Not for: what a verb does, or how a result reads (`output/results`).
 * Law: an output file is complete or not there.
 *
 * Folders:
 * - `run`: those of the verbs that work on a run.
 */

export { CommandFailure, orFail, renderFailure, usageFailure } from "./command-failure.js";
export type { CommandContext } from "./context.js";
export { readDigest } from "./digest-option.js";
export { EXIT, EXIT_OF_FAILURE, EXIT_OF_RUN, type ExitCode } from "./exit-code.js";
export { addFormatOptions, type FormatOptions, type Formats, gather, readPrinter } from "./format-options.js";
export { addHostOptions, type HostOptions, readHostOptions } from "./host-options.js";
export { keepSshConfig, withKeptSshConfig } from "./kept-ssh-config.js";
export { noteTaken } from "./note-taken.js";
export { writeOutputFile } from "./output-file.js";
export { addOutputFiles, writeOutputTree } from "./output-tree.js";
export { printTo, type Sink, streamSink } from "./print.js";
export { withProgress } from "./progress.js";
export { addWish } from "./run/leave-wish.js";
export { say as sayOfRun } from "./run/messages.js";
export { openProgress } from "./run/progress.js";
export {
  addReachOptions,
  addSelectionOptions,
  type ReachOptions,
  readReach,
  readSelection,
} from "./run/run-options.js";
export { addWatchOptions, readCommand, readWebhook, type WatchOptions } from "./run/watch-options.js";
export { printReport, RunWatch } from "./run/watch-run.js";
export { TerminalWishes } from "./run/wishes.js";
export { renderEntries, seeEntries } from "./see-entries.js";
export {
  addSourceOptions,
  addTreeOptions,
  findFleet,
  openState,
  readSource,
  type SourceOptions,
} from "./source-options.js";
export { stateFolder } from "./state-folder.js";
export { styleOf, terminalOf } from "./terminal.js";
export { terminalText } from "./terminal-text.js";
export {
  topicOfNoPlan,
  topicOfSilence,
  topicsOfCollected,
  topicsOfFailure,
  topicsOfFlow,
  topicsOfProbes,
  topicsOfRehearsal,
  topicsOfRun,
} from "./topics.js";
