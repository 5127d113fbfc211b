import type { RunProgram } from "./run-program.js";

/** Where the host program and its state lie on a host of which nothing else is said. */
export const STATE_FOLDER = "/var/lib/pointsman";

/** Where they lie on a host of a run. */
export function stateFolderOf({ stateFolders }: Pick<RunProgram, "stateFolders">, host: string): string {
  return stateFolders?.find((own) => own.host === host)?.folder ?? STATE_FOLDER;
}
