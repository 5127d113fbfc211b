import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import {
  DEFAULT_POLICY,
  deadlineBudget,
  expectCells,
  findRunbookOnly,
  GUARDED_GATE,
  isOfPerson,
  type ReadyPlan,
  reachableAddresses,
  readReadyPlan,
  touchesNodes,
} from "#apply/prepare/index.js";
import { defaultPlaces, type LabPlaces, labDown, requireDrivers, slowness } from "#hosts/lab/index.js";
import {
  err,
  type Failure,
  factsOfService,
  fixedAddresses,
  type Host,
  type HostId,
  hostId,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { allGuardedStepsOf, clustersOf, guardedStepsOf } from "#plan/file/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { findDrivers } from "../lab/find-drivers.js";
import { asResult } from "../lab/lab.js";
import { observeReplica } from "./evaluate-replica.js";
import { type Fault, listFaults, pickFaults, type Victim } from "./fault.js";
import { canSendPings, type WatchedFlow } from "./flow-watch.js";
import { say } from "./messages.js";
import type { Rehearsal, RehearsedRun } from "./rehearsal.js";
import { type BootOptions, type Replica, replicaOfBootedHosts, replicaOfNamespaces } from "./replica.js";
import { type PlayedRun, runOnce, type Stage } from "./run-once.js";
import { standIn } from "./stand-in.js";

/** What to rehearse. */
export interface RehearseRequest extends BootOptions {
  readonly planPath: string;
  /** The replica's hosts boot from this fleet's files. If null, they are namespaces with only the network. */
  readonly fleetFile: string | null;
  /** The number of faults. With none, there is only the clean run. */
  readonly faults: number | "all";
  /** The command line that starts this program, up to the subcommand. The plan is applied by a separate process, which can be killed. */
  readonly program: readonly [string, ...string[]];
  /** Called before the replica of each run is built. */
  readonly onStart?: (fault: Fault | null) => void;
  /** Called with each event of a run, as `apply --events` writes it. */
  readonly onEvent?: (event: unknown) => void;
  /** Called as each run ends. */
  readonly onRun: (run: RehearsedRun) => void;
  /** On abort, the replica is torn down and the runs so far form the result. */
  readonly signal: AbortSignal;
  readonly places?: LabPlaces;
}

/** More flows add no information and slow the machine down. */
const MAX_FLOWS = 60;

/**
 * Applies a plan to a local replica of its network: once without faults, then once per fault. Each run gets a new replica, which is
 * removed completely afterwards.
 */
export async function rehearse(request: RehearseRequest): Promise<Result<Rehearsal, Failure>> {
  const ready = readReadyPlan(request.planPath);
  if (!ready.ok) return ready;
  const refusal = findRefusal(ready.value, request);
  if (refusal !== null) return err(refusal);
  if (!canSendPings()) return err(say.noSender());
  const { before, after } = ready.value.ends;
  const drivers = findDrivers([...before.hosts.values(), ...after.hosts.values()], before.segments);
  const supported = await asResult(() =>
    requireDrivers(
      drivers,
      request.fleetFile === null ? "netns" : "systemd",
      clustersOf(ready.value.plan).length > 0,
    ),
  );
  if (!supported.ok) return supported;
  const folder = mkdtempSync(join(tmpdir(), "pointsman-rehearsal-"));
  try {
    const stage = await setStage(request, ready.value, folder);
    if (!stage.ok) return stage;
    return await asResult(() => runAll(request, ready.value, stage.value));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function findRefusal(
  ready: ReadyPlan,
  { planPath, fleetFile, withoutKubernetes }: RehearseRequest,
): Failure | null {
  const { plan, phases, changes, states } = ready;
  if (plan.fix !== undefined) return say.isFix();
  if (plan.guarded !== undefined && fleetFile === null) return say.noTools(planPath);
  if (phases.length === 0 && plan.guarded === undefined) return say.nothingToRehearse(planPath);
  const wiring = [...states[0].hosts.keys()].find(isWiringHost);
  if (wiring !== undefined) return say.noTwin(`the wiring changes at \`${wiring}\``);
  const way = { changes: [...changes.values()], phases };
  const [refused] = findRunbookOnly({ ...way, strategy: plan.strategy ?? "live" });
  if (refused !== undefined) return say.notApplied(refused.message);
  if (allGuardedStepsOf(plan).some(({ pass }) => pass === "pools" || pass === "old-vip"))
    return say.noBalancer();
  if (!touchesNodes(ready)) return null;
  if (fleetFile === null) return say.noNodes(planPath);
  const needsCluster = [...states[0].hosts.values()].some(
    ({ owners }) => factsOfService(owners?.service).storesAddresses,
  );
  return withoutKubernetes && needsCluster ? say.noCluster(planPath) : null;
}

async function runAll(request: RehearseRequest, ready: ReadyPlan, stage: Stage): Promise<Rehearsal> {
  const runs: RehearsedRun[] = [];
  const play = async (fault: Fault | null): Promise<PlayedRun | null> => {
    request.onStart?.(fault);
    const played = await runUnlessStopped(stage, fault);
    if (played === null) return null;
    request.onRun(played.run);
    runs.push(played.run);
    return played;
  };
  const clean = await play(null);
  // Injecting faults is pointless if the plan fails even without them.
  const faults = clean?.run.isAsPromised === true ? listFaults(victimsOf(ready), clean.entries) : [];
  const chosen = request.faults === "all" ? faults : pickFaults(faults, request.faults);
  let last = clean;
  for (const fault of chosen) {
    if (last === null) break;
    last = await play(fault);
  }
  return {
    planDigest: ready.plan.digest,
    hosts: ready.states[0].hosts.size,
    runs,
    wasInterrupted: last === null,
  };
}

/** Returns null if the run was aborted. Neither such a run nor its errors say anything about the plan. */
async function runUnlessStopped(stage: Stage, fault: Fault | null): Promise<PlayedRun | null> {
  if (stage.signal.aborted) return null;
  try {
    const played = await runOnce(stage, fault);
    return stage.signal.aborted ? null : played;
  } catch (error) {
    if (!stage.signal.aborted) throw error;
    // Reports any part of the replica that could not be removed.
    await labDown(stage.twin.specification.name, stage.places);
    return null;
  }
}

async function setStage(
  { planPath, fleetFile, program, signal, onEvent, places = defaultPlaces(), ...options }: RehearseRequest,
  ready: ReadyPlan,
  folder: string,
): Promise<Result<Stage, Failure>> {
  const name = `rehearsal-${process.pid}`;
  const place = { name, places };
  const replica =
    fleetFile === null
      ? replicaOfNamespaces(ready, place)
      : await replicaOfBootedHosts(ready, fleetFile, place, options);
  if (!replica.ok) return replica;
  let runs = 0;
  return ok({
    twin: replica.value,
    places,
    program,
    flows: chooseFlows(ready),
    planPath: resolve(planPath),
    newStateFolder: () => {
      runs += 1;
      return join(folder, String(runs));
    },
    helpPerson: (event, stateFolder) => standIn(event, { ready, lab: name, places, stateFolder }),
    onEvent,
    observe: () => observeReplica(name, places, ready),
    deadlineSeconds: deadlineOf(ready, replica.value),
    signal,
  });
}

/** Allows for gates that do not pass on the first attempt. */
const SLACK_SECONDS = 30;

/** Short, since faults are waited out. A stand-in restarts within the slack, but a real control plane or a slow kernel may not. */
function deadlineOf(ready: ReadyPlan, { specification }: Replica): number | null {
  if (slowness() > 1 || (specification.clusters !== undefined && touchesNodes(ready))) return null;
  const isGuarded = ready.plan.guarded !== undefined;
  const gates = [...ready.plan.phases.map(({ gate }) => gate), ...(isGuarded ? [GUARDED_GATE] : [])];
  const phases = gates.map((gate) => ({ gate, steps: [] }));
  return (
    deadlineBudget(phases, DEFAULT_POLICY).least + SLACK_SECONDS * (isGuarded || touchesNodes(ready) ? 2 : 1)
  );
}

/**
 * Flows between all pairs of changing hosts, to the first address that the destination keeps. Then flows to the other hosts, up to a
 * useful limit.
 */
function chooseFlows({ plan, states, changes }: ReadyPlan): readonly WatchedFlow[] {
  const [before] = states;
  const after = states.at(-1) ?? before;
  const kept = [...before.hosts.values()].flatMap((host) => {
    const [to] = keptAddresses(host, after);
    return to === undefined ? [] : [{ owner: host.id, to }];
  });
  const guarded = new Set(guardedStepsOf(plan).map(({ host }) => host));
  const isMoving = (id: HostId): boolean => changes.has(id) || guarded.has(id);
  const works = workingAt([before, after], kept);
  const flows = [...before.hosts.keys()].flatMap((from) =>
    kept
      .filter(({ owner, to }) => owner !== from && works(from, to))
      .map(({ owner, to }): WatchedFlow => ({ from, to: formatIp(to), owner })),
  );
  const weight = ({ from, owner }: WatchedFlow): number => Number(isMoving(from)) + Number(isMoving(owner));
  return flows.toSorted((one, other) => weight(other) - weight(one)).slice(0, MAX_FLOWS);
}

function keptAddresses(host: Host, after: Snapshot): readonly Ip[] {
  const later = new Set(fixedAddresses(after.hosts.get(host.id)).map(({ ip }) => ip));
  return reachableAddresses([host])
    .flatMap((text) => parseIp(text) ?? [])
    .filter((ip) => later.has(ip));
}

/** Whether the model predicts that a pair works both before and after the change. Other pairs have nothing to lose. */
function workingAt(
  states: readonly Snapshot[],
  targets: readonly { readonly to: Ip }[],
): (from: HostId, to: Ip) => boolean {
  const delivered = states.map((state) => {
    const pairs = [...state.hosts.keys()].flatMap((from) => targets.map(({ to }) => ({ from, to })));
    const cells = expectCells(state, pairs).filter(({ expected }) => expected === "delivered");
    return new Set(cells.map(({ from, to }) => `${from} ${to}`));
  });
  return (from, to) => delivered.every((pairs) => pairs.has(`${from} ${formatIp(to)}`));
}

function victimsOf({ plan, phases, states }: ReadyPlan): readonly Victim[] {
  const [before] = states;
  return [...phases.map(({ steps }) => steps), ...(plan.guarded?.batches ?? [])].flatMap((steps, index) => {
    const first = steps.map(({ host }) => hostId(host)).find((host) => !isOfPerson(before, host));
    const host = first === undefined ? undefined : before.hosts.get(first);
    const link = host?.links.find(({ type }) => type.kind === "ethernet");
    return host === undefined || link === undefined
      ? []
      : [{ phase: index + 1, host: host.id, link: link.name }];
  });
}
