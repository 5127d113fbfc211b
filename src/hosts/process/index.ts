/**
 * Local programs: starting them, timeouts and termination.
 *
 * For: all code that needs a child process; no other directory imports `node:child_process`.
 * Not for: commands on hosts (`hosts/transport`), or explaining exit codes to the operator.
 * Law: a program gets an argv, never shell text; a missing, timed-out or killed program yields a value, not an exception.
 */

export { collectText, runProcess, runProcessSync } from "./run-process.js";
export {
  killGroup,
  type ProcessOptions,
  type StartedProcess,
  shellCodeOf,
  startProcess,
} from "./start-process.js";
export { TOOL_PATH } from "./tool-path.js";
export { TOO_LATE, within } from "./within.js";
