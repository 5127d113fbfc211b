import {
  type CommandsByHand,
  type HostStep,
  type ManualTurn,
  NEW_SYSTEM,
  phaseRecord,
  type RunbookPhase,
  type RunbookProgram,
  type RunbookRecord,
  type RunbookTask,
  START_SECONDS,
} from "#apply/engine/index.js";
import { type CommandWords, factsOfService, type HostId, hostId, need, ok } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { buildRunStep, provedFilesOf, type RunStep } from "#plan/file/index.js";
import { type Action, isOfNode, isOnlyFlannel } from "#plan/steps/index.js";
import { buildFileSteps, clusterFacts, electedIn } from "./build-run-program.js";
import { findBatches, touchesNodes } from "./cluster-batches.js";
import { findUnbuilt, itemsByHost, type Persist } from "./find-persist.js";
import { buildEarlySteps, buildGuardedStep, GUARDED_GATE } from "./guarded-phases.js";
import { buildHostStep, type PlacedStep } from "./host-step.js";
import { withSwitchTurn } from "./manual-steps.js";
import { lacksCommand } from "./mixed-manual-steps.js";
import { findNewVips } from "./new-vip.js";
import type { ReadyPlan } from "./ready-plan.js";
import { stateFoldersOf } from "./state-folders.js";
import { limitStep } from "./time-limits.js";

/** How a runbook may differ from `apply`. */
export interface RunbookOptions {
  /** The operator moves kubeadm's nodes, because the host program has refused one. */
  readonly manualKubeadm?: boolean;
}

interface Planned extends RunbookOptions {
  readonly ready: ReadyPlan;
}

interface Building extends Planned {
  readonly runId: string;
  readonly persist: Persist;
  readonly systems: ReadonlyMap<string, string>;
}

/** The steps of `buildRunProgram`, for any plan: what `apply` would refuse is left to the operator. */
export function buildRunbookProgram(ready: ReadyPlan, options: RunbookOptions): RunbookProgram {
  const { plan, states } = ready;
  const runId = `runbook-${plan.digest.replace(/[^0-9a-f]/g, "").slice(-8)}`;
  const rebuilt = findUnbuilt(ready, new Map());
  const systems = new Map(rebuilt.map((host) => [host, NEW_SYSTEM]));
  const manualFiles = findManualFiles({ ...options, ready });
  const files = plan.files
    .filter((file) => !manualFiles.some(({ host, path }) => host === file.host && path === file.path))
    // The operator puts the modules in place, to build them.
    .map((file) => (file.dialect === "nixos" ? { ...file, at: null } : file));
  const persist = need(itemsByHost({ ...ready, plan: { ...plan, files } }, null, systems));
  const building = { ...options, ready, runId, persist, systems };
  const { starts = [], podNetworks = [] } = clusterFacts(ready);
  const vips = [...states[0].hosts.values()].flatMap(({ owners }) => owners?.virtualAddresses ?? []);
  return {
    runId,
    phases: [
      ...plan.phases.map(({ gate }, index) => ({ ...buildPhase(building, index), gate })),
      ...buildGuardedPhases(building),
    ],
    starts,
    keep: [...new Set([...vips.map(formatIp), ...findNewVips(ready), ...podNetworks])],
    ...electedIn(ready),
    rebuilt,
    manualFiles,
    stateFolders: [...stateFoldersOf(plan.hosts)].map(([host, folder]) => ({ host: hostId(host), folder })),
  };
}

/** A daemon or a node loads all its files at once, so one without a known path makes the others manual too. */
function findManualFiles(planned: Planned): RunbookProgram["manualFiles"] {
  const { plan, steps } = planned.ready;
  const restarts = new Map(
    steps.flat().flatMap((step) => (step.hasLastRestart ? [[step.host, step] as const] : [])),
  );
  const files = provedFilesOf(plan)
    .filter(({ dialect }) => dialect !== "nixos")
    .map((file) => ({ ...file, isEarly: file.dialect === "k3s" && restarts.has(hostId(file.host)) }));
  const unplaced = files.filter(({ at }) => at === null);
  return files.filter(({ host, isEarly }) => {
    if (unplaced.some((other) => other.host === host && other.isEarly === isEarly)) return true;
    const step = restarts.get(hostId(host));
    return isEarly && step?.forward.some((action) => isManual(planned, step, action));
  });
}

