import { statSync } from "node:fs";
import { join } from "node:path";
import { JOURNAL, type RunFolder, readPlanOfRun } from "#apply/prepare/index.js";
import type { EndedRun } from "#hosts/collect/index.js";
import type { ReadPlan } from "#plan/file/index.js";
import { addressesAt } from "./held-addresses.js";

/** The kernel remembers a closed connection for two minutes (nf_conntrack_tcp_timeout_time_wait). */
const TRACES_MS = 130_000;

/** The test connections of a run that has just ended must not count as traffic in use. */
export function findRecentTraces(runs: readonly RunFolder[]): EndedRun {
  const recent = runs.filter(({ path }) => {
    const endedMs = statSync(join(path, JOURNAL), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    return Date.now() - endedMs < TRACES_MS;
  });
  return listTraces(recent.flatMap((run) => readPlanOfRun(run) ?? []));
}

/** What the runs of these plans have left in the hosts' connection tables. */
export function listTraces(plans: readonly ReadPlan[]): EndedRun {
  return {
    peers: plans.flatMap(({ plan }) => plan.peersInUse ?? []),
    addresses: new Set(plans.flatMap((read) => [...listPlanAddresses(read)])),
  };
}

/** The addresses of all hosts, before and after a plan. */
function listPlanAddresses(read: ReadPlan): ReadonlySet<string> {
  const held = [...read.before.hosts.keys()].flatMap((id) => [
    ...addressesAt(read, id, "before"),
    ...addressesAt(read, id, "after"),
  ]);
  return new Set(held.map(({ address }) => address));
}
