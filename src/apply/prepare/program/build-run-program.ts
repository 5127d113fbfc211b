import {
  type HostStep,
  NEW_SYSTEM,
  type RunPhase,
  type RunPolicy,
  type RunProgram,
} from "#apply/engine/index.js";
import {
  err,
  type Failure,
  type Fleet,
  grouped,
  type HostId,
  hostId,
  ok,
  type Result,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import {
  clustersOf,
  guardedStepsOf,
  listRunSteps,
  type PlanFile,
  stopsFor,
  type Ways,
} from "#plan/file/index.js";
import { findTightClusters, statesOf } from "#plan/search/index.js";
import { findBatches, findStarts, listPodNetworks, touchesNodes } from "./cluster-batches.js";
import { deadlineBudget } from "./deadline.js";
import { choosePairs, expectCells, type GatePair } from "./expected-cells.js";
import { withAwaited } from "./find-awaited.js";
import { findPersist, findUnbuilt, type Persist, type WriteRequest } from "./find-persist.js";
import { fitWaits } from "./fit-waits.js";
import { buildEarlySteps, buildGuardedPhases } from "./guarded-phases.js";
import { buildHostStep } from "./host-step.js";
import { findManualSteps, isOfPerson, withSwitchTurn } from "./manual-steps.js";
import { openMeasured } from "./measured-cells.js";
import { say } from "./messages.js";
import { findNewVips } from "./new-vip.js";
import { choosePeers, type GatePeers } from "./peers.js";
import { DEFAULT_POLICY, FIX_POLICY } from "./policy.js";
import type { ReadyPlan } from "./ready-plan.js";
import { servicesToStop } from "./services-to-stop.js";
import { withTimeLimits } from "./time-limits.js";
import { type BootedRun, chooseBoots } from "./trial-boots.js";

/** What a program is built from besides the plan. */
export interface BuildRequest extends WriteRequest, Pick<BootedRun, "readOldTexts"> {
  readonly runId: string;
  readonly fleet: Fleet | null;
  /** The host that runs Pointsman, and is therefore not rebooted. Missing: none. */
  readonly thisMachine?: HostId | null;
  /** The run saves no snapshot of etcd. */
  readonly skipsSnapshot?: boolean;
}

/** Prepares a proved plan to run: forward and rollback commands, what is written at the end, what is measured in between, and timeouts. */
export function buildRunProgram(ready: ReadyPlan, request: BuildRequest): Result<RunProgram, Failure> {
  const { plan, states } = ready;
  const needsAllNodes = touchesNodes(ready) || guardedStepsOf(plan).some(({ pass }) => pass === "servers");
  if (request.policy.onFailure === "keep-confirmed" && needsAllNodes) return err(say.noHalfWay());
  const peers = choosePeers(ready, request.policy);
  const pairs = choosePairs(plan, states, peers);
  let tree: ReturnType<BuildRequest["openTree"]> | undefined;
  const phases = buildPhases(ready, { ...request, openTree: () => (tree ??= request.openTree()) }, pairs);
  if (!phases.ok) return phases;
  const activates = phases.value.some(({ steps }) => steps.some((step) => step.guarded !== undefined));
  if (activates && request.policy.persist === "never") return err(say.noGuardedTrial());
  const baseline = expectCells(states[0], pairs);
  const guarded = buildGuardedPhases(ready, request, phases.value.at(-1)?.expected ?? baseline);
  if (!guarded.ok) return guarded;
  const all = [...phases.value, ...guarded.value];
  const policy = settlePolicy(all, { ...(plan.fix && FIX_POLICY), ...request.policy });
  if (!policy.ok) return policy;
  const strategy = plan.strategy ?? "live";
  const changed = phases.value.flatMap(({ steps }) => steps.map(({ host }) => host));
  const services = servicesToStop(
    strategy,
    request.fleet,
    states[0],
    stopsFor(strategy, ready.steps.flat(), changed),
  );
  if (!services.ok) return services;
  const { fleet, thisMachine = null, readOldTexts } = request;
  const boots = chooseBoots({
    ready,
    fleet,
    thisMachine,
    phases: all,
    pairs,
    policy: policy.value,
    readOldTexts,
  });
  if (!boots.ok) return boots;
  const program = {
    runId: request.runId,
    fleet: plan.fleet,
    planDigest: plan.digest,
    strategy,
    hosts: fleetHosts(ready),
    baseline,
    ...countSample(peers),
    phases: all,
    services: services.value,
    ...boots.value,
    movingAddresses: [
      ...(request.fleet?.clusters ?? []).flatMap(({ vip }) => (vip === null ? [] : formatIp(vip))),
      ...findNewVips(ready),
    ],
    ...electedIn(ready),
    ...clusterFacts(ready),
    policy: policy.value,
    ...(plan.fix && { fix: { keepsQuorum: false } }),
  };
  const timed = withTimeLimits(program, request.policy);
  return ok(openMeasured(fitWaits(withAwaited(timed, ready), ready), ready));
}

/** Hosts with the same elected addresses share an entry. */
export function electedIn({ states: [start] }: ReadyPlan): Pick<RunProgram, "elected"> {
  const all = [...start.hosts.values()].flatMap(({ id, elected }) =>
    elected === undefined ? [] : { id, addresses: elected.map(({ ip }) => formatIp(ip)) },
  );
  const elected = grouped(all, ({ addresses }) => addresses.join()).map((same) => ({
    hosts: same.map(({ id }) => id),
    addresses: same[0].addresses,
  }));
  return elected.length === 0 ? {} : { elected };
}

/**
 * Why `buildRunProgram` would refuse a new plan under the default options; null if it would not. Works out no gates, reads no files and
 * takes it that NixOS systems can be built.
 */
export function foreseeRefusal(plan: PlanFile, ways: Ways, fleet: Fleet | null): Failure | null {
  const [start = ways.ends.before, ...later] = statesOf(ways.ends.before, ways.phases, ways.changes);
  const ready: ReadyPlan = {
    ...ways,
    text: "",
    plan,
    steps: listRunSteps(plan, ways),
    states: [start, ...later],
  };
  const systems = new Map(findUnbuilt(ready, new Map()).map((host) => [host, NEW_SYSTEM]));
  const request = { runId: "", fleet, policy: {}, openTree: () => ok(null), systems };
  const parts = [
    buildPhases(ready, request, []),
    buildGuardedPhases(ready, request, []),
    ...(fleet === null ? [] : [servicesToStop(plan.strategy ?? "live", fleet, start, () => false)]),
  ];
  return parts.flatMap((part) => (part.ok ? [] : [part.error]))[0] ?? null;
}

/** All hosts that the run contacts, sorted: the fleet's hosts for which the plan has a state, or all of them if it knows no fleet. */
export function fleetHosts({ plan, states }: ReadyPlan): readonly HostId[] {
  const listed = plan.hosts.map(({ name }) => hostId(name));
  const planned = states[0].hosts;
  const known = listed.length > 0 ? listed.filter((host) => planned.has(host)) : [...planned.keys()];
  return known.filter((host) => !isOfPerson(states[0], host)).sort((a, b) => (a < b ? -1 : 1));
}

function buildPhases(
  ready: ReadyPlan,
  request: BuildRequest,
  pairs: readonly GatePair[],
): Result<readonly RunPhase[], Failure> {
  const { plan, states } = ready;
  const persist = findPersist(ready, request);
  if (!persist.ok) return persist;
  const tight = new Set(findTight(ready).flatMap(({ members }) => members));
  const phases: RunPhase[] = [];
  for (const [index, planned] of plan.phases.entries()) {
    const steps = buildSteps(ready, index, persist.value, request);
    if (!steps.ok) return steps;
    const after = states[index + 1];
    if (after === undefined) throw new RangeError(`phase ${index + 1} is missing from the plan's replay`);
    const handwork = findManualSteps(ready, index, pairs);
    const turns = findBatches(ready, index);
    const stopsTightMember =
      plan.strategy === "rolling-stop" &&
      !planned.isTrial &&
      turns.length === 0 &&
      steps.value.some(({ host }) => tight.has(host) && ready.changes.has(host));
    phases.push({
      ...(handwork === null ? {} : { handwork }),
      ...(turns.length === 0 ? {} : { turns }),
      ...(planned.isTrial && { isTrial: true }),
      number: index + 1,
      steps: steps.value.map((step) => withSwitchTurn(step, index + 1, plan.switchSteps)),
      gate: stopsTightMember ? tighten(planned.gate) : planned.gate,
      expected: expectCells(after, pairs),
    });
  }
  return ok(phases);
}

function countSample(peers: GatePeers): Pick<RunProgram, "sample"> {
  const pairs = [...peers.values()].reduce((sum, { size }) => sum + size - 1, 0) / 2;
  const allPairs = (peers.size * (peers.size - 1)) / 2;
  return pairs < allPairs ? { sample: { pairs, allPairs } } : {};
}

function findTight({ plan, changes, states }: ReadyPlan): ReturnType<typeof findTightClusters> {
  const strategy = plan.strategy ?? "live";
  return findTightClusters({
    clusters: clustersOf(plan),
    strategy,
    changes: [...changes.values()],
    before: states[0],
  });
}

/** Facts that only apply to a run in which members are temporarily down, or their pod network moves. */
export function clusterFacts(ready: ReadyPlan): Pick<RunProgram, "podNetworks" | "tightClusters" | "starts"> {
  const starts = findStarts(ready);
  const tightClusters = findTight(ready).map(({ cluster }) => cluster);
  const followsNodes = [...ready.changes.values()].some(({ operations }) =>
    operations.some((each) => each.kind === "owner-acts" && each.announced !== null && !each.isLease),
  );
  return {
    ...(touchesNodes(ready) || followsNodes ? { podNetworks: listPodNetworks(ready) } : {}),
    ...(starts.length === 0 ? {} : { starts }),
    ...(tightClusters.length === 0 ? {} : { tightClusters }),
  };
}

function buildSteps(
  ready: ReadyPlan,
  index: number,
  persist: Persist,
  { systems, policy, openTree, skipsSnapshot = false }: BuildRequest,
): Result<readonly HostStep[], Failure> {
  const early = buildEarlySteps(ready, index, openTree);
  if (!early.ok) return early;
  const steps = [...early.value];
  const outlivesBoot = touchesNodes(ready);
  for (const step of (ready.steps[index] ?? []).filter(({ place }) => place === "host")) {
    const built = buildHostStep(ready, {
      step,
      index,
      persist: persist.get(step.host) ?? [],
      system: systems.get(step.host),
      outlivesBoot,
      skipsSnapshot,
      isTemporary: policy.persist === "never",
    });
    if (!built.ok) return built;
    if (!step.isManual || built.value.forward.length + built.value.persist.length > 0)
      steps.push(built.value);
  }
  return ok([...steps, ...buildFileSteps(ready, index, persist)]);
}

/** A host of which only files change gets them in the last phase. */
export function buildFileSteps({ steps }: ReadyPlan, index: number, persist: Persist): readonly HostStep[] {
  if (index + 1 < steps.length) return [];
  const changed = new Set(steps.flat().map(({ host }) => host));
  const others = [...persist].filter(([host, items]) => !changed.has(host) && items.length > 0);
  return others.map(([host, items]) => ({ host, forward: [], revert: [], persist: items }));
}

/**
 * The deadline is what the phases need with their full timeouts. A shorter one that was given must still let a gate pass, and reduces
 * the gate's timeout.
 */
function settlePolicy(phases: readonly RunPhase[], given: Partial<RunPolicy>): Result<RunPolicy, Failure> {
  const wanted = { ...DEFAULT_POLICY, ...given };
  const budget = deadlineBudget(phases, wanted);
  const { deadlineSeconds = budget.patient } = given;
  if (deadlineSeconds < budget.least) return err(say.deadlineTooShort(deadlineSeconds, budget.least));
  if (wanted.pauses && wanted.order !== "one-by-one") return err(say.pausesAlone());
  return ok({ ...wanted, deadlineSeconds, ...(given.logWatchSeconds === undefined && { readsLogs: true }) });
}

/**
 * While a member of a tight cluster is stopped, the quorum has no spare: the gate must agree as many times, but with a short settling
 * time and timeout.
 */
const TIGHT = { settleSeconds: 1, timeoutSeconds: 30 };

function tighten(gate: RunPhase["gate"]): RunPhase["gate"] {
  return {
    consecutive: gate.consecutive,
    settleSeconds: Math.min(gate.settleSeconds, TIGHT.settleSeconds),
    timeoutSeconds: Math.min(gate.timeoutSeconds, TIGHT.timeoutSeconds),
  };
}
