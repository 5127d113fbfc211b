import { join } from "node:path";
import { z } from "zod";
import type { RunProgram, WatchedQuorum } from "#apply/engine/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { hostId, tryParseJson } from "#model/index.js";
import type { ReadyRun } from "../carry-out.js";
import type { HealthBaseline } from "../health/baseline.js";
import { watchHealth } from "../health/cluster-health.js";
import { mapGates, nameOfCell } from "../program/gates.js";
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
  faults: names,
  leftOut: names,
});

type QuorumBaseline = Pick<WatchedQuorum, "votes" | "down"> & { readonly hosts: readonly string[] };

/** The fleet just before a finished run is rolled back. The rollback must not make it worse, but need not repair it. */
export interface RollbackBaseline {
  /** etcd is not part of it: a rollback needs its quorum, whatever has happened since the run. */
  readonly health: Pick<HealthBaseline, "units" | "kubernetes">;
  /** In the order of the program's quorums. */
  readonly quorums: readonly QuorumBaseline[];
  /** What is worse than before the run, in words. */
  readonly faults: readonly string[];
  /** The names of the probes that cannot test the rollback. */
  readonly leftOut: readonly string[];
}

type JudgedRun = Pick<ReadyRun, "program" | "baseline">;

/** Asks the clusters how they are now. Leaves out no probe; the review of the rollback finds those. */
export async function takeRollbackBaseline(
  run: JudgedRun & Pick<ReadyRun, "clusters" | "down" | "hosts">,
): Promise<RollbackBaseline> {
  const { clusters, down, baseline } = run;
  const { sessionOf } = run.hosts;
  const { quorums = [] } = run.program;
  const health = watchHealth({ clusters, down, baseline, sessionOf, services: [] });
  const reading = await health.measure("all");
  const { units, kubernetes } = await health.takeBaseline();
  return {
    health: { units, kubernetes },
    quorums: await Promise.all(quorums.map((quorum) => askAgain(quorum, sessionOf))),
    faults: [
      ...(reading.kind === "unhealthy" ? reading.what : []),
      ...(await watchQuorums(quorums, sessionOf).findFaults(0)),
    ],
    leftOut: [],
  };
}

async function askAgain(quorum: WatchedQuorum, sessionOf: SessionOf): Promise<QuorumBaseline> {
  const answers = await askQuorum(sessionOf, quorum.kind, quorum.hosts);
  // As with etcd, a lost quorum is never excused.
  if (answers.length === 0 || !answers.every(({ isQuorate }) => isQuorate))
    return { hosts: quorum.hosts, votes: quorum.votes, down: quorum.down };
  // What the run has repaired may break again.
  return {
    hosts: answers.map(({ host }) => host),
    votes: Math.min(quorum.votes, ...answers.map(({ votes }) => votes)),
    down: [...new Set([...quorum.down, ...answers.flatMap(({ down }) => down.map(({ id }) => id))])],
  };
}

/** The run with tests that compare with this baseline. Where a cluster or host has not answered, the run's own still holds. */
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
      units: { ...baseline.units, ...today.health.units },
      kubernetes: { ...baseline.kubernetes, ...today.health.kubernetes },
    },
  };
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
