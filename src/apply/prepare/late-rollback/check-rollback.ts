import type { KeptStep, PreflightCheck, RunProgram } from "#apply/engine/index.js";
import type { EndedRun } from "#hosts/collect/index.js";
import type { Cluster, Fleet, Snapshot } from "#model/index.js";
import { type GuardedStep, guardedStepsOf, listAccepted, type PlanFile } from "#plan/file/index.js";
import { listReloadedHosts } from "#plan/review/index.js";
import { listNewAddresses } from "../addresses/list-new-addresses.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import type { PreflightFinding } from "../preflight/checks/check.js";
import { findGatewaySwaps } from "../preflight/checks/new-gateway.js";
import { preflight } from "../preflight/preflight.js";
import { findCutConnections, findUnlisted } from "../uses/fit-to-connections.js";
import { listLiveUses } from "../uses/list-live-uses.js";
import { readConnections } from "../uses/read-connections.js";
import { comparable } from "./find-harm.js";
import type { RollbackStates } from "./predict-rollback.js";

/** A finished run, and what its pre-flight checks need to know. */
export interface CheckedRun {
  readonly program: RunProgram;
  readonly hosts: OpenedHosts;
  /** null if its file is gone. */
  readonly fleet: Fleet | null;
  readonly clusters: readonly Cluster[];
  /** The checks that the run itself has skipped. */
  readonly skipped: readonly string[];
  readonly accepted: readonly string[];
  /** The names that the run itself has accepted. Missing: none. */
  readonly acceptedByRun?: readonly string[];
  readonly recentRuns: EndedRun;
}

/** A rollback as the kernel model predicts it. */
export interface PredictedRollback {
  readonly plan: PlanFile;
  readonly steps: readonly KeptStep[];
  /** As collected just now. */
  readonly live: Snapshot;
  readonly states: RollbackStates;
  /** The failures that the simulation has found, each with its name. */
  readonly harms: readonly PreflightFinding[];
}

/** Makes the pre-flight checks of `apply` for a rollback, which is a change from today's state to the predicted one. */
export async function checkRollback(
  run: CheckedRun,
  back: PredictedRollback,
): Promise<readonly PreflightCheck[]> {
  const { plan, live, states } = back;
  const { today, rolledBack } = states;
  const changes = states.hosts.map(({ today: host, operations }) => ({
    host: host.id,
    stages: [host],
    operations,
  }));
  const guardedSteps = guardedStepsOf(plan)
    .filter(({ host }) => back.steps.some((kept) => kept.host === host && kept.phase > plan.phases.length))
    .map(reverseStep);
  const program = reverse(run.program, back.steps);
  return preflight({
    ...run,
    ...run.hosts,
    isRollback: true,
    acceptedByPlan: [...(run.acceptedByRun ?? []), ...listAccepted(plan)],
    program,
    newAddresses: listNewAddresses({ program, guardedSteps, live, states: [today, rolledBack] }),
    gatewaySwaps: findGatewaySwaps(changes, [today, rolledBack], guardedSteps),
    guardedSteps,
    ofConnections: joinByName(await findCut(run, back), back.harms),
    reloads: { hosts: listReloadedHosts(plan), loading: [], live, start: today, end: rolledBack },
    configurationFolder: null,
    nowMs: Date.now,
  });
}

/** One loss is one objection, and a connection says more about it than a ping. */
function joinByName(
  cut: readonly PreflightFinding[],
  harms: readonly PreflightFinding[],
): readonly PreflightFinding[] {
  const named = new Set(cut.map(({ waiver }) => waiver));
  return [...cut, ...harms.filter(({ waiver }) => !named.has(waiver))];
}

/** The steps that are in effect, from last to first, with the commands of their rollbacks. Only the hosts have the old files. */
function reverse(program: RunProgram, kept: readonly KeptStep[]): RunProgram {
  const names = new Set(kept.map(({ host, phase }) => `${host} ${phase}`));
  const phases = program.phases.toReversed().map((phase) => ({
    ...phase,
    steps: phase.steps
      .filter(({ host }) => names.has(`${host} ${phase.number}`))
      .map(({ host, forward, revert }) => ({ host, forward: revert, revert: forward, persist: [] })),
  }));
  return { ...program, phases };
}

function reverseStep(given: GuardedStep): GuardedStep {
  const { addresses, vips, serviceAddresses, movedVip, gateways, ...step } = given;
  const swap = ({ added, removed }: NonNullable<typeof vips>) => ({ added: removed, removed: added });
  return {
    ...step,
    ...(addresses && { addresses: swap(addresses) }),
    ...(vips && { vips: swap(vips) }),
    ...(serviceAddresses && { serviceAddresses: swap(serviceAddresses) }),
    ...(movedVip && { movedVip: { ...movedVip, from: movedVip.to, to: movedVip.from } }),
    ...(gateways && { gateways: gateways.map(({ old, next }) => ({ old: next, next: old })) }),
  };
}

/** The prediction lacks what a guarded step or a DHCP client will restore, so it cannot tell what those cut. */
async function findCut(
  { hosts, recentRuns }: CheckedRun,
  { plan, live, states }: PredictedRollback,
): Promise<readonly PreflightFinding[]> {
  // The prediction does not know that Services get their old addresses back.
  if (
    plan.guarded?.between?.some(({ pass }) => pass === "pools") ||
    !states.hosts.every(({ isExact }) => isExact)
  )
    return [];
  const { today: before, rolledBack: after } = comparable(states);
  const traffic = await readConnections(hosts.sessionOf, live, { recentRuns });
  const ends = { plan, ends: { before, after } };
  const replayed = { ...ends, states: [before], phases: [], changes: new Map() } as const;
  const uses = listLiveUses(ends, live, traffic);
  return [
    ...findCutConnections(replayed, uses, "rollback"),
    ...findUnlisted(ends, { live, traffic }, "rollback"),
  ];
}
