import { statSync } from "node:fs";
import { dirname, join } from "node:path";
import { JOURNAL, listRuns, type RunFolder, readRun } from "#apply/prepare/index.js";
import {
  type FoundSource,
  findUnsynced,
  findWorkingState,
  type LiveSource,
  loadFleet,
} from "#workspace/index.js";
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
  const run = source.kind === "live" ? findLaterRun(source) : undefined;
  if (run !== undefined)
    context.note(
      `Warning: this snapshot is older than run \`${run}\`. Refresh it with \`pointsman init\`.\n`,
    );
}

function findLaterRun({ fleet }: LiveSource): string | undefined {
  const loaded = loadFleet(fleet.file);
  const { snapshot } = findWorkingState(dirname(fleet.file));
  if (!loaded.ok || snapshot === null) return undefined;
  try {
    // A snapshot's name has a resolution of one second.
    const sinceMs = snapshot.timeMs + 1000;
    return listRuns(stateFolder({}), loaded.value.fleet.name).findLast((run) => hasChangedHosts(run, sinceMs))
      ?.runId;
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
