import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import {
  controllerOf,
  JOURNAL,
  listRuns,
  type RecordedRun,
  type RunFolder,
  readRun,
} from "#apply/prepare/index.js";
import { cached, type Fleet, tryRead, writeOutSnapshot } from "#model/index.js";
import { type AnnouncedParts, findAnnounced, type RunIntent } from "#monitor/watch/index.js";
import { listIpv6Hosts, parsePlanFile, replayPlan } from "#plan/file/index.js";
import type { KnownRun, RunsSince } from "./ports.js";

/** The cached data for a journal of this size. */
interface Read {
  readonly bytes: number;
  readonly endedMs: number | null;
  /** null once the run is too old to matter. */
  readonly run: KnownRun | null;
}

/** Follows a fleet's runs in a state directory. A journal is reread when it grows; its plan is read once. */
export function followRuns(stateFolder: string, fleetNow: () => Fleet): RunsSince {
  const journals = new Map<string, Read>();
  const plans = new Map<string, AnnouncedParts>();

  const read = (folder: RunFolder, sinceMs: number): KnownRun | null => {
    const bytes = statSync(join(folder.path, JOURNAL)).size;
    const known = journals.get(folder.runId);
    if (known?.bytes === bytes && (known.run !== null || isPast(known.endedMs, sinceMs))) return known.run;
    const recorded = readRun(folder);
    // Its last line may be half written.
    if (!recorded.ok) return known?.run ?? null;
    const endedMs = endOf(recorded.value);
    const announce = (): AnnouncedParts =>
      cached(plans, folder.runId, () => announcedBy(recorded.value, fleetNow()));
    const run = isPast(endedMs, sinceMs) ? null : knownRunOf(recorded.value, announce(), fleetNow());
    journals.set(folder.runId, { bytes, endedMs, run });
    return run;
  };

  const current = (folder: RunFolder, sinceMs: number): readonly KnownRun[] => {
    // Check the lock first: a run writes its final entry before releasing it.
    const isAtWork = controllerOf(stateFolder, folder) !== null;
    const run = read(folder, sinceMs);
    if (run === null) return [];
    if (run.endedMs === null) return isAtWork ? [run] : [];
    if (run.endedMs > sinceMs) return [run];
    plans.delete(folder.runId);
    journals.delete(folder.runId);
    return [];
  };

  // A run that cannot be read silences nothing.
  return (sinceMs) => {
    const folders = tryRead(() => listRuns(stateFolder, fleetNow().name)) ?? [];
    return folders.flatMap((folder) => tryRead(() => current(folder, sinceMs)) ?? []);
  };
}

function isPast(endedMs: number | null, sinceMs: number): boolean {
  return endedMs !== null && endedMs <= sinceMs;
}

/** `resume` and `rollback` append after an end entry. */
function endOf({ entries }: RecordedRun): number | null {
  const last = entries.findLast(({ kind }) => kind !== "note");
  return last?.kind === "end" ? Date.parse(last.time) : null;
}

function knownRunOf(recorded: RecordedRun, announced: AnnouncedParts, { clusters }: Fleet): KnownRun {
  const { program, summary } = recorded;
  const begun = program.phases.filter(({ number }) => number <= summary.phase);
  const changed = begun.flatMap(({ steps }) => steps.map(({ host }) => host));
  const isFullStop = program.strategy === "full-stop";
  const restarts = [
    ...program.services.flatMap(({ host }) => (isFullStop || changed.includes(host) ? [host] : [])),
    ...begun.flatMap(({ turns = [] }) => turns.flatMap((turn) => turn.restarts.map(({ host }) => host))),
  ];
  const hasNoSpare = clusters.some(
    ({ servers }) => servers.length < 3 && servers.some(({ host }) => restarts.includes(host)),
  );
  return {
    announcement: {
      ...announced,
      run: program.runId,
      phase: summary.phase,
      restarts,
      writes: changed,
      stopsAll: isFullStop || hasNoSpare,
    },
    hosts: [...new Set(changed)],
    endedMs: endOf(recorded),
    isWhole: ["done", "kept", "rolled-back"].includes(summary.ended?.kind ?? ""),
  };
}

function announcedBy({ folder, program }: RecordedRun, { clusters }: Fleet): AnnouncedParts {
  const cells = [program.baseline, ...program.phases.map(({ expected }) => expected)].flat();
  return findAnnounced({ ...readChanges(join(folder.path, "plan.json")), cells, clusters });
}

/** `apply` has proved the plan; here it is only replayed. */
function readChanges(path: string): Pick<RunIntent, "stages" | "ipv6"> {
  const read = parsePlanFile(readFileSync(path, "utf8"), path);
  if (!read.ok) return { stages: [] };
  const { before, after, plan } = read.value;
  const { stuck, changes } = replayPlan(read.value);
  const ends = writeOutSnapshot(after).hosts;
  const stages = [
    ...[...writeOutSnapshot(before).hosts].map(([id, host]) => [host, ends.get(id) ?? host]),
    ...(stuck === null ? [...changes.values()].map((change) => change.stages) : []),
  ];
  return { stages, ipv6: listIpv6Hosts(plan, read.value) };
}
