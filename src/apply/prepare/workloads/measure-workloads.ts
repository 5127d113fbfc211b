import type { MeasureCells } from "#apply/engine/index.js";
import {
  giveUpOnSilence,
  inParallel,
  measureCells,
  type PathProbe,
  type SessionOf,
  sendProbes,
} from "#hosts/probe/index.js";
import { groupBy, type HostId } from "#model/index.js";
import {
  type Cell,
  type CellReading,
  isOfHolder,
  nameOfCell,
  type ProbePath,
  readWorkloadTarget,
  type WorkloadTarget,
} from "#model/probes/index.js";
import { findPaths, viewWorkloads, type WorkloadCell, type WorkloadView } from "./find-paths.js";
import { measureHolders } from "./measure-holders.js";
import { say } from "./messages.js";

type Outcome = Omit<CellReading, "cell">;

const PROBES: Readonly<Record<WorkloadTarget["kind"], PathProbe["by"]>> = {
  address: "ping",
  "to-pod": "ping",
  "to-pod-full": "ping",
  "to-pod-port": "closed-port",
  "cluster-dns": "dns",
  api: "tcp",
  service: "tcp",
  "node-port": "tcp",
  "load-balancer": "tcp",
};

const AT_ONCE = 64;

/**
 * Measures all cells of a run, in their order. One of workloads takes the path on which it last worked. Pods and Services are looked up
 * only if that fails, so a healthy gate needs no API server.
 */
export function buildMeasure(sessions: SessionOf): MeasureCells {
  const learnt = new Map<string, ProbePath>();
  const withPath = (cell: Cell): Cell => {
    const path = learnt.get(nameOfCell(cell));
    return path === undefined ? cell : { ...cell, path };
  };
  return async (cells, options) => {
    const ofWorkloads = cells.flatMap((cell) => {
      const target = readWorkloadTarget(cell.to);
      return target === null ? [] : { ...withPath(cell), target };
    });
    const ofHolders = cells.filter(({ to }) => isOfHolder(to)).map(withPath);
    if (ofWorkloads.length + ofHolders.length === 0) return measureCells(sessions, cells, options);
    const sessionOf = giveUpOnSilence(sessions);
    const outcomes = new Map<string, Outcome>();
    const keep = (cell: Cell, outcome: Outcome): void => {
      outcomes.set(nameOfCell(cell), outcome);
      if (outcome.path !== undefined) learnt.set(nameOfCell(cell), outcome.path);
    };
    const view = viewWorkloads(sessionOf, ofWorkloads);
    const bySender = groupBy(ofWorkloads, ({ from }) => from);
    // No node waits for the timeouts of another host's pings.
    await inParallel([...groupBy(cells, ({ from }) => from)], AT_ONCE, async ([host, own]) => {
      const plain = own.filter(({ to }) => readWorkloadTarget(to) === null && !isOfHolder(to));
      const [readings, ofOwnWorkloads] = await Promise.all([
        measureCells(sessionOf, plain, options),
        measureFrom(sessionOf, host, bySender.get(host) ?? [], view),
      ]);
      for (const reading of readings) outcomes.set(nameOfCell(reading.cell), reading);
      for (const [cell, outcome] of ofOwnWorkloads) keep(cell, outcome);
    });
    for (const reading of await measureHolders(sessionOf, ofHolders)) keep(reading.cell, reading);
    return cells.map((cell) => ({ ...(outcomes.get(nameOfCell(cell)) ?? unmeasured("")), cell }));
  };
}

async function measureFrom(
  sessionOf: SessionOf,
  host: HostId,
  cells: readonly WorkloadCell[],
  view: WorkloadView,
): Promise<ReadonlyMap<WorkloadCell, Outcome>> {
  const outcomes = new Map<WorkloadCell, Outcome>();
  const isOpen = (cell: WorkloadCell): boolean => outcomes.get(cell)?.observed !== "delivered";
  const attempt = async (pathsOf: (cell: WorkloadCell) => readonly ProbePath[]): Promise<void> => {
    const probes = cells
      .filter(isOpen)
      .flatMap((cell) => pathsOf(cell).map((path) => ({ cell, path, by: PROBES[cell.target.kind] })));
    for (const [{ cell, path }, reading] of await sendProbes(sessionOf, host, probes)) {
      const why = reading.kind === "not-measured" ? reading.why : "";
      if (isOpen(cell))
        outcomes.set(cell, { observed: reading.kind, why, ...(reading.kind === "delivered" && { path }) });
    }
  };
  await attempt(({ path }) => (path === undefined ? [] : [path]));
  const found = await Promise.all(
    cells.filter(isOpen).map(async (cell) => [cell, await findPaths(view, cell)] as const),
  );
  const rounds = new Map(
    found.map(([cell, each]) => [cell, each.ok ? withRetry(cell, each.value.paths) : []]),
  );
  const most = Math.max(0, ...[...rounds.values()].map(({ length }) => length));
  for (let round = 0; round < most; round += 1) await attempt((cell) => rounds.get(cell)?.[round] ?? []);
  for (const [cell, each] of found.filter(([one]) => isOpen(one)))
    outcomes.set(cell, await explain(outcomes.get(cell), each, () => view.mayIsolate(cell)));
  return outcomes;
}

/** One lost packet is no lost cell. A Service picks another endpoint each time, and one may be ending, so it gets a third attempt. */
function withRetry<T>({ path, target }: WorkloadCell, rounds: readonly T[]): readonly T[] {
  return path === undefined || PROBES[target.kind] === "tcp" ? [...rounds, ...rounds.slice(0, 1)] : rounds;
}

/** Whether a failure says anything about the network. Pods that stand in for others may never have been allowed this traffic. */
async function explain(
  failed: Outcome | undefined,
  found: Awaited<ReturnType<typeof findPaths>>,
  mayIsolate: () => Promise<boolean>,
): Promise<Outcome> {
  if (!found.ok) return { observed: failed?.observed ?? "not-measured", why: found.error.why };
  if (failed === undefined || found.value.paths.length === 0)
    return { ...unmeasured(say.gone), isGone: true };
  const isExcused = failed.observed === "lost" && found.value.hasOtherPods && (await mayIsolate());
  return isExcused ? { ...unmeasured(say.isolated), isGone: true } : failed;
}

function unmeasured(why: string): Outcome {
  return { observed: "not-measured", why };
}
