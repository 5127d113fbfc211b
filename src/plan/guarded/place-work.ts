import {
  type Host,
  type HostId,
  holdsIp,
  isDefaultRoute,
  networkOf,
  roleOf,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { contains, familyOf, type Ip } from "#model/ip/index.js";
import { leadIn, type PlanIntent, type PlanOutcome } from "#plan/planner/index.js";
import { statesOf } from "#plan/search/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { findObjectChanges } from "./object-changes.js";
import { findServiceMoves } from "./service-moves.js";
import type { PlannedWork } from "./work.js";

/** The proved phases of a plan, and its guarded work. */
interface PlacedWork {
  readonly outcome: PlanOutcome;
  readonly work: PlannedWork;
}

type Ends = OpenedChange & { readonly intent: PlanIntent };

/**
 * A router must reach an address for as long as clients depend on it. So the pools get phases of their own, before the one in which it
 * leaves their subnet. The gap of any work that comes later begins in that phase.
 */
export function placeWork(given: PlacedWork, ends: Ends): PlacedWork {
  const placed = placePools(given, ends);
  const { outcome, work } = placed;
  const vips = (ends.after.fleet?.clusters ?? []).flatMap(({ oldVip }) => oldVip ?? []);
  const phase = findLeavingPhase(outcome, vips, ends);
  return phase === null ? placed : { outcome, work: beginGaps(work, "old-vip", phase) };
}

function placePools({ outcome, work }: PlacedWork, ends: Ends): PlacedWork {
  const phase = findLeavingPhase(outcome, listLeavingServices(ends), ends);
  if (phase === null) return { outcome, work };
  const early = work.steps.filter(({ pass }) => pass === "pools");
  const widened = leadIn(outcome, early.length, ends.intent, phase - 1);
  const steps = work.steps.map((step) =>
    widened !== null && early.includes(step) ? { ...step, inPhase: phase + early.indexOf(step) } : step,
  );
  return { outcome: widened ?? outcome, work: beginGaps({ ...work, steps }, "pools", phase) };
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
  const { before, changes } = outcome.change;
  const routers = changes.map(({ host }) => host).filter((host) => isRouter(host, ends));
  const [start, ...later] = statesOf(
    before,
    outcome.phases,
    new Map(changes.map((each) => [each.host, each])),
  );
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

function isOnLink(host: Host | undefined, ip: Ip): boolean {
  return (
    host !== undefined && viewOf(host, familyOf(ip)).addresses.some((own) => contains(networkOf(own), ip))
  );
}

function beginGaps(work: PlannedWork, pass: "pools" | "old-vip", phase: number): PlannedWork {
  return { ...work, gaps: work.gaps.map((gap) => (gap.pass === pass ? { ...gap, phase } : gap)) };
}
