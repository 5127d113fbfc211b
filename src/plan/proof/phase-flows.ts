import { type Flow, isSameList, memoizedSlot, type Requirement } from "#model/index.js";
import {
  addClusterFlows,
  addConnections,
  addFullSize,
  type FleetClasses,
  type FlowKind,
  foldFlows,
  type HostIndex,
} from "#simulate/dataplane/index.js";
import { Watch } from "./graph/watch.js";
import { foldHostFlows, type HostFlowKind } from "./host-flows.js";
import type { PhaseProblem, ProvedFlow } from "./phase.js";

/** The kinds of flow in a phase, each with its requirement. */
export interface PhaseFlows {
  readonly kinds: readonly FlowKind<Requirement>[];
  /** How many flows they stand for. */
  readonly count: number;
  /** The index of a flow's kind, or -1. */
  readonly placeOf: (flow: Flow) => number;
  /** Flows to hosts that change their address; they are in no matrix, and not counted. */
  readonly toHosts: readonly HostFlowKind[];
  readonly watch: Watch;
  /** The latest proof of each kind, by that index. */
  readonly proved: ProvedFlow[];
  /** The indices of the kinds that their latest over-approximation does not settle. */
  readonly open: Set<number>;
}

/**
 * Folds a phase's flows into kinds. Returns the cached value if the last phase with these requirements had the same hosts, classes and
 * addresses.
 */
export function foldPhase(problem: PhaseProblem, world: HostIndex, classes: FleetClasses): PhaseFlows {
  const { demandOf, outside, isSized, connectionsOf = null, clusterFlows } = problem;
  const made = [
    ...[outside, isSized, connectionsOf, clusterFlows, problem.mayOverstate, classes.homes],
    ...classes.names,
    ...(classes.main?.classes.names ?? []),
    ...world.hosts.map(({ id }) => id),
    ...world.owners.keys(),
  ];
  const last = lastFolded(demandOf).value;
  if (last !== undefined && isSameList(last.made, made)) return last.flows;
  const small = foldFlows({ world, classes, outside: outside ?? [], demandOf });
  const pings = isSized === true ? addFullSize(small, demandOf) : small;
  const ofHosts = connectionsOf === null ? pings : addConnections(pings, connectionsOf, demandOf);
  const { kinds, kindOf } =
    clusterFlows === undefined
      ? ofHosts
      : addClusterFlows(ofHosts, { ...clusterFlows, world, classes }, demandOf);
  let places: ReadonlyMap<FlowKind<Requirement> | null, number> | null = null;
  const placeOf = (flow: Flow): number => {
    places ??= new Map(kinds.map((kind, place) => [kind, place]));
    return places.get(kindOf(flow)) ?? -1;
  };
  const flows = {
    kinds,
    count: kinds.reduce((sum, kind) => sum + kind.count, 0),
    placeOf,
    toHosts: foldHostFlows(problem, world, { kinds, placeOf }),
    watch: new Watch(kinds.map(({ key }) => key)),
    proved: kinds.map(({ flow, count }): ProvedFlow => ({ flow, verdicts: [], count })),
    open: new Set<number>(),
  };
  lastFolded(demandOf).value = { made, flows };
  return flows;
}

const lastFolded = memoizedSlot<
  PhaseProblem["demandOf"],
  { readonly made: readonly unknown[]; readonly flows: PhaseFlows }
>();
