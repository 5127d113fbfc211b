import {
  type Cluster,
  type Host,
  type HostId,
  isSameValue,
  roleOf,
  settingKind,
  settingsBetween,
} from "#model/index.js";
import type { HostStage, Precedence } from "../phases/constraints.js";
import type { HostChange, Strategy } from "../phases/plan.js";
import { agentsAtOnce } from "./batch-order.js";
import { allBefore } from "./renumbering-batches.js";

/** What all members of a cluster do, one pass after the other. */
const PASSES = [
  { name: "address", does: "starts serving the virtual IP", inTurn: false },
  { name: "names", does: "adds new names to its certificate", inTurn: true },
  { name: "waiting", does: "prepares its rollback as an agent", inTurn: false },
  { name: "server", does: "restarts as a server with its new settings", inTurn: true },
  { name: "agent", does: "restarts as an agent with its new settings", inTurn: true },
  { name: "heard", does: "gets the routes of the new backend", inTurn: false },
  { name: "smaller-pods", does: "lowers the MTU of its pods", inTurn: false },
  { name: "mtu", does: "changes its own MTU", inTurn: false },
  { name: "larger-pods", does: "raises the MTU of its pods", inTurn: false },
] as const;

type Pass = (typeof PASSES)[number];

const POD_PASSES: readonly Pass["name"][] = ["smaller-pods", "mtu", "larger-pods"];

/** The stages that end the steps of one pass, in the order of the fleet. */
interface PassStages {
  readonly pass: Pass;
  readonly stages: readonly HostStage[];
}

/** Whether members of a cluster change their settings. */
export function changesSettings(cluster: Cluster, changes: readonly HostChange[]): boolean {
  return changes.some(
    ({ host, stages }) =>
      !isSameValue(stages[0]?.owners?.settings, stages.at(-1)?.owners?.settings) &&
      roleOf(cluster, host) !== null,
  );
}

/** The order of these steps, as precedences that all have to hold: pass after pass, and within a pass of restarts node after node. */
export function orderSettings(cluster: Cluster, changes: readonly HostChange[]): readonly Precedence[] {
  const restartBatches = findPasses(cluster, changes).flatMap(({ pass, stages }) => {
    if (!pass.inTurn) return [stages];
    const size = pass.name === "agent" ? agentsAtOnce(cluster) : 1;
    return stages.flatMap((_, index) => (index % size === 0 ? [stages.slice(index, index + size)] : []));
  });
  return restartBatches.flatMap((restartBatch, index) =>
    allBefore(restartBatch, restartBatches[index + 1] ?? []),
  );
}

/** Describes a step that runs before an earlier pass has finished; otherwise null. */
export function findEarlyPass(
  cluster: Cluster,
  changes: readonly HostChange[],
  phaseOf: (stage: HostStage) => number,
): string | null {
  const passes = findPasses(cluster, changes).map(({ pass, stages }) =>
    stages.map((stage) => ({ ...stage, ...pass, phase: phaseOf(stage) })).sort((a, b) => a.phase - b.phase),
  );
  for (const [index, [first]] of passes.entries()) {
    const last = passes[index - 1]?.at(-1);
    if (first !== undefined && last !== undefined && first.phase <= last.phase)
      return `\`${first.host}\` ${first.does} in phase ${first.phase}. That must wait until \`${last.host}\` ${last.does}, in phase ${last.phase}`;
  }
  return null;
}

/** Explains why a strategy does not allow these steps; null if it does. */
export function checkSettings(
  clusters: readonly Cluster[],
  strategy: Strategy,
  changes: readonly HostChange[],
): string | null {
  const passes = clusters.flatMap((cluster) => findPasses(cluster, changes));
  if (strategy === "rolling-stop" && passes.some(({ pass }) => !POD_PASSES.includes(pass.name)))
    return "no node has to be stopped, because `--strategy live` restarts them one by one";
  return strategy === "full-stop" && passes.some(({ pass }) => pass.name === "address")
    ? "the virtual IP needs a running server"
    : null;
}

function findPasses(cluster: Cluster, changes: readonly HostChange[]): readonly PassStages[] {
  const servers = new Set<HostId>(cluster.servers.map(({ host }) => host));
  const steps = changes.flatMap(({ host, stages }) => {
    if (stages[0]?.owners?.settings === undefined || roleOf(cluster, host) === null) return [];
    return stages.slice(1).map((state, index) => ({
      at: { host, stage: index + 1 },
      names: passesOf(stages[index] ?? state, state, servers.has(host) ? "server" : "agent"),
    }));
  });
  const resizesPods = steps.some(({ names }) => names.some((name) => POD_PASSES.includes(name)));
  if (resizesPods) steps.push(...changes.flatMap(findNewMtus).map((at) => ({ at, names: ["mtu"] as const })));
  return PASSES.map((pass) => ({
    pass,
    stages: steps.filter(({ names }) => names.includes(pass.name)).map(({ at }) => at),
  })).filter(({ stages }) => stages.length > 0);
}

/** Routers count too: a link drops the packets of larger pods silently, while a node tells the sender that its pods are smaller. */
function findNewMtus({ host, operations }: HostChange): readonly HostStage[] {
  return operations.flatMap(({ kind }, index) => (kind === "link-mtu" ? { host, stage: index + 1 } : []));
}

/**
 * Decided by the stages, not by what an operation claims. An operation that does the work of two passes belongs to both, and so has no
 * valid order.
 */
function passesOf(old: Host, next: Host, role: "server" | "agent"): readonly Pass["name"][] {
  const step = settingsBetween(old, next);
  if (step === null) return [];
  const passes = settingKind(step.to).passes(step, role);
  return old.overlay?.table.backend === next.overlay?.table.backend ? passes : [...passes, "heard"];
}
