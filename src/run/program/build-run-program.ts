import { formatIPv4 } from "#ip/index.js";
import {
  type ConfigurationTree,
  err,
  type Failure,
  type Fleet,
  type Host,
  type HostId,
  hostId,
  ok,
  type Result,
} from "#model/index.js";
import { describeDifference, type Step } from "#plan/index.js";
import { ipv6Commands } from "#plan-file/index.js";
import type { HostStep, PersistItem, RunPhase, RunPolicy, RunProgram } from "#rollout/index.js";
import { deadlineBudget } from "./deadline.js";
import { choosePairs, expectCells } from "./expected-cells.js";
import { findHandwork, isOfPerson } from "./handwork.js";
import { openMeasured } from "./measured-cells.js";
import { say } from "./messages.js";
import { needsSystem, persistItems } from "./persist-items.js";
import { DEFAULT_POLICY } from "./policy.js";
import type { ReadyPlan } from "./ready-plan.js";
import { type StepCommands, stepCommands } from "./run-commands.js";
import { servicesToStop } from "./run-services.js";

/** What a program is built from besides the plan. */
export interface BuildRequest {
  readonly runId: string;
  readonly fleet: Fleet | null;
  readonly policy: Partial<RunPolicy>;
  /** The tree of the new configuration files; not asked for anything where nothing is to be written. */
  readonly openTree: () => Result<ConfigurationTree, Failure>;
  readonly systems: ReadonlyMap<string, string>;
}

/** Makes a proved plan ready to run: commands there and back, what is written at the end, what is measured in between, and how long it may take. */
export function buildRunProgram(ready: ReadyPlan, request: BuildRequest): Result<RunProgram, Failure> {
  const { plan, states } = ready;
  const phases = buildPhases(ready, request);
  if (!phases.ok) return phases;
  const policy = settlePolicy(phases.value, request.policy);
  if (!policy.ok) return policy;
  const changed = new Set(phases.value.flatMap(({ steps }) => steps.map(({ host }) => host)));
  const services = servicesToStop(plan.strategy ?? "live", request.fleet, changed);
  if (!services.ok) return services;
  const program = {
    runId: request.runId,
    fleet: plan.fleet,
    planDigest: plan.digest,
    strategy: plan.strategy ?? "live",
    hosts: fleetHosts(ready),
    baseline: expectCells(states[0], choosePairs(plan, states)),
    phases: phases.value,
    services: services.value,
    movingAddresses: (request.fleet?.clusters ?? []).flatMap(({ vip }) =>
      vip === null ? [] : formatIPv4(vip),
    ),
    policy: policy.value,
  };
  return ok(openMeasured(program, ready));
}

/** All hosts that the run speaks to, sorted: those of the fleet that the plan has a state of, or all of them where it knows no fleet. */
export function fleetHosts({ plan, states }: ReadyPlan): readonly HostId[] {
  const listed = plan.hosts.map(({ name }) => hostId(name));
  const planned = states[0].hosts;
  const known = listed.length > 0 ? listed.filter((host) => planned.has(host)) : [...planned.keys()];
  return known.filter((host) => !isOfPerson(states[0], host)).sort((a, b) => (a < b ? -1 : 1));
}

function buildPhases(ready: ReadyPlan, request: BuildRequest): Result<readonly RunPhase[], Failure> {
  const { plan, states } = ready;
  const pairs = choosePairs(plan, states);
  const persist = findPersist(ready, request);
  if (!persist.ok) return persist;
  const phases: RunPhase[] = [];
  for (const [index, phase] of ready.phases.entries()) {
    const steps: HostStep[] = [];
    for (const step of phase.steps.filter(({ host }) => !isOfPerson(states[0], host))) {
      const built = buildStep(ready, step, { index, persist: persist.value });
      if (!built.ok) return built;
      steps.push(built.value);
    }
    const [planned, after] = [plan.phases[index], states[index + 1]];
    if (planned === undefined || after === undefined)
      throw new RangeError(`phase ${index + 1} of the replay, which the plan does not have`);
    const handwork = findHandwork(ready, index, pairs);
    phases.push({
      ...(handwork === null ? {} : { handwork }),
      number: index + 1,
      steps: [...steps, ...stepsBeside(ready, index, persist.value)],
      gate: planned.gate,
      expected: expectCells(after, pairs),
    });
  }
  return ok(phases);
}

type Persist = ReadonlyMap<HostId, readonly PersistItem[]>;

function buildStep(
  ready: ReadyPlan,
  step: Step,
  { index, persist }: { readonly index: number; readonly persist: Persist },
): Result<HostStep, Failure> {
  const change = ready.changes.get(step.host);
  if (change === undefined) throw new RangeError(`a step of \`${step.host}\`, which does not change`);
  const commands = stepCommands(step, change);
  const [first, last] = [change.stages[step.fromStage], change.stages[step.toStage]];
  const hasNoWayBack = commands.revert.length === 0 && commands.forward.length > 0;
  if (hasNoWayBack && first !== undefined && last !== undefined && describeDifference(last, first).length > 0)
    return err(say.noWayBack(step.host, index + 1));
  const isLast = !ready.phases
    .slice(index + 1)
    .some(({ steps }) => steps.some(({ host }) => host === step.host));
  return ok(isLast ? withLastOf(ready, commands, persist) : { ...commands, persist: [] });
}