function buildPhase(building: Building, index: number): Omit<RunbookPhase, "gate"> {
  const { ready, runId, persist, systems } = building;
  const number = index + 1;
  const id = phaseRecord(runId, number, 0);
  const outlivesBoot = touchesNodes(ready);
  const records = need(buildEarlySteps(ready, index, () => ok(null))).map(
    (step): RunbookRecord => ({ kind: "record", id, step: limitStep(step, START_SECONDS, {}) }),
  );
  const manual = new Map<HostId, ManualTurn>();
  for (const step of ready.steps[index] ?? []) {
    const placed = {
      step,
      index,
      persist: persist.get(step.host) ?? [],
      system: systems.get(step.host),
      outlivesBoot,
      skipsSnapshot: false,
      // A plan between two snapshots has no files either, and a host with a static gateway would refuse the check of a lease.
      isTemporary: ready.plan.files.length === 0,
    };
    if (step.forward.some((action) => isManual(building, step, action))) {
      // As in `apply`, the files follow a manual step in a record of their own.
      const last = need(buildHostStep(ready, { ...placed, step: { ...step, isManual: true } }));
      if (step.place === "host" && hasWork(last)) records.push({ kind: "record", id, step: last });
      const forward = splitStep(building, { ...placed, persist: [] });
      manual.set(step.host, { forward, rollback: listRollback(building, step, forward) });
    } else {
      const record = buildRecord(building, placed, id);
      if (hasWork(record.step)) records.push(record);
      const forward = buildByHand(building, placed, id);
      manual.set(step.host, { forward, rollback: listRollback(building, step, forward) });
    }
  }
  for (const step of buildFileSteps(ready, index, persist)) records.push({ kind: "record", id, step });
  const between = [...manual.values()].flatMap(({ forward }) =>
    forward.filter((task) => task.kind === "record"),
  );
  const steps = [...between, ...records].map(({ step }) => step);
  return { number, steps, records, manual, turns: findBatches(ready, index), expected: [] };
}

function buildGuardedPhases({ ready: { plan }, runId, systems }: Building): readonly RunbookPhase[] {
  return (plan.guarded?.batches ?? []).map((batch, index) => {
    const number = plan.phases.length + index + 1;
    const id = phaseRecord(runId, number, 0);
    const steps = batch.map((planned) =>
      limitStep(need(buildGuardedStep(planned, null, systems, [])), START_SECONDS, {}),
    );
    const records = steps.map((step): RunbookRecord => ({ kind: "record", id, step }));
    return { number, isGuarded: true, steps, records, manual: new Map(), gate: GUARDED_GATE, expected: [] };
  });
}

function hasWork({ forward, revert, persist, guarded }: HostStep): boolean {
  return forward.length + revert.length + persist.length > 0 || guarded !== undefined;
}

function isManual(planned: Planned, step: RunStep, action: Action): boolean {
  return (
    lacksCommand(action, step.change, planned.ready.plan.strategy) || isMoveByHand(planned, step, action)
  );
}

function isMoveByHand(planned: Planned, step: RunStep, action: Action): boolean {
  if (action.kind !== "service" || isOnlyFlannel(action.operation)) return false;
  return isOfNode(action.operation) && movesByHand(planned, step);
}

/** `kubeadm-move` fails unless the API server comes back, which only `live` ensures. Its timer would then undo the move. */
function movesByHand({ ready, manualKubeadm }: Planned, { change }: RunStep): boolean {
  const { storesAddresses } = factsOfService(change.stages[0]?.owners?.service);
  return storesAddresses && (manualKubeadm === true || ready.plan.strategy !== "live");
}

