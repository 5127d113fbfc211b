import { type Demand, type Flow, isSameList } from "#model/index.js";
import {
  addClusterFlows,
  addConnections,
  addFullSize,
  type FleetClasses,
  type FlowKind,
  foldFlows,
  type World,
} from "#simulate/dataplane/index.js";
import { Watch } from "./graph/watch.js";
import { foldHostFlows, type HostFlowKind } from "./host-flows.js";
import type { PhaseProblem, ProvedFlow } from "./phase.js";

/** The kinds of flows of a phase, each with its demand. */
export interface PhaseFlows {
  readonly kinds: readonly FlowKind<Demand>[];
  /** How many flows they stand for. */
  readonly count: number;
  /** The place among them of the kind of any flow, or -1. */
  readonly placeOf: (flow: Flow) => number;
  /** Flows to hosts that change their address; they are in no matrix, and not counted. */
  readonly toHosts: readonly HostFlowKind[];
  readonly watch: Watch;
  /** By that place: what was last proved of each. */
  readonly proved: ProvedFlow[];
  /** The places of those that their last bound does not settle. */
  readonly open: Set<number>;
}

/** Folds the flows of a phase; the same value again where the last phase of these demands had the same hosts, classes and addresses. */
export function foldPhase(problem: PhaseProblem, world: World, classes: FleetClasses): PhaseFlows {
  const { demandOf, outside, isSized, connectionsOf = null, clusterFlows } = problem;
  const made = [
    ...[outside, isSized, connectionsOf, clusterFlows, problem.mayOverstate, classes.homes],
    ...[classes.names, world.hosts.map(({ id }) => id), [...world.owners.keys()]].flat(),
  ];
  const last = lastFolded.get(demandOf);
  if (last !== undefined && isSameList(last.made, made)) return last.flows;
  const small = foldFlows({ world, classes, outside: outside ?? [], demandOf });
  const echoes = isSized === true ? addFullSize(small, demandOf) : small;
  const ofHosts = connectionsOf === null ? echoes : addConnections(echoes, connectionsOf, demandOf);
  const { kinds, kindOf } =
    clusterFlows === undefined
      ? ofHosts
      : addClusterFlows(ofHosts, { ...clusterFlows, world, classes }, demandOf);
  let places: ReadonlyMap<FlowKind<Demand> | null, number> | null = null;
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
  lastFolded.set(demandOf, { made, flows });
  return flows;
}

const lastFolded = new WeakMap<
  PhaseProblem["demandOf"],
  { readonly made: readonly unknown[]; readonly flows: PhaseFlows }
>();
