/**
 * Programs of this machine: starting them, their time limits, their end.
 *
 * For: everybody who needs a child process; no other folder imports `node:child_process`.
 * Not for: commands on hosts (`hosts/transport`), or what an exit code means to a person.
 * Law: a program gets words, never text for a shell; one that is missing, late or killed is a value and no exception.
 */

export { collectText, runProcess, runProcessSync } from "./run-process.js";
export {
  killGroup,
  type ProcessOptions,
  type StartedProcess,
  shellCodeOf,
  startProcess,
} from "./start-process.js";
export { TOO_LATE, within } from "./within.js";
