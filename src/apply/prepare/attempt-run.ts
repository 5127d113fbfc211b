import { err, type Failure, InputError, type Result } from "#model/index.js";
import { say } from "./messages.js";
import { JournalError } from "./store/journal-error.js";

/** Runs a verb of a run; input that broke on the way, and a state folder that cannot be written to, become its failure. */
export async function attemptRun<T>(work: () => Promise<Result<T, Failure>>): Promise<Result<T, Failure>> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof InputError) return err(error.failure);
    if (error instanceof JournalError) return err(say.stateFolder(error.message));
    if (isOfTheSystem(error)) return err(say.stateFolder(error.message));
    throw error;
  }
}

/** What node:fs says of an open file has no path. */
const ON_OPEN_FILES: ReadonlySet<unknown> = new Set(["write", "fsync", "ftruncate", "close"]);

/** What node:fs throws: `ENOSPC`, `EROFS`, `EACCES` and their like. */
function isOfTheSystem(error: unknown): error is Error {
  if (!(error instanceof Error && "syscall" in error && "code" in error)) return false;
  return "path" in error || ON_OPEN_FILES.has(error.syscall);
}
