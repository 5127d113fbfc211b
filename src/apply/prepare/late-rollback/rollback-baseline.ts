import { join } from "node:path";
import { z } from "zod";
import type { RunProgram, WatchedQuorum } from "#apply/engine/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { hostId, tryParseJson } from "#model/index.js";
import { nameOfCell } from "#model/probes/index.js";
import type { ReadyRun } from "../carry-out.js";
import type { HealthBaseline, Unready } from "../health/baseline.js";
import { type ClusterHealth, watchHealth } from "../health/cluster-health.js";
import { mapGates } from "../program/gates.js";
import { askQuorum } from "../quorums/status.js";
import { watchQuorums } from "../quorums/watch-quorums.js";
import { healthSchema } from "../start-note.js";
import { replaceFile } from "../store/durable-files.js";
import { type RunFolder, readRunFile } from "../store/run-folder.js";

const FILE = "rollback.json";
const names = z.array(z.string()).readonly();

/** `rollback.json`. */
export const rollbackBaselineSchema = z.strictObject({
  health: healthSchema.pick({ units: true, kubernetes: true }),
  quorums: z.array(z.strictObject({ hosts: names, votes: z.number(), down: names })),
  leftOut: names,
});

type QuorumBaseline = Pick<WatchedQuorum, "votes" | "down"> & { readonly hosts: readonly string[] };

/** The fleet just before a finished run is rolled back. The rollback need not repair what is broken by then. */
export interface RollbackBaseline {
  /** etcd is not part of it: a rollback needs its quorum, whatever has happened since the run. */
  readonly health: Pick<HealthBaseline, "units" | "kubernetes">;
  /** In the order of the program's quorums. */
  readonly quorums: readonly QuorumBaseline[];
  /** The names of the probes that cannot test the rollback. */
  readonly leftOut: readonly string[];
}

type JudgedRun = Pick<ReadyRun, "program" | "baseline" | "clusters" | "down" | "hosts">;

/** Asks the clusters how they are now. Leaves out no probe; the review of the rollback finds those. */
export async function takeRollbackBaseline(run: JudgedRun): Promise<RollbackBaseline> {
  const { quorums = [] } = run.program;
  const { units, kubernetes } = await watchAgainst(run, null).takeBaseline(
    Object.values(run.baseline?.kubernetes ?? {}).flatMap(({ addresses = {} }) => Object.values(addresses)),
  );
  return {
    health: { units, kubernetes },
    quorums: await Promise.all(quorums.map((quorum) => askAgain(quorum, run.hosts.sessionOf))),
    leftOut: [],
  };
}

function watchAgainst({ clusters, down, hosts }: JudgedRun, baseline: HealthBaseline | null): ClusterHealth {
  return watchHealth({ clusters, down, baseline, sessionOf: hosts.sessionOf, services: [] });
}

async function askAgain(quorum: WatchedQuorum, sessionOf: SessionOf): Promise<QuorumBaseline> {
  const answers = await askQuorum(sessionOf, quorum.kind, quorum.hosts);
  const quorate = answers.filter(({ isQuorate }) => isQuorate);
  // As with etcd, a lost quorum is never excused.
  if (quorate.length === 0) return { hosts: quorum.hosts, votes: quorum.votes, down: quorum.down };
  return {
    hosts: quorate.map(({ host }) => host),
    votes: Math.min(quorum.votes, ...quorate.map(({ votes }) => votes)),
    down: [...new Set([...quorum.down, ...quorate.flatMap(({ down }) => down.map(({ id }) => id))])],
  };
}

/**
 * The run with tests that demand only what worked both before it and today: what the run has repaired may break again. Where a cluster
 * or host has not answered today, the run's own baseline holds.
 */
export function withRollbackBaseline<Run extends JudgedRun>(run: Run, today: RollbackBaseline): Run {
  const { program, baseline } = run;
  const quorums = program.quorums?.map((quorum, index) => {
    const now = today.quorums[index] ?? quorum;
    return { ...quorum, ...now, hosts: now.hosts.map(hostId) };
  });
  return {
    ...run,
    program: { ...withoutProbes(program, today.leftOut), ...(quorums && { quorums }) },
    baseline: baseline && {
      ...baseline,
      units: joinEach(baseline.units, today.health.units, inBoth),
      kubernetes: joinEach(baseline.kubernetes, today.health.kubernetes, joinUnready),
    },
  };
}

type ByName<Value> = Readonly<Record<string, Value>>;

function joinEach<Value>(
  before: ByName<Value>,
  today: ByName<Value>,
  joinOne: (before: Value, today: Value) => Value,
): ByName<Value> {
  return Object.fromEntries(
    Object.entries(before).map(([name, value]) => [name, joinOne(value, today[name] ?? value)]),
  );
}

function inBoth(before: readonly string[], today: readonly string[]): readonly string[] {
  return before.filter((name) => today.includes(name));
}

function joinUnready(before: Unready, today: Unready): Unready {
  const counts = Object.entries(before.well ?? today.well ?? {});
  return {
    known: inBoth(before.known ?? [], today.known ?? []),
    nodes: [...before.nodes, ...today.nodes],
    pods: [...before.pods, ...today.pods],
    well: Object.fromEntries(counts.map(([name, count]) => [name, Math.min(count, today.well?.[name] ?? 0)])),
    ...(today.addresses && { addresses: today.addresses }),
  };
}

/** What is worse now than before the run or before its rollback, in words. After a rollback that passed, these are the excused faults. */
export async function findRemainingFaults(
  run: JudgedRun,
  today: RollbackBaseline,
): Promise<readonly string[]> {
  const { baseline, program, hosts } = run;
  const faults = [...(await watchQuorums(program.quorums ?? [], hosts.sessionOf).findFaults(0))];
  for (const each of baseline === null ? [] : [baseline, { ...baseline, ...today.health }]) {
    const reading = await watchAgainst(run, each).measure("all");
    if (reading.kind === "unhealthy") faults.push(...reading.what);
  }
  return [...new Set(faults)];
}

/** The program without the probes of these names, in any gate. */
export function withoutProbes(program: RunProgram, leftOut: readonly string[]): RunProgram {
  const dropped = new Set(leftOut);
  return mapGates(program, ({ cells }) => cells.filter((cell) => !dropped.has(nameOfCell(cell))));
}

/** Keeps it for a later attempt, which could no longer tell old faults from the rollback's own. */
export function saveRollbackBaseline(folder: RunFolder, baseline: RollbackBaseline): void {
  replaceFile(join(folder.path, FILE), `${JSON.stringify(baseline)}\n`);
}

/** Null if the run was never finished, or the file is damaged. The tests then compare with the time before the run. */
export function readRollbackBaseline(folder: RunFolder): RollbackBaseline | null {
  return rollbackBaselineSchema.safeParse(tryParseJson(readRunFile(folder, FILE) ?? "")).data ?? null;
}
