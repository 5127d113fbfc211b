import { whyK3sDoesNotStart } from "#checks/index.js";
import {
  type Host,
  type HostConfiguration,
  type HostId,
  isRestart,
  type K3sConfiguration,
  needsFiles,
  sourceOfFlag,
  takesFiles,
} from "#model/index.js";
import type { HostChange, Step } from "#plan/search/index.js";
import type { PlanOutcome } from "./plan-outcome.js";

type Proved = Extract<PlanOutcome, { readonly kind: "proved" }>;

/** Each host's k3s configuration, from its files. */
type Configurations = ReadonlyMap<HostId, HostConfiguration>;

/**
 * Describes a k3s restart in the plan that would fail in the host's state at that time; null if all succeed. The target's checks cover
 * the start in the final state.
 */
export function findFailedStart(
  { strategy, phases, change }: Proved,
  files: { readonly before: Configurations; readonly after: Configurations },
): string | null {
  const changes = new Map(change.changes.map((each) => [each.host, each]));
  for (const [index, { steps }] of phases.entries()) {
    for (const step of steps) {
      const own = changes.get(step.host);
      if (own === undefined) continue;
      const why = startsIn(step, own, strategy === "rolling-stop").flatMap(({ state, configured }) => {
        const k3s = files[configured].get(step.host)?.k3s ?? null;
        return (k3s === null ? null : whyK3sDoesNotStart(state, k3s)) ?? [];
      })[0];
      const stale = findStaleSetting(step, own, files.before.get(step.host)?.k3s ?? null);
      if (stale !== null)
        return `k3s on \`${step.host}\` would restart with its old \`--${stale}\` in phase ${index + 1}. Change that setting in a plan of its own.`;
      if (why !== undefined)
        return `k3s on \`${step.host}\` would fail to restart in phase ${index + 1}: ${why}. Set \`--node-ip\` on that host first.`;
    }
  }
  return null;
}

/** The setting in a node's present files that defeats a restart for an early part of the change, or null. */
function findStaleSetting(
  { fromStage, toStage }: Step,
  { operations }: HostChange,
  k3s: K3sConfiguration | null,
): "flannel-iface" | "flannel-backend" | null {
  const restart = operations.slice(fromStage, toStage).findLast(isRestart);
  if (k3s === null || restart?.kind !== "owner-acts" || !restart.keepsFiles) return null;
  if (k3s.flannelLink !== null && k3s.flannelLink !== restart.announced?.link) return "flannel-iface";
  // The early backend goes into a drop-in, which overrides a configuration file, but not the command line.
  const isFlag = k3s.flannelBackend !== null && !/\.ya?ml$/.test(sourceOfFlag(k3s, "flannel-backend").file);
  return isFlag && restart.settings !== undefined && needsFiles(restart.settings) ? "flannel-backend" : null;
}

/** A state in which k3s starts, and which files it finds. */
interface Start {
  readonly state: Host;
  readonly configured: "before" | "after";
}

/**
 * The target's files are written last, so k3s starts with the old flags after its etcd member gets a new address, and after a stopped
 * member's step. If it must recreate its pod network, the operator has already installed the new files.
 */
function startsIn(
  { fromStage, toStage }: Step,
  { operations, stages }: HostChange,
  isStopped: boolean,
): readonly Start[] {
  const onTheWay = stages.slice(fromStage + 1, toStage + 1).flatMap((state, index): readonly Start[] => {
    const operation = operations[fromStage + index];
    if (operation?.kind === "etcd-peer") return [{ state, configured: "before" }];
    // To renew its certificates, a server restarts with `node-ip` set to its current address.
    const isAgain = operation !== undefined && isRestart(operation) && operation.kind !== "etcd-certificates";
    return isAgain ? [{ state, configured: takesFiles(operation) ? "after" : "before" }] : [];
  });
  const end = stages[toStage];
  return isStopped && end !== undefined ? [...onTheWay, { state: end, configured: "before" }] : onTheWay;
}
