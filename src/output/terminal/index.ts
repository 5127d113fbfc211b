/**
 * What all commands share: options, exit codes, output files, progress and prompts.
 *
 * For: the `command.ts` of each command in `commands`.
 * Not for: what a command does, or how a result is worded (`output/results`).
 * Law: an output file is either complete or absent.
 *
 * Folders:
 * - `run`: the parts shared by commands that operate on a run.
 */

export { readPackageVersion } from "#workspace/index.js";
export { CommandFailure, failureIn, orFail, renderFailure, usageFailure } from "./command-failure.js";
export type { CommandContext } from "./context.js";
export { readDigest } from "./digest-option.js";
export { EXIT, EXIT_OF_FAILURE, type ExitCode, exitOfRun } from "./exit-code.js";
export { addFormatOptions, type FormatOptions, type Formats, gather, readPrinter } from "./format-options.js";
export { addHostOptions, type HostOptions, readHostOptions } from "./host-options.js";
export { findKeptSshConfig, keepSshConfig, withKeptSshConfig } from "./kept-ssh-config.js";
export {
  addRefreshOptions,
  markLogin,
  type RefreshChoice,
  readsHosts,
  refreshOptions,
} from "./login-mark.js";
export { findLaterRun, noteTaken } from "./note-taken.js";
export { writeOutputFile } from "./output-file.js";
export { addOutputFiles, writeOutputTree } from "./output-tree.js";
export { printTo, type Sink, streamSink } from "./print.js";
export { withProgress } from "./progress.js";
export { protectInputs } from "./protect-inputs.js";
export { say as sayOfRun } from "./run/messages.js";
export { Progress } from "./run/progress.js";
export { TerminalRequests } from "./run/requests.js";
export {
  addReachOptions,
  addSelectionOptions,
  type ReachOptions,
  readReach,
  readSelection,
  readWantedRun,
} from "./run/run-options.js";
export { addRequest } from "./run/send-request.js";
export {
  addWatchOptions,
  checkWatchOptions,
  readCommand,
  readWebhook,
  type WatchOptions,
} from "./run/watch-options.js";
export { printReport, RunWatch } from "./run/watch-run.js";
export { renderEntries, renderEntriesOfFailure, seeEntries } from "./see-entries.js";
export {
  addSourceOptions,
  addTreeOptions,
  findFleet,
  noNixOption,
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
  topicsOfFlow,
  topicsOfProbes,
  topicsOfRehearsal,
  topicsOfRun,
} from "./topics.js";
