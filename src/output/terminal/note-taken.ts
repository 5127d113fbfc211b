import { statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { JOURNAL, type RunFolder, readRun, selectRuns } from "#apply/prepare/index.js";
import { type FoundSource, findUnsynced, listSnapshots } from "#workspace/index.js";
import type { CommandContext } from "./context.js";
import { stateFolder } from "./state-folder.js";

/** Reports the inputs that a command chose by default, and warns if a run has touched the hosts since that state was collected. */
export function noteTaken({ source, taken }: FoundSource, context: CommandContext): void {
  context.note(`${taken}\n`);
  const unsynced = source.kind === "live" ? findUnsynced(source.directory, source.fleet.file) : [];
  for (const run of new Set(unsynced.map((file) => file.run)))
    context.note(
      `Your config files are behind the hosts. Before you plan or deploy, run \`pointsman sync ${run}\`.\n`,
    );
  const run =
    source.kind === "live"
      ? findLaterRun({ fleet: source.fleet.file, snapshot: source.directory })
      : undefined;
  if (run !== undefined)
    context.note(
      `Warning: this snapshot is older than run \`${run}\`. Refresh it with \`pointsman collect\`.\n`,
    );
}

/** The last run that has changed hosts since a snapshot in the fleet's `snapshots/` was taken. */
export function findLaterRun(
  { fleet, snapshot: directory }: Readonly<Record<"fleet" | "snapshot", string>>,
  options: { readonly state?: string } = {},
): string | undefined {
  const snapshot = listSnapshots(dirname(fleet)).find(
    (each) => resolve(each.directory) === resolve(directory),
  );
  if (snapshot === undefined) return undefined;
  try {
    // A snapshot's name has a resolution of one second.
    const sinceMs = snapshot.timeMs + 1000;
    const runs = selectRuns({ stateFolder: stateFolder(options), fleetPath: fleet, run: null });
    return runs.ok ? runs.value.findLast((run) => hasChangedHosts(run, sinceMs))?.runId : undefined;
  } catch {
    // A command that works on files does not need the state directory, and may lack permission to read it.
    return undefined;
  }
}

/** A refused rollback, or a run without phases, also writes its journal. */
function hasChangedHosts(folder: RunFolder, sinceMs: number): boolean {
  if ((statSync(join(folder.path, JOURNAL), { throwIfNoEntry: false })?.mtimeMs ?? 0) <= sinceMs)
    return false;
  const run = readRun(folder);
  if (!run.ok || run.value.summary.ended === null) return true;
  return run.value.entries.some(
    (entry) =>
      entry.kind === "result" &&
      ["switch", "confirm", "revert"].includes(entry.verb) &&
      Date.parse(entry.time) > sinceMs &&
      entry.hosts.some(({ result }) => result !== "refused"),
  );
}
