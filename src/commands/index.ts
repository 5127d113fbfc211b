/**
 * One directory per command, with its function and its `command.ts`. This file is the public API of the package: exactly what
 * `docs/scripting.md#library` names.
 *
 * For: the top-level logic of each command, from its input files to its result.
 * Not for: the building blocks of commands, such as deciding what a packet does.
 * Law: a command's function prints nothing; an expected failure is a value with one clear message; an exception is a bug.
 */

export type { RunEvent, RunReport } from "#apply/engine/index.js";
export type { ApplyRequest, ContinueRequest } from "#apply/prepare/index.js";
export type { Failure } from "#model/index.js";
export { type PlanFile, renderPlanFile } from "#plan/file/index.js";
export type { DecidedChange as PlanResult } from "#verdict/index.js";
export { findSource, type NetworkSource, openNetwork } from "#workspace/index.js";
export { apply } from "./apply/apply.js";
export { initFleet } from "./init/init.js";
export {
  check,
  collect,
  diagnose,
  edit,
  matrix,
  plan,
  planChange,
  prove,
  trace,
  verify,
} from "./library/guarded-commands.js";
export { buildRunbook } from "./plan/build-runbook.js";
export { rehearse } from "./rehearse/rehearse.js";
export { report } from "./report/report.js";
export { resume } from "./resume/resume.js";
export { rollback } from "./rollback/rollback.js";
export { listRunsOfFleet } from "./status/list-runs.js";
export { runStatus } from "./status/status.js";
export { unlock } from "./unlock/unlock.js";
export { watch } from "./watch/watch.js";
