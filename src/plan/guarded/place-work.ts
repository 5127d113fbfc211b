import { type HostId, holdsIp, isDefaultRoute, roleOf, type Snapshot } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { batchEarlySteps, type GuardedStep, isOfNames, isOpening } from "#plan/file/index.js";
import { leadIn, type PlanIntent, type PlanOutcome } from "#plan/planner/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { isOnLink, listStates } from "./name-window.js";
import { findObjectChanges } from "./object-changes.js";
import { findServiceMoves } from "./service-moves.js";
import type { PlannedWork } from "./work.js";

/** The proved phases of a plan, and its guarded work. */
interface PlacedWork {
  readonly outcome: PlanOutcome;
  readonly work: PlannedWork;
}

type Ends = OpenedChange & { readonly intent: PlanIntent };

/** A proved plan with its guarded work, and how many of its phases come before the steps for names. */
interface UnplacedWork extends PlacedWork {
  readonly namesAt: number;
}

/**
 * Gives phases of their own to the steps that cannot wait until the proved ones have ended. Firewalls open before everything else, and
 * names change while both addresses exist. A router must reach an address for as long as clients depend on it, so the pools move before
 * the phase in which it leaves their subnet. The gap of any work that comes later begins in that phase.
 *
 * @returns null if the firewalls cannot open first.
 */
export function placeWork({ namesAt, ...given }: UnplacedWork, ends: Ends): PlacedWork | null {
  const { before, after, intent, quorums } = ends;
  const start = { fleet: after.fleet && { ...after.fleet, ...intent }, before: before.snapshot, quorums };
  const { steps } = given.work;
  const first = batchEarlySteps(steps.filter(isOpening), start).length;
  const led = leadIn(given.outcome, first, intent);
  const names = batchEarlySteps(steps.filter(isOfNames), start);
  const named = led && insertBatches({ ...given, outcome: led }, names, first + namesAt, intent);
  if (named === null) return null;
  const placed = placePools(named, ends);
  const { outcome, work } = placed;
  const vips = (after.fleet?.clusters ?? []).flatMap(({ oldVip }) => oldVip ?? []);
  const phase = findLeavingPhase(outcome, vips, ends);
  return phase === null ? placed : { outcome, work: beginGaps(work, "old-vip", phase) };
}

function placePools(given: PlacedWork, ends: Ends): PlacedWork {
  const phase = findLeavingPhase(given.outcome, listLeavingServices(ends), ends);
  if (phase === null) return given;
  const batches = given.work.steps.flatMap((step) => (step.pass === "pools" ? [[step]] : []));
  const { outcome, work } = insertBatches(given, batches, phase - 1, ends.intent) ?? given;
  return { outcome, work: beginGaps(work, "pools", phase) };
}

/** Runs batches of the work before the phase at this index; null if the plan can have no phases without proved steps. */
function insertBatches(
  { outcome, work }: PlacedWork,
  batches: readonly (readonly GuardedStep[])[],
  index: number,
  intent: PlanIntent,
): PlacedWork | null {
  const widened = leadIn(outcome, batches.length, intent, index);
  const phaseOf = new Map(batches.flatMap((batch, at) => batch.map((step) => [step, index + at + 1])));
  const steps = work.steps.map((step) => {
    const { inPhase: placed = 0 } = step;
    const inPhase = placed > index ? placed + batches.length : phaseOf.get(step);
    return inPhase === undefined ? step : { ...step, inPhase };
  });
  return widened && { outcome: widened, work: { ...work, steps } };
}

/** The old addresses of edited Services, and the ends of the ranges that pools lose. */
function listLeavingServices(ends: Ends): readonly Ip[] {
  const changes = findObjectChanges(ends);
  const { lost, edited } = findServiceMoves(changes.ok ? changes.value : []);
  return [
    ...lost.flatMap(({ first, last }) => [first, last]),
    ...edited.flatMap(({ from, to }) => (from === null || from === to ? [] : from)),
  ];
}

/** The number of the first phase that takes the subnet of one of these addresses from a router, or null. */
function findLeavingPhase(outcome: PlanOutcome, addresses: readonly Ip[], ends: Ends): number | null {
  if (outcome.kind !== "proved" || addresses.length === 0) return null;
  const routers = outcome.change.changes.map(({ host }) => host).filter((host) => isRouter(host, ends));
  const [start, ...later] = listStates(outcome, outcome.phases);
  const hasLeft = ({ hosts }: Snapshot, router: HostId): boolean =>
    addresses.some((ip) => isOnLink(start.hosts.get(router), ip) && !isOnLink(hosts.get(router), ip));
  const index = later.findIndex((state) => routers.some((router) => hasLeft(state, router)));
  return index === -1 ? null : index + 1;
}

function isRouter(id: HostId, { before: { snapshot, fleet }, intent }: Ends): boolean {
  const host = snapshot.hosts.get(id);
  if (host === undefined || intent.clusters.some((cluster) => roleOf(cluster, id) !== null)) return false;
  return (
    fleet?.hosts.some((each) => each.id === id && each.role === "router") === true ||
    [...snapshot.hosts.values()]
      .flatMap(({ routes, ipv6 }) => [...routes, ...(ipv6?.routes ?? [])])
      .some((route) => isDefaultRoute(route) && route.gateway !== null && holdsIp(host, route.gateway))
  );
}

function beginGaps(work: PlannedWork, pass: "pools" | "old-vip", phase: number): PlannedWork {
  return { ...work, gaps: work.gaps.map((gap) => (gap.pass === pass ? { ...gap, phase } : gap)) };
}
