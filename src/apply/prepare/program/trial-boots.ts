import {
  filesOf,
  type HostStep,
  type RunPhase,
  type RunPolicy,
  type RunProgram,
  type TrialBoot,
} from "#apply/engine/index.js";
import {
  effectOfPath,
  err,
  type Failure,
  type Fleet,
  grouped,
  type HostId,
  hostId,
  ok,
  type Result,
  roleOf,
  type Snapshot,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { allGuardedStepsOf, clustersOf, guardedStepsAt, isOfNames, listRenames } from "#plan/file/index.js";
import { ownedAddresses } from "#simulate/dataplane/index.js";
import { findBootBatch } from "./cluster-batches.js";
import { describeEdits } from "./describe-edits.js";
import { expectCells, type GatePair } from "./expected-cells.js";
import { say } from "./messages.js";
import type { ReadyPlan } from "./ready-plan.js";

/** A run without its trial boots. */
export interface BootedRun {
  readonly ready: ReadyPlan;
  readonly fleet: Fleet | null;
  readonly thisMachine: HostId | null;
  readonly phases: readonly RunPhase[];
  readonly pairs: readonly GatePair[];
  readonly policy: RunPolicy;
  /** The texts that the run replaces, by their digests. */
  readonly readOldTexts?: (() => ReadonlyMap<string, string>) | undefined;
}

/**
 * The hosts to reboot, agents before servers. Only a host that gets new files has anything to test, and the one that runs Pointsman is
 * left out. Refuses if one could not fall back to its old files while the others keep their new ones.
 */
export function chooseBoots(run: BootedRun): Result<Pick<RunProgram, "boots">, Failure> {
  const { ready, thisMachine, phases, policy } = run;
  const renaming = [...new Set(listRenames(ready.plan).map(({ host }) => hostId(host)))];
  const unbooted = renaming.filter((host) => policy.reboots === undefined || host === thisMachine);
  if (unbooted.length > 0) return err(say.needsReboot(unbooted, policy.reboots !== undefined));
  if (policy.reboots === undefined || phases.length === 0) return ok({});
  const written = stepsOf(phases).filter((step) => filesOf(step).length > 0 || isOfNixos(step));
  const hosts = [...new Set(written.map(({ host }) => host))].filter((host) => host !== thisMachine);
  if (hosts.length === 0) return err(say.nothingToReboot(written.length > 0));
  const oldTexts = run.readOldTexts?.() ?? new Map<string, string>();
  const kinds = grouped(hosts, (host) =>
    policy.reboots === "all" || renaming.includes(host) ? host : kindOf(run, host, oldTexts),
  );
  const chosen: HostId[] = [];
  for (const kind of kinds) {
    const host = kind.find((each) => findObstacle(run, each) === null);
    if (host === undefined) return err(say.noTrialBoot(kind[0], findObstacle(run, kind[0]) ?? ""));
    chosen.push(host);
  }
  const boots = chosen.map((host) => ({ host, ...findBootBatch(ready, host) }));
  const isServer = ({ host, turn }: TrialBoot): number =>
    Number(turn?.servers.some((each) => each.host === host) === true);
  return ok({ boots: boots.toSorted((one, other) => isServer(one) - isServer(other)) });
}

function stepsOf(phases: readonly RunPhase[], host?: HostId): readonly HostStep[] {
  return phases.flatMap(({ steps }) => steps).filter((step) => host === undefined || step.host === host);
}

function isOfNixos({ persist }: HostStep): boolean {
  return persist.some(({ kind }) => kind === "nixos-system");
}

/** Hosts of one kind have the same roles and system, the same names for their NICs, and get the same change. */
function kindOf(
  { ready, fleet, phases }: BootedRun,
  host: HostId,
  oldTexts: ReadonlyMap<string, string>,
): string {
  const { os, role } = fleet?.hosts.find(({ id }) => id === host) ?? {};
  const roles = clustersOf(ready.plan).map((cluster) => roleOf(cluster, host));
  const edits = describeEdits(ready, host, stepsOf(phases, host), oldTexts);
  const nics = ready.states[0].segments.flatMap(({ ports }) => ports.filter((port) => port.host === host));
  return JSON.stringify([os, role, roles, edits, nics.map(({ link }) => link).toSorted()]);
}

/** What these commands change lives in the cluster or in files that the host's record does not hold. */
const OUTLIVES_FILES = /^(?:etcd-|kubeadm-(?!handover)|node-(?:settings|backend|cni))/;

function findObstacle(run: BootedRun, host: HostId): string | null {
  const { ready, fleet, phases } = run;
  const own = stepsOf(phases, host);
  const os = (
    fleet?.hosts.find(({ id }) => id === host) ?? ready.plan.hosts.find(({ name }) => name === host)
  )?.os;
  if (os === "nixos" || own.some(isOfNixos)) return say.whyNoBoot.nixos();
  if (os === "openwrt") return say.whyNoBoot.openwrt();
  const isOfCluster =
    own.some(({ forward }) => forward.some(([command]) => OUTLIVES_FILES.test(command))) ||
    allGuardedStepsOf(ready.plan).some(
      (step) => step.host === host && step.pass !== undefined && !isOfNames(step),
    );
  if (isOfCluster) return say.whyNoBoot.cluster();
  const unproved = findUnprovedNeighbour(run, host);
  return unproved === undefined ? findLostFlow(run, host) : say.whyNoBoot.unproved(unproved);
}

/**
 * A guarded step that comes before the host's own has been tested beside its old files. One for the next boot has no effect yet,
 * and no other host sees the name of a NIC. Steps for names leave the network alone.
 */
function findUnprovedNeighbour({ ready, phases }: BootedRun, host: HostId): HostId | undefined {
  const renaming = new Set(listRenames(ready.plan).map((each) => each.host));
  const first = phases.findIndex(({ steps }) => steps.some((step) => step.host === host));
  const later = phases
    .slice(first)
    .filter(({ number }) => !guardedStepsAt(ready.plan, number - 1).some(isOfNames));
  return stepsOf(later).find(({ host: other, guarded }) => {
    const isForBoot =
      guarded?.files.length && guarded.files.every(({ path }) => effectOfPath(path).kind === "boot");
    return other !== host && guarded !== undefined && !isForBoot && !renaming.has(other);
  })?.host;
}

/** Simulates the host as it was before the run, beside the others as they are after it. */
function findLostFlow({ ready: { states }, pairs, fleet }: BootedRun, id: HostId): string | null {
  const [start, end = start] = [states[0], states.at(-1)];
  const old = start.hosts.get(id);
  if (old === undefined) return null;
  const mixed: Snapshot = { ...end, hosts: new Map(end.hosts).set(id, old) };
  const [own, present] = [new Set(ownedAddresses([old])), new Set(ownedAddresses([...mixed.hosts.values()]))];
  const gateways = new Set(old.routes.map(({ gateway }) => gateway));
  const ofHost = pairs.filter(
    ({ from, to }) => own.has(to) || (from === id && (present.has(to) || gateways.has(to))),
  );
  const isNode = fleet?.hosts.find((host) => host.id === id)?.role === "node";
  const needed = [
    ...listDelivered(start, ofHost),
    ...listDelivered(end, listDelivered(start, isNode ? [] : pairs)),
  ];
  const kept = new Set(listDelivered(mixed, needed));
  const lost = needed.find((pair) => !kept.has(pair));
  return lost === undefined ? null : say.whyNoBoot.lost(lost.from, formatIp(lost.to));
}

function listDelivered(state: Snapshot, pairs: readonly GatePair[]): readonly GatePair[] {
  const cells = expectCells(state, pairs).filter(({ expected }) => expected === "delivered");
  const delivered = new Set(cells.map(({ from, to }) => `${from} ${to}`));
  return pairs.filter(({ from, to }) => delivered.has(`${from} ${formatIp(to)}`));
}

/** The files that act only at boot, on the hosts that are not rebooted. */
export function listUntestedAtBoot(
  phases: readonly RunPhase[],
  boots: readonly TrialBoot[] = [],
): readonly { readonly host: HostId; readonly path: string }[] {
  const files = stepsOf(phases).flatMap((step) =>
    filesOf(step).flatMap(({ path }) =>
      effectOfPath(path).kind === "boot" ? { host: step.host, path } : [],
    ),
  );
  return files.filter(({ host }) => !boots.some((boot) => boot.host === host));
}
