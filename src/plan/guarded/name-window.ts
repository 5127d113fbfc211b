import {
  bareOperation,
  cached,
  fixedAddresses,
  type Host,
  type HostId,
  holdsIp,
  networkOf,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { contains, type Family, familyOf, type Ip } from "#model/ip/index.js";
import { buildWorldIn, isLost, type PlanIntent, type PlanOutcome, withPhases } from "#plan/planner/index.js";
import { type HostChange, type Phase, statesOf } from "#plan/search/index.js";
import { evaluateFlow, type World } from "#simulate/dataplane/index.js";

/** A plan with proved phases. */
export type ProvedOutcome = Extract<PlanOutcome, { readonly kind: "proved" }>;

/** An address that must exist while some work is done. With `from`, that host must reach it too, if it does at either end of the plan. */
export interface AddressNeed {
  readonly ip: Ip;
  readonly from?: HostId;
}

/** A point between two proved phases. */
interface NameWindow<Work> {
  /** Its phases may be divided differently, so that there is such a point. */
  readonly outcome: ProvedOutcome;
  /** How many phases come before it. */
  readonly index: number;
  /** The work that can be done there. */
  readonly work: readonly Work[];
}

/** What another order of the same commands must keep. */
export interface OrderRules {
  readonly intent: PlanIntent;
  /** Whether all that is in use keeps working in a proved order. */
  readonly keepsUses: (outcome: ProvedOutcome) => boolean;
}

/**
 * The first point of a plan at which the most of this work has what it needs. If no point suits all of it, the hosts keep their old
 * addresses for longer, provided that this order is proved too.
 */
export function findNameWindow<Work extends { readonly needs: readonly AddressNeed[] }>(
  outcome: ProvedOutcome,
  work: readonly Work[],
  { intent, keepsUses }: OrderRules,
): NameWindow<Work> {
  const [start, ...later] = listStates(outcome, outcome.phases);
  const isMet = buildNeedTest(start, later.at(-1) ?? start);
  const findBest = (phases: readonly Phase[]): Omit<NameWindow<Work>, "outcome"> => {
    let best = { index: 0, work: work.slice(0, 0) };
    for (const [index, state] of listStates(outcome, phases).slice(0, -1).entries()) {
      if (phases[index]?.isTrial) continue;
      const fitting = work.filter(({ needs }) => needs.every((need) => isMet(state, need)));
      if (fitting.length > best.work.length) best = { index, work: fitting };
      if (best.work.length === work.length) break;
    }
    return best;
  };
  let window = { outcome, ...findBest(outcome.phases) };
  for (const phases of window.work.length < work.length ? listOtherOrders(outcome) : []) {
    const found = findBest(phases);
    const proved = found.work.length > window.work.length ? withPhases(outcome, phases, intent) : null;
    if (proved?.kind === "proved" && keepsUses(proved)) window = { outcome: proved, ...found };
  }
  return window;
}

/** The network before the first of these phases, and after each. */
export function listStates({ change }: ProvedOutcome, phases: readonly Phase[]): ReturnType<typeof statesOf> {
  return statesOf(change.before, phases, new Map(change.changes.map((each) => [each.host, each])));
}

/**
 * Two other orders of the same commands, with a point at which old and new addresses both exist. The first changes
 * less: it divides only the first phase that removes an address. In the second, all removals wait until all additions
 * are made.
 */
function listOtherOrders({ phases, change }: ProvedOutcome): readonly (readonly Phase[])[] {
  const stops = new Map(change.changes.map((each) => [each.host, findFirstRemoval(each)]));
  const first = phases.findIndex(({ steps }) =>
    steps.some(({ host, toStage }) => toStage > (stops.get(host) ?? toStage)),
  );
  if (first === -1) return [];
  return [first + 1, phases.length].map((end) => [
    ...phases.slice(0, first),
    ...divide(phases.slice(first, end), stops),
    ...phases.slice(end),
  ]);
}

/** The last stage at which a host has all the addresses that it gives up. */
function findFirstRemoval({ operations, stages }: HostChange): number {
  const [start, end] = [stages[0], stages.at(-1)];
  const index = operations.map(bareOperation).findIndex((each) => {
    if (each.kind !== "address-delete" || start === undefined || end === undefined) return false;
    return holdsIp(start, each.ip) && !holdsIp(end, each.ip);
  });
  return index === -1 ? operations.length : index;
}

/** The same phases twice: first up to each host's stop, and then from there. */
function divide(phases: readonly Phase[], stops: ReadonlyMap<HostId, number>): readonly Phase[] {
  return [Math.min, Math.max].flatMap((limit) =>
    phases.flatMap((phase) => {
      const steps = phase.steps
        .map(({ host, fromStage, toStage }) => {
          const stop = stops.get(host) ?? toStage;
          return { host, fromStage: limit(fromStage, stop), toStage: limit(toStage, stop) };
        })
        .filter(({ fromStage, toStage }) => fromStage < toStage);
      return steps.length === 0 ? [] : { steps };
    }),
  );
}

/** Tells whether a state of a plan with these ends meets a need. */
export function buildNeedTest(
  start: Snapshot,
  end: Snapshot,
): (state: Snapshot, need: AddressNeed) => boolean {
  const addresses = new Map<Snapshot, ReadonlySet<Ip>>();
  const worlds = new Map<Snapshot, Map<Family, World>>();
  const listHeld = ({ hosts }: Snapshot): readonly Ip[] =>
    [...hosts.values()].flatMap((host) => fixedAddresses(host).map(({ ip }) => ip));
  const isHeld = (state: Snapshot, ip: Ip): boolean =>
    cached(addresses, state, () => new Set(listHeld(state))).has(ip);
  const reaches = (state: Snapshot, from: HostId, to: Ip): boolean => {
    const ofState = cached(worlds, state, () => new Map<Family, World>());
    const world = cached(ofState, familyOf(to), (family) => buildWorldIn(state, family));
    const host = world.indexOf.get(from);
    return host !== undefined && !isLost(evaluateFlow(world, { host, to }, false).verdicts);
  };
  return (state, { ip, from }) => {
    const isOfFleet = isHeld(start, ip) || isHeld(end, ip);
    if (isOfFleet && !isHeld(state, ip)) return false;
    if (from === undefined) return true;
    // The model has no machine at such an address, so only its subnet shows where it is.
    if (!isOfFleet && [start, end].some(({ hosts }) => isOnLink(hosts.get(from), ip)))
      return isOnLink(state.hosts.get(from), ip);
    return reaches(state, from, ip) || ![start, end].some((each) => reaches(each, from, ip));
  };
}

/** Whether an address is in one of a host's subnets. */
export function isOnLink(host: Host | undefined, ip: Ip): boolean {
  return (
    host !== undefined && viewOf(host, familyOf(ip)).addresses.some((own) => contains(networkOf(own), ip))
  );
}
