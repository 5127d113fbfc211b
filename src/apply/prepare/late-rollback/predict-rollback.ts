import type { KeptStep } from "#apply/engine/index.js";
import { findPodNetworkMove, type PodNetworkMove } from "#checks/index.js";
import {
  type Host,
  type HostId,
  inFamily,
  type Operation,
  type Snapshot,
  tryOperation,
} from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import type { replayPlan } from "#plan/file/index.js";
import { revertOperations } from "#plan/planner/index.js";
import { statesOf } from "#plan/search/index.js";
import { parseGuardedEffect } from "./guarded-effect.js";
import { type HostFact, listFacts, withoutFacts } from "./host-facts.js";

/** A host that the rollback changes. */
export interface HostRollback {
  /** As the proved steps left it, and their operations. */
  readonly afterRun: Host;
  readonly forward: readonly Operation[];
  readonly today: Host;
  readonly rolledBack: Host;
  /** What leads from the one to the other. */
  readonly operations: readonly Operation[];
  /** What has come since the run. */
  readonly later: readonly HostFact[];
  /** What the run's proved steps have added, and what they have removed. */
  readonly added: readonly HostFact[];
  readonly removed: readonly HostFact[];
  /** If not, a guarded step or a DHCP client takes part, and `rolledBack` may lack addresses and routes. */
  readonly isExact: boolean;
  /** Whether the software of the pod network reacts, and whether it starts again. The prediction leaves its part as it is. */
  readonly podNetwork: "stays" | "follows" | "restarts";
  /** Where a pod network goes that follows its node by itself; null if it stays, or is of another kind. */
  readonly move: PodNetworkMove | null;
}

/** A network at four times. All have the same hosts and wiring. */
export interface RollbackStates {
  readonly beforeRun: Snapshot;
  /** As the proved steps left it. */
  readonly afterRun: Snapshot;
  readonly today: Snapshot;
  /** As the rollback would leave it. */
  readonly rolledBack: Snapshot;
  readonly hosts: readonly HostRollback[];
}

/** Runs the rollback of the kept steps on the kernel model. Hosts that `live` lacks, such as devices, are taken to be as the run left them. */
export function predictRollback(
  { joined, phases, changes }: ReturnType<typeof replayPlan>,
  steps: readonly KeptStep[],
  live: ReadonlyMap<HostId, Host>,
): RollbackStates {
  // The phases that stay are the first ones. Those with only manual steps have no records.
  const last = Math.max(0, ...steps.map(({ phase }) => phase));
  const hasAll = phases.slice(last).every((phase) => phase.steps.every(({ host }) => !live.has(host)));
  const kept = hasAll ? phases : phases.slice(0, last);
  const afterRun = statesOf(joined.before, kept, changes).at(-1) ?? joined.before;
  const today = replaceHosts(afterRun, live);
  const hosts = [...afterRun.hosts.values()].flatMap((after): readonly HostRollback[] => {
    const { id } = after;
    const guarded = steps.filter(({ host, phase }) => host === id && phase > phases.length);
    const stages = changes.get(id)?.stages ?? [];
    const operations = kept
      .flatMap((phase) => phase.steps.filter(({ host }) => host === id))
      .toReversed()
      .flatMap(({ fromStage, toStage }) => revertOperations(stages.slice(fromStage, toStage + 1)));
    if (operations.length + guarded.length === 0) return [];
    const forward = changes.get(id)?.operations ?? [];
    const ends = { before: stages[0] ?? after, after, today: live.get(id) ?? after };
    return [predictHost(ends, { forward, back: operations }, guarded)];
  });
  const rolledBack = replaceHosts(today, new Map(hosts.map((each) => [each.today.id, each.rolledBack])));
  return { beforeRun: joined.before, afterRun, today, rolledBack, hosts };
}

function replaceHosts({ hosts, segments }: Snapshot, others: ReadonlyMap<HostId, Host>): Snapshot {
  return { segments, hosts: new Map([...hosts].map(([id, host]) => [id, others.get(id) ?? host])) };
}

function predictHost(
  { before, after, today }: Readonly<Record<"before" | "after" | "today", Host>>,
  { forward, back }: Readonly<Record<"forward" | "back", readonly Operation[]>>,
  guarded: readonly KeptStep[],
): HostRollback {
  const effect = parseGuardedEffect(guarded.map(({ answer }) => answer).join("\n"));
  const old = listFacts(before);
  const planned = listFacts(after);
  const later = withoutFacts(listFacts(today), planned).filter(
    ({ kind, item }) => kind === "rule" || !effect.isOwn(item),
  );
  const ofKernel = back.filter(({ kind }) => !/^(?:owner|cutover|etcd)-/.test(kind));
  const acts = [...forward, ...back].flatMap((each) => (each.kind === "owner-acts" ? [each] : []));
  const ofPods = acts.filter(({ isLease }) => isLease !== true);
  const reaction = ofPods.some(({ isRestart }) => isRestart) ? "restarts" : "follows";
  const operations = [...effect.rollback, ...ofKernel];
  const rolledBack = [...operations, ...later.flatMap(addAgain)].reduce(tryOperation, today);
  // Only the plan has the pod network's settings.
  const settings = after.podNetwork && { podNetwork: after.podNetwork };
  const move = findPodNetworkMove({ ...today, ...settings }, { ...rolledBack, ...settings });
  return {
    afterRun: after,
    forward,
    today,
    rolledBack,
    move,
    operations,
    later,
    added: withoutFacts(planned, old),
    removed: withoutFacts(old, planned),
    isExact: guarded.length === 0 && ofPods.length === acts.length,
    podNetwork: ofPods.length === 0 && move === null ? "stays" : reaction,
  };
}

/** The host program adds again what others have added, if the kernel has dropped it on the way and accepts it at the end. */
function addAgain({ kind, item }: HostFact): readonly Operation[] {
  if (kind === "address") return [inFamily({ kind: "address-add", address: item }, familyOf(item.ip))];
  return kind === "route"
    ? [inFamily({ kind: "route-add", route: item }, familyOf(item.destination.address))]
    : [];
}
