import { addTo, type Host, type HostId, type Segment, type Snapshot, type StagedWay } from "#model/index.js";
import type { HostRange } from "./constraints.js";
import type { HostChange, Phase, PhaseQuestion, RequirementOf } from "./plan.js";

/** The change that phases divide up. */
export interface Staging {
  /** Every host in its state before the first phase, in the order of the fleet. */
  readonly hosts: readonly Host[];
  readonly changes: readonly HostChange[];
  /** What was done before the first phase: caches may remember it. */
  readonly lead?: Lead;
}

/** A change with its wiring and requirements: all the input of the proof except the phases. */
export interface StagedChange extends Staging {
  readonly segments: readonly Segment[];
  /** What must hold in a phase, given the hosts that move in it. */
  readonly demands: (moving: ReadonlySet<HostId>) => RequirementOf;
  /** What must hold in a trial instead. */
  readonly trialDemands?: RequirementOf;
}

/** Completed phases, with the changes that they belong to. */
export interface Lead {
  readonly changes: readonly HostChange[];
  readonly phases: readonly Phase[];
}

/** Every host with all stages of its change. */
export function wholeStages(staging: Staging): PhaseQuestion["whole"] {
  const known = new Map(staging.changes.map((change) => [change.host, change]));
  const wayOf = findWays(staging, []);
  return staging.hosts.map((host) => {
    const { way } = wayOf(host.id, 0);
    const whole = { id: host.id, stages: known.get(host.id)?.stages ?? [host] };
    return way === undefined ? whole : { ...whole, way: { ...way, isHeardAtOnce: true } };
  });
}

/**
 * Every host with its possible stages during a phase, and its history. A host with no step in the phase has one stage, as has every
 * host in the final state after the last phase.
 */
export function allowedStages(
  staging: Staging,
  phases: readonly Phase[],
  index: number,
): PhaseQuestion["hosts"] {
  const ranges = allowedRanges(staging, phases, index);
  const wayOf = findWays(staging, phases.slice(0, index));
  const known = new Map(staging.changes.map((change) => [change.host, change.stages]));
  return staging.hosts.map((host) => {
    const range = ranges.get(host.id);
    const stages = known.get(host.id) ?? [host];
    const { from, to } = range ?? { from: 0, to: 0 };
    return { id: host.id, stages: stages.slice(from, to + 1), ...wayOf(host.id, from) };
  });
}

/** Gives the question of a phase by its index. */
export function askPhases(change: StagedChange, phases: readonly Phase[]): (index: number) => PhaseQuestion {
  const { segments, demands, trialDemands } = change;
  const whole = wholeStages(change);
  return (index) => {
    const moving = new Set(phases[index]?.steps.map(({ host }) => host));
    const hosts = allowedStages(change, phases, index);
    const demandOf = (phases[index]?.isTrial && trialDemands) || demands(moving);
    return { hosts, segments, demandOf, moving, whole };
  };
}

/** The question for the final state, in which every host has finished its last step. */
export function askEnd(
  change: StagedChange,
  phases: readonly Phase[],
  requirementOf: RequirementOf,
): PhaseQuestion {
  return askPhases({ ...change, demands: () => requirementOf }, phases)(phases.length);
}

/** The numbers of those stages for each host that changes. */
export function allowedRanges(
  { changes }: Pick<Staging, "changes">,
  phases: readonly Phase[],
  index: number,
): ReadonlyMap<HostId, HostRange> {
  const reached = reachedBy(phases.slice(0, index));
  const steps = new Map((phases[index]?.steps ?? []).map((step) => [step.host, step]));
  return new Map(
    changes.map(({ host }) => {
      const from = reached.get(host) ?? 0;
      return [host, { host, from, to: steps.get(host)?.toStage ?? from }];
    }),
  );
}

/** How many stages each host had completed before these changes: the offset for numbering its stages globally. */
export function offsetsOf({ lead }: Staging): ReadonlyMap<HostId, number> {
  return new Map(lead?.changes.map(({ host, operations }) => [host, operations.length]));
}

function reachedBy(phases: readonly Phase[]): ReadonlyMap<HostId, number> {
  return new Map(phases.flatMap(({ steps }) => steps.map(({ host, toStage }) => [host, toStage] as const)));
}

type WayOf = (host: HostId, from: number) => { readonly way?: StagedWay };

/** The history of each host that changes before, in or after the phase that follows the given ones. */
function findWays(staging: Staging, phases: readonly Phase[]): WayOf {
  const { lead } = staging;
  const offsets = offsetsOf(staging);
  const early = new Map(lead?.changes.map((change) => [change.host, change]));
  const own = new Map(staging.changes.map((change) => [change.host, change]));
  const [earlier, later] = [indexStarts(lead?.phases ?? []), indexStarts(phases)];
  return (host, from) => {
    const [before, change] = [early.get(host), own.get(host)];
    if (before === undefined && change === undefined) return {};
    return {
      way: {
        operations: joinLists(before?.operations, change?.operations),
        left: joinLists(before?.stages.slice(0, -1), change?.stages.slice(0, from)),
        starts: earlier(host, 0)
          .slice(0, -1)
          .concat(later(host, offsets.get(host) ?? 0)),
      },
    };
  };
}

/** Copies only if both have items, because what is derived from a list is cached by its identity. */
function joinLists<T>(first: readonly T[] = [], second: readonly T[] = []): readonly T[] {
  if (first.length === 0) return second;
  return second.length === 0 ? first : first.concat(second);
}

/** A host's stage before each phase and after the last, counted from an offset. */
function indexStarts(phases: readonly Phase[]): (host: HostId, offset: number) => readonly number[] {
  const steps = new Map<HostId, (readonly [phase: number, toStage: number])[]>();
  phases.forEach((phase, index) => {
    for (const { host, toStage } of phase.steps) addTo(steps, host, [index, toStage]);
  });
  return (host, offset) => {
    const starts = new Array<number>(phases.length + 1).fill(offset);
    for (const [phase, toStage] of steps.get(host) ?? []) starts.fill(offset + toStage, phase + 1);
    return starts;
  };
}

/** The network before the first phase, and after each. */
export function statesOf(
  before: Snapshot,
  phases: readonly Phase[],
  changes: ReadonlyMap<HostId, HostChange>,
): readonly [Snapshot, ...Snapshot[]] {
  const states: [Snapshot, ...Snapshot[]] = [before];
  let hosts = before.hosts;
  for (const { steps } of phases) {
    const moved = steps.flatMap(({ host, toStage }) => {
      const stage = changes.get(host)?.stages[toStage];
      return stage === undefined ? [] : [[host, stage] as const];
    });
    hosts = new Map([...hosts, ...moved]);
    states.push({ hosts, segments: before.segments });
  }
  return states;
}
