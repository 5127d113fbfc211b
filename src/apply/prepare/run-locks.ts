import type { RunStatus } from "#apply/engine/index.js";
import { err, type Failure, ok, type Result } from "#model/index.js";
import { say } from "./messages.js";
import { type HeldLock, lockHolder, takeLock } from "./store/file-lock.js";
import { lockFolderOf, type RunFolder } from "./store/run-folder.js";

/** Takes the lock of a fleet for a run: one controller at a time, on this state folder. */
export function lockFleet(stateFolder: string, fleet: string, run: string): Result<HeldLock, Failure> {
  const answer = takeLock(lockFolderOf(stateFolder, fleet), run);
  switch (answer.kind) {
    case "held":
      return ok(answer.lock);
    case "taken":
      return err(say.locked(fleet, answer));
    case "unreadable":
      return err(say.lockUnreadable(answer.file));
  }
}

/** The process that works on a run now, or null. */
export function controllerOf(stateFolder: string, { fleet, runId }: RunFolder): RunStatus["controller"] {
  const holder = lockHolder(lockFolderOf(stateFolder, fleet));
  return holder?.run === runId ? { pid: holder.pid, machine: holder.machine } : null;
}