/** The host program cannot wait for the operator, so the commands between two manual actions are a record of their own. */
function splitStep(building: Building, placed: PlacedStep): readonly RunbookTask[] {
  const { step, index } = placed;
  const tasks: RunbookTask[] = [];
  let fromStage = step.fromStage;
  const movesBack = step.rollback.filter((action) => isMoveByHand(building, step, action));
  const nextId = (): string => phaseRecord(building.runId, index + 1, tasks.length + 1);
  const takeUpTo = (toStage: number): PlacedStep => {
    const part = { ...step, ...buildRunStep({ host: step.host, fromStage, toStage }, step.change) };
    fromStage = toStage;
    return { ...placed, step: part };
  };
  const recordUpTo = (toStage: number): void => {
    if (toStage <= fromStage) return;
    const part = takeUpTo(toStage);
    tasks.push(...buildByHand(building, part, nextId()));
    const record = buildRecord(building, part, nextId());
    if (hasWork(record.step)) tasks.push(record);
  };
  for (const [offset, action] of step.forward.entries()) {
    if (!isManual(building, step, action)) continue;
    recordUpTo(step.fromStage + offset);
    const part = takeUpTo(step.fromStage + offset + 1);
    // A restart alone has no rollback once the old address is gone, so it takes that of the whole step.
    const rollback = isMoveByHand(building, step, action) ? movesBack.splice(-1) : [];
    const [commands] = buildByHand(building, { ...part, step: { ...part.step, rollback } }, nextId());
    tasks.push(commands ?? { kind: "manual", action });
  }
  recordUpTo(step.toStage);
  return tasks;
}

/**
 * The plan's rollback is not always its step in reverse: a restart follows a new MTU in both directions. So the records, last first,
 * take the places of its groups of commands. So do kubeadm's commands.
 */
function listRollback(
  planned: Planned,
  step: RunStep,
  forward: readonly RunbookTask[],
): readonly RunbookTask[] {
  const records = forward.filter(({ kind }) => kind === "record");
  const moves = forward.filter((task) =>
    task.kind === "manual" ? isMoveByHand(planned, step, task.action) : task.kind === "by-hand",
  );
  const lastCommand = step.rollback.findLast(({ kind }) => kind === "shell");
  const tasks: RunbookTask[] = [];
  for (const action of step.rollback) {
    const move = isMoveByHand(planned, step, action) ? moves.pop() : undefined;
    if (move?.kind === "by-hand") tasks.push(move);
    else if (isManual(planned, step, action)) tasks.push({ kind: "manual", action });
    else if (action === lastCommand) tasks.push(...records.splice(0).reverse());
    else if (action.kind === "shell" && tasks.at(-1)?.kind !== "record") tasks.push(...records.splice(-1));
  }
  return [...tasks, ...records.reverse(), ...moves.filter(({ kind }) => kind === "by-hand").reverse()];
}

/** The operator saves the snapshot, since no record would remove it. kube-vip is not handed over, since no timer would start it again. */
const BY_HAND = ["etcd-hand-over", "etcd-urls", "kubeadm-certify", "kubeadm-move", "kubeadm-cluster"];

/** With external etcd, the certificates come with a server's first step, which has no manual action. */
function buildByHand(building: Building, placed: PlacedStep, id: string): readonly CommandsByHand[] {
  if (!movesByHand(building, placed.step)) return [];
  const built = buildWhole(building, placed);
  const isByHand = ([name]: CommandWords): boolean => BY_HAND.includes(name);
  const [forward, revert] = [built.forward.filter(isByHand), built.revert.filter(isByHand)];
  return forward.length === 0 ? [] : [{ kind: "by-hand", id, forward, revert }];
}

function buildWhole({ ready }: Building, placed: PlacedStep): HostStep {
  return need(
    buildHostStep(ready, { ...placed, step: { ...placed.step, isManual: false, lacksRollback: false } }),
  );
}

function buildRecord(building: Building, placed: PlacedStep, id: string): RunbookRecord {
  const { ready } = building;
  const { step, index } = placed;
  const built = buildWhole(building, placed);
  const isKept = ([name]: CommandWords): boolean =>
    !(/^(?:kubeadm|etcd)-/.test(name) && movesByHand(building, step));
  const forward = built.forward.filter(isKept);
  const revert = built.revert.filter(isKept);
  if (step.lacksRollback) revert.push(["reboot-if-stuck"]);
  return {
    kind: "record",
    id,
    step: withSwitchTurn({ ...built, forward, revert }, index + 1, ready.plan.switchSteps),
    before: step.change.stages[step.fromStage],
    after: step.change.stages[step.toStage],
  };
}
