import { type Cluster, roleOf, type Snapshot } from "#model/index.js";
import {
  compareConnections,
  describeLosses,
  findInterruptions,
  isCertainLoss,
  listWatchedIn,
  refuseLosses,
} from "#plan/differential/index.js";
import { intentOf, listAccepted, type PlanFile, type Ways } from "#plan/file/index.js";
import { type BrokenFlow, keepFilters, markAccepted, type PlanIntent } from "#plan/planner/index.js";
import type { Use } from "#plan/uses/index.js";
import { changeBetween, type Network, type OpenedChange } from "#simulate/boot/index.js";

/** A plan file with its replayed steps. The first state has the wiring that both ends share. */
export interface ReplayedPlan extends Ways {
  readonly plan: PlanFile;
  readonly states: readonly [Snapshot, ...Snapshot[]];
}

/** What a stored plan does to connections, apart from those that its invariants give up. */
export interface CheckedConnections {
  /** One for each name that `--accept` takes. `plan` would refuse these. */
  readonly cut: readonly BrokenFlow[];
  /** Sentences about those that the model cannot follow. */
  readonly doubts: readonly string[];
}

/** Tries connections at both ends of a plan's proved phases and in the states between, as `findSafeOrder` does. */
export function checkConnections(replayed: ReplayedPlan, uses: readonly Use[]): CheckedConnections {
  const { plan, states, phases, changes } = replayed;
  const { intent, ...ends } = reopenChange(replayed);
  const compared = compareConnections(ends, intent, uses);
  const change = { before: states[0], changes: [...changes.values()] };
  const order = { change, phases, strategy: plan.strategy ?? "live" };
  // The gates test Pointsman's own logins under the timer, which settles whatever the model only doubts.
  const losses = [
    ...compared.losses,
    ...findInterruptions(order, listWatchedIn(compared, order.phases), intent),
  ].filter((loss) => loss.use?.wayIn !== "login" || isCertainLoss(loss));
  const unsure = losses.filter((loss) => loss.allowedBy === null && refuseLosses([loss]) === null);
  return {
    cut: refuseLosses(losses)?.broken ?? [],
    doubts: describeLosses({ losses: unsure, isComplete: true }).map(({ message }) => message),
  };
}

/** The change that a plan was made for, without the config files. No command changes the firewalls. */
export function reopenChange({ plan, ends }: Pick<ReplayedPlan, "plan" | "ends">): OpenedChange & {
  readonly intent: PlanIntent;
} {
  const networkOf = (snapshot: Snapshot): Network => ({
    snapshot,
    fleet: null,
    configurations: new Map(),
    tree: null,
    issues: [],
    damage: [],
    assumptions: [],
    placeOf: (source) => source,
    ...(plan.snapshot !== undefined && { directory: plan.snapshot }),
  });
  const stored = intentOf(plan);
  return {
    ...changeBetween(networkOf(ends.before), networkOf(keepFilters(ends.before, ends.after))),
    intent: {
      ...stored,
      invariants: markAccepted(stored.invariants, listAccepted(plan)),
      clusters: stored.clusters.map((each) => withPodNetwork(each, ends.before)),
    },
  };
}

/** A plan file has a cluster's IPv4 pod network only in the notes on its nodes. */
function withPodNetwork(cluster: Cluster, { hosts }: Snapshot): Cluster {
  const node = [...hosts.values()].find(({ id }) => roleOf(cluster, id) !== null);
  return { ...cluster, podCidr: node?.owners?.podNetworks[0] ?? cluster.podCidr };
}
