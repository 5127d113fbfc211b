import { existsSync } from "node:fs";
import { join } from "node:path";
import { type JournalEntry, type RunProgram, type RunSummary, statusOf } from "#apply/engine/index.js";
import { err, type Failure, type Fleet, type HostId, ok, type Result } from "#model/index.js";
import { loadFleet, realPlace } from "#workspace/index.js";
import { say } from "./messages.js";
import { JOURNAL } from "./open-journal.js";
import type { RunSelection } from "./request.js";
import { readStartNote } from "./start-note.js";
import { unlessMissing } from "./store/durable-files.js";
import { readFileJournal } from "./store/file-journal.js";
import { listRuns, type RunFolder } from "./store/run-folder.js";

/** Finds the run that is meant: by its name, or the last one that began for the fleet. */
export function selectRun(selection: RunSelection): Result<RunFolder, Failure> {
  const { stateFolder, run } = selection;
  const all = listRuns(stateFolder, null);
  const file = selection.fleetPath ?? (run === null ? selection.defaultFleetPath : undefined);
  if (file === undefined) return pickRun(all, selection);
  const loaded = loadFleet(file);
  if (!loaded.ok) return selection.fleetPath === null ? err(say.unreadFleet(loaded.error, all)) : loaded;
  const { fleet } = loaded.value;
  const named = all.filter((folder) => folder.fleet === fleet.name);
  if (run !== null || all.length === 0) return pickRun(named, selection);
  const last = named.findLast((folder) => !isOfNamesake(folder, fleet, file));
  return last === undefined ? err(say.noRunOfFleet(fleet.name, file, all)) : ok(last);
}

/** All runs of the fleet that is meant, or of every fleet if no fleet file is at hand; oldest first. */
export function selectRuns(selection: RunSelection): Result<readonly RunFolder[], Failure> {
  const file = selection.fleetPath ?? selection.defaultFleetPath;
  if (file === undefined) return ok(listRuns(selection.stateFolder, null));
  const loaded = loadFleet(file);
  if (!loaded.ok) return loaded;
  const { fleet } = loaded.value;
  return ok(
    listRuns(selection.stateFolder, fleet.name).filter((folder) => !isOfNamesake(folder, fleet, file)),
  );
}

function pickRun(runs: readonly RunFolder[], { stateFolder, run }: RunSelection): Result<RunFolder, Failure> {
  const last = runs.at(-1);
  if (last === undefined) return err(say.noRuns(stateFolder));
  if (run === null) return ok(last);
  const found = runs.find(({ runId }) => runId === run);
  if (found !== undefined) return ok(found);
  return err(
    say.unknownRun(
      run,
      runs.map(({ runId }) => runId),
    ),
  );
}

/**
 * `init` names a fleet after its directory, so `prod/k8s` and `staging/k8s` share a name. A run is that of the other one if it began with
 * another fleet file that is still there, and connected to none of this fleet's hosts.
 */
function isOfNamesake(folder: RunFolder, fleet: Fleet, file: string): boolean {
  const note = readStartNote(folder);
  const other = note?.fleetPath ?? null;
  if (note === null || other === null || !existsSync(other) || realPlace(other) === realPlace(file))
    return false;
  const destinations = new Map(Object.entries(note.destinations));
  // A device or the operator's own machine has no destination in any fleet.
  const reached = fleet.hosts.filter(({ ssh }) => ssh !== null);
  if (reached.length === 0) return destinations.size > 0;
  return !reached.some(({ id, ssh }) => destinations.get(id) === ssh);
}

/** A run as recorded in its journal. */
export interface RecordedRun {
  readonly folder: RunFolder;
  readonly entries: readonly JournalEntry[];
  readonly program: RunProgram;
  readonly summary: RunSummary;
}

/** The hosts that have a step in a run, sorted. */
export function listChangedHosts({ phases }: RunProgram): readonly HostId[] {
  return [...new Set(phases.flatMap(({ steps }) => steps.map(({ host }) => host)))].sort();
}

/** Reads the journal of a run and verifies its chain. */
export function readRun(folder: RunFolder): Result<RecordedRun, Failure> {
  const path = join(folder.path, JOURNAL);
  const read = unlessMissing(() => readFileJournal(path));
  if (read === null) return err(say.noJournal(path));
  if (!read.ok) return err(say.badJournal(path, read.error));
  const { entries } = read.value;
  const [first] = entries;
  const summary = statusOf(entries);
  if (first?.kind !== "begin" || summary === null) return err(say.noJournal(path));
  return ok({ folder, entries, program: first.program, summary });
}
