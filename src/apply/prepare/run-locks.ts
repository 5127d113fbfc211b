import type { RunStatus } from "#apply/engine/index.js";
import { err, type Failure, type Result } from "#model/index.js";
import { say } from "./messages.js";
import { lockHolder, takeLock } from "./store/file-lock.js";
import { lockFolderOf, type RunFolder } from "./store/run-folder.js";
import { whoRunsThis } from "./who.js";

/** Works on a run under its fleet's lock: one controller at a time for this state directory. */
export async function withFleetLock<T>(
  stateFolder: string,
  { fleet, runId }: Pick<RunFolder, "fleet" | "runId">,
  work: () => Promise<Result<T, Failure>>,
): Promise<Result<T, Failure>> {
  const answer = takeLock(lockFolderOf(stateFolder, fleet), runId, whoRunsThis());
  if (answer.kind === "taken") return err(say.locked(fleet, answer));
  if (answer.kind === "unreadable") return err(say.lockUnreadable(answer.file));
  try {
    return await work();
  } finally {
    answer.lock.release();
  }
}

/** The process that works on a run now, or null. */
export function controllerOf(stateFolder: string, { fleet, runId }: RunFolder): RunStatus["controller"] {
  const holder = lockHolder(lockFolderOf(stateFolder, fleet));
  return holder?.run === runId ? { pid: holder.pid, machine: holder.machine } : null;
}