/** Hosts of which the data plane does not change have their step with the last phase: files are written there, and IPv6 changes. */
function stepsBeside(ready: ReadyPlan, index: number, persist: Persist): readonly HostStep[] {
  if (index + 1 < ready.phases.length) return [];
  const hosts = new Set([...persist.keys(), ...ipv6Hosts(ready)]);
  return [...hosts]
    .filter((host) => !ready.changes.has(host))
    .map((host) => withLastOf(ready, { host, forward: [], revert: [] }, persist))
    .filter((step) => step.persist.length + step.forward.length > 0);
}

/** What comes with the last step of a host: IPv6 behind its other commands, on both ways, and its files. */
function withLastOf(ready: ReadyPlan, commands: StepCommands, persist: Persist): HostStep {
  const { host, forward, revert } = commands;
  const ipv6 = ready.plan.ipv6?.find((each) => each.host === host);
  const own = ipv6 === undefined ? null : ipv6Commands(ipv6, ready.ends);
  return {
    host,
    forward: [...forward, ...(own?.forward ?? [])],
    revert: [...revert, ...(own?.revert ?? [])],
    persist: persist.get(host) ?? [],
  };
}

function ipv6Hosts({ plan }: ReadyPlan): readonly HostId[] {
  return (plan.ipv6 ?? []).flatMap(({ host, commands }) => (commands.length > 0 ? [hostId(host)] : []));
}

/** What is written to each host; a host whose network changes for good and whose files do not say so is refused. */
function findPersist(ready: ReadyPlan, request: BuildRequest): Result<Persist, Failure> {
  if ((request.policy.persist ?? DEFAULT_POLICY.persist) === "never") return ok(new Map());
  const { files } = ready.plan;
  const unwritable = findUnwritable(ready, request);
  if (unwritable !== null) return err(unwritable);
  const isIdle = ready.phases.length === 0 || files.length === 0;
  const tree = isIdle ? null : request.openTree();
  if (tree === null) return ok(new Map());
  if (!tree.ok) return tree;
  const persist = new Map<HostId, readonly PersistItem[]>();
  const changed = new Set([...ready.changes.keys(), ...ipv6Hosts(ready)]);
  for (const host of new Set(files.map((file) => hostId(file.host)))) {
    const own = files.filter((file) => file.host === host);
    // A system is asked for only where the network changes: what else stands in the modules is not Pointsman's to roll out.
    const wanted = changed.has(host) ? own : own.filter(({ dialect }) => dialect !== "nixos");
    const system = changed.has(host) ? (request.systems.get(host) ?? null) : null;
    const items = persistItems({ host, files: wanted, tree: tree.value, system });
    if (!items.ok) return items;
    persist.set(host, items.value);
  }
  return ok(persist);
}

/** Hosts of which nothing says how the change gets to their disks. */
function findUnwritable(ready: ReadyPlan, { systems }: BuildRequest): Failure | null {
  const { plan, changes, states } = ready;
  const filesOf = (host: HostId): typeof plan.files => plan.files.filter((file) => file.host === host);
  const unwritten = [...changes].filter(
    ([host, { stages }]) =>
      !isOfPerson(states[0], host) && changesForGood(stages) && filesOf(host).length === 0,
  );
  if (unwritten.length > 0) return say.nothingToWrite(unwritten.map(([host]) => host));
  const unbuilt = findUnbuilt(ready, systems);
  return unbuilt.length > 0 ? say.systemsMissing(unbuilt) : null;
}

/** Hosts whose change is only written by a NixOS system that nobody has named. */
export function findUnbuilt(ready: ReadyPlan, systems: ReadonlyMap<string, string>): readonly HostId[] {
  return [...new Set([...ready.changes.keys(), ...ipv6Hosts(ready)])].filter(
    (host) => !systems.has(host) && needsSystem(ready.plan.files.filter((file) => file.host === host)),
  );
}

function changesForGood(stages: readonly Host[]): boolean {
  const [first, last] = [stages[0], stages.at(-1)];
  return first !== undefined && last !== undefined && describeDifference(first, last).length > 0;
}

/** The deadline is what the phases need with all their patience; a shorter one that was given must let a gate pass at all, and cuts its patience. */
function settlePolicy(phases: readonly RunPhase[], given: Partial<RunPolicy>): Result<RunPolicy, Failure> {
  const wanted = { ...DEFAULT_POLICY, ...given };
  const budget = deadlineBudget(phases, wanted);
  const { deadlineSeconds = budget.patient } = given;
  if (deadlineSeconds < budget.least) return err(say.deadlineTooShort(deadlineSeconds, budget.least));
  if (wanted.pauses && wanted.order !== "one-by-one") return err(say.pausesAlone());
  return ok({ ...wanted, deadlineSeconds });
}
