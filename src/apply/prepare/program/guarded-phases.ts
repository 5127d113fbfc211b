import type { GuardedFile, HostStep, RunPhase } from "#apply/engine/index.js";
import { maskForReview, SECRET_MARK, withSecretsOf } from "#formats/secrets/index.js";
import {
  type Activation,
  type ConfigurationTree,
  err,
  type Failure,
  hostId,
  ok,
  type Result,
} from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import {
  clustersOf,
  type GuardedStep,
  guardedStepsAt,
  guardedStepsOf,
  isOfNames,
  isOpening,
  type PlanFile,
  switchesSystem,
} from "#plan/file/index.js";
import { findEtcdMembers } from "#plan/search/index.js";
import { SETTLE_SECONDS } from "#plan/story/index.js";
import { touchesNodes } from "./cluster-batches.js";
import type { WriteRequest } from "./find-persist.js";
import { say } from "./messages.js";
import { isOfHost, persistItems, readPlannedText } from "./persist-items.js";
import { ACTIVATION_SECONDS } from "./policy.js";
import type { ReadyPlan } from "./ready-plan.js";

/** Shorter than the timeout of a proved phase, because a harmful change stays in effect until its gate gives up. */
export const GUARDED_GATE = { consecutive: 3, settleSeconds: SETTLE_SECONDS, timeoutSeconds: 45 };

/** The rollback of a pool waits for the API server and the controller, and makes two requests for each Service. CoreDNS gets new pods. */
const CLUSTER_SECONDS = 300;

/** One phase for each guarded batch of a plan. `expected` is what the proved phases leave; the gate probes add to it. */
export function buildGuardedPhases(
  ready: ReadyPlan,
  request: WriteRequest,
  expected: readonly Cell[],
): Result<readonly RunPhase[], Failure> {
  const { plan } = ready;
  if (plan.guarded === undefined) return ok([]);
  const refusal = request.policy.persist === "never" ? say.noGuardedTrial() : findPairOfMembers(ready);
  if (refusal !== null && (plan.fix === undefined || hasSources(guardedStepsOf(plan)))) return err(refusal);
  const tree = hasSources(guardedStepsOf(plan)) || plan.files.some(isOfHost) ? request.openTree() : ok(null);
  if (!tree.ok) return tree;
  const phases: RunPhase[] = [];
  for (const batch of plan.guarded.batches) {
    const steps: HostStep[] = [];
    for (const planned of batch) {
      const step = buildGuardedStep(planned, tree.value, request.systems, plan.files);
      if (!step.ok) return step;
      steps.push(step.value);
    }
    phases.push({
      number: plan.phases.length + phases.length + 1,
      isGuarded: true,
      steps,
      gate: GUARDED_GATE,
      expected,
    });
  }
  return ok(phases);
}

/** The guarded steps of a proved phase, which then has no others. */
export function buildEarlySteps(
  ready: ReadyPlan,
  index: number,
  openTree: WriteRequest["openTree"],
): Result<readonly HostStep[], Failure> {
  const { plan } = ready;
  const own = guardedStepsAt(plan, index);
  const tree = hasSources(own) ? openTree() : ok(null);
  if (!tree.ok) return tree;
  const steps: HostStep[] = [];
  for (const planned of own) {
    const step = buildGuardedStep(planned, tree.value, new Map(), []);
    if (!step.ok) return step;
    // At boot, a host replays only what came after its last record without this word.
    const later = [...ready.steps.slice(index).flat(), ...guardedStepsOf(plan)];
    const isMidway =
      !isOpening(planned) && touchesNodes(ready) && later.some(({ host }) => host === planned.host);
    steps.push(isMidway ? { ...step.value, forward: [["repeat-at-boot"]] } : step.value);
  }
  return ok(steps);
}

/** Of two etcd members, neither can ever be spared. Saying so now is better than stopping after the agents have changed. */
function findPairOfMembers({ plan, states }: ReadyPlan): Failure | null {
  const changed = new Set(guardedStepsOf(plan).map(({ host }) => host));
  const pair = clustersOf(plan)
    .map((cluster) => findEtcdMembers(cluster, states[0]))
    .find((members) => members.length === 2 && members.some((host) => changed.has(host)));
  return pair === undefined ? null : say.pairOfMembers(pair);
}

function hasSources(steps: readonly GuardedStep[]): boolean {
  return steps.some(({ files }) =>
    files.some(({ source }) => source !== null && (source.text?.includes(SECRET_MARK) ?? true)),
  );
}

/** What the host program gets for a guarded step. Without a tree, the texts of its files stay empty. */
export function buildGuardedStep(
  planned: GuardedStep,
  tree: ConfigurationTree | null,
  systems: WriteRequest["systems"],
  changed: PlanFile["files"],
): Result<HostStep, Failure> {
  const host = hostId(planned.host);
  const system = switchesSystem(planned) ? systems.get(host) : null;
  if (system === undefined) return err(say.systemsMissing([host]));
  const modules = changed.filter((file) => file.host === host && file.dialect === "nixos");
  const persist =
    system === null ? ok([]) : persistItems({ host, files: modules, tree, system, restarts: false });
  if (!persist.ok) return persist;
  const files: GuardedFile[] = [];
  for (const { at, source, diff: _, isPrivate, ...attributes } of planned.files) {
    const text = source === null ? ok(null) : readSource(tree, { host, at, ...source });
    if (!text.ok) return text;
    files.push({ path: at, text: text.value, ...(isPrivate && { mode: "private" }), ...attributes });
  }
  return ok({
    host,
    forward: [],
    revert: [],
    // In a renumbering, the nodes have closed such connections before they gave up their own addresses.
    ...(planned.movedVip && !planned.movedVip.beside && { released: [planned.movedVip.from] }),
    persist: persist.value,
    guarded: {
      files,
      activations: planned.activations.map((each) => withSystem(each, system)),
      checks: planned.checks,
      timeoutSeconds:
        planned.pass === "pools" || waitsForCoreDns(planned) ? CLUSTER_SECONDS : ACTIVATION_SECONDS,
    },
  });
}

/** A temporary text gets the secrets of the file that will replace it. If that is a masked copy, the marks stay, and the host fills them. */
function readSource(
  tree: ConfigurationTree | null,
  file: NonNullable<GuardedStep["files"][number]["source"]> & Readonly<Record<"host" | "at", string>>,
): Result<string, Failure> {
  const { at, path, text } = file;
  if (text === undefined) return readPlannedText(tree, file);
  if (tree === null || !text.includes(SECRET_MARK)) return ok(text);
  const lasting = tree.read(path) ?? "";
  const masked = maskForReview(at, lasting);
  const working = masked === null ? null : withSecretsOf(at, lasting, text, masked);
  return working === null ? err(say.otherText(file)) : ok(working);
}

function waitsForCoreDns(step: GuardedStep): boolean {
  return isOfNames(step) && step.activations.some(({ tool }) => tool === "kubectl");
}

/** The system is built after the plan is made. A store path needs no quoting. */
function withSystem(activation: Activation, system: string | null): Activation {
  const { tool, ...lines } = activation;
  if (tool !== "nixos" || system === null) return activation;
  const defined = Object.entries(lines).map(([when, line]) => [when, `SYSTEM=${system}; ${line}`]);
  return { ...activation, ...Object.fromEntries(defined) };
}
