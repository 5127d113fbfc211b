import { statSync } from "node:fs";
import { join } from "node:path";
import type { EndedRun } from "#hosts/collect/index.js";
import { cached, tryRead } from "#model/index.js";
import type { ReadPlan } from "#plan/file/index.js";
import { addressesAt } from "./held-addresses.js";
import { JOURNAL } from "./open-journal.js";
import { readPlanOfRun } from "./run-hosts.js";
import { selectRuns } from "./select-run.js";
import type { RunFolder } from "./store/run-folder.js";

/** The kernel remembers a closed connection for two minutes (nf_conntrack_tcp_timeout_time_wait). */
const TRACES_MS = 130_000;
/** An idle session outlives its client until nine keepalives have failed, 75 s apart and after two hours; tcp(7). */
const SESSIONS_MS = (7200 + 10 * 75) * 1000;

/** A fleet's runs, oldest first. A command that only reads hosts may lack permission for the state directory, and then finds none. */
export function listOwnRuns(stateFolder: string, fleetPath: string): readonly RunFolder[] {
  const runs = tryRead(() => selectRuns({ stateFolder, fleetPath, run: null }));
  return runs?.ok ? runs.value : [];
}

/** What runs have left in the hosts' connection tables must not count as traffic in use. `synced` counts whenever it has ended. */
export function findRecentTraces(runs: readonly RunFolder[], synced?: ReadPlan): EndedRun {
  const endedWithin = (ms: number): readonly RunFolder[] =>
    runs.filter(({ path }) => Date.now() - (tryRead(() => statSync(join(path, JOURNAL)).mtimeMs) ?? 0) < ms);
  const plans = synced ? [synced] : endedWithin(TRACES_MS).flatMap((run) => readPlanOfRun(run) ?? []);
  const earlier = endedWithin(SESSIONS_MS);
  const moved = new Map<RunFolder, readonly string[]>();
  return {
    peers: plans.flatMap(({ plan }) => plan.peersInUse ?? []),
    addresses: new Set(
      plans.flatMap((read) => [...listAddresses(read, "before"), ...listAddresses(read, "after")]),
    ),
    hasMoved: (address) => earlier.some((run) => cached(moved, run, () => listMoved(run)).includes(address)),
  };
}

/** The addresses that a run or its rollback takes from the fleet. */
function listMoved(run: RunFolder): readonly string[] {
  const read = readPlanOfRun(run);
  if (read === null) return [];
  const [before, after] = [listAddresses(read, "before"), listAddresses(read, "after")];
  return [...before, ...after].filter((address) => before.has(address) !== after.has(address));
}

function listAddresses(read: ReadPlan, end: "before" | "after"): ReadonlySet<string> {
  const held = [...read.before.hosts.keys()].flatMap((id) => addressesAt(read, id, end));
  return new Set(held.map(({ address }) => address));
}
