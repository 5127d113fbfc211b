import type { Flow, HostId, Requirement, Segment, StagedHost, WorkMeter } from "#model/index.js";
import {
  buildChooser,
  buildWorld,
  type FlowKey,
  startWalk,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";
import { isGoodOverApproximation } from "./evaluate-flow.js";
import { buildGrade, isExit } from "./grade.js";
import { findBadWays, type Passage } from "./graph/bad-ways.js";
import { type Bounds, openBounds } from "./graph/bounds.js";
import type { OverApproximation } from "./graph/over-approximation.js";

/** Hosts that break a flow when all are within their stages `from` to `to` at the same time. */
export type Foreseen = readonly { readonly host: HostId; readonly from: number; readonly to: number }[];

/** A whole change, and the flows to check. */
export interface Outlook {
  readonly hosts: readonly StagedHost[];
  readonly segments: readonly Segment[];
  readonly kinds: readonly { readonly flow: Flow; readonly key: FlowKey }[];
  readonly demandOf: (flow: Flow) => Requirement | null;
  readonly work?: WorkMeter;
}

/**
 * Finds, in one pass over the graphs of a whole change, the shortest loops and dead ends that requests may hit. Each is confirmed by a
 * walk. They are hints for the search and prove nothing: the list may be incomplete.
 */
export function foreseeHazards({ hosts, segments, kinds, demandOf, work }: Outlook): readonly Foreseen[] {
  const world = buildWorld(hosts, segments, [], work);
  const bounds = openBounds({ world, hosts: [] }, segments);
  const found = new Map<string, Foreseen>();
  for (const { key, demand, bound } of bounds === null
    ? []
    : findDoubtful(bounds, { world, kinds, demandOf })) {
    for (const way of findBadWays(bound.trail, key, evaluateEnds(world, key, demand))) {
      const ranges = rangesOf(hosts, way);
      const name = JSON.stringify(ranges);
      if (ranges.length > 1 && !found.has(name) && isBad(world, { key, demand }, way))
        found.set(name, ranges);
    }
  }
  return [...found.values()];
}

interface Doubtful {
  readonly key: FlowKey;
  readonly demand: Requirement;
  readonly bound: OverApproximation;
}

/** Small flows that may end in several ways, not all of them good. */
function findDoubtful(
  bounds: Bounds,
  { world, kinds, demandOf }: Pick<Outlook, "kinds" | "demandOf"> & { readonly world: World },
): readonly Doubtful[] {
  return kinds.flatMap(({ flow, key }) => {
    const bound = key.size === undefined ? bounds.of(key) : null;
    if (bound?.verdicts == null || bound.verdicts.length + bound.exits.length <= 2) return [];
    const demand = demandOf(flow);
    const isGood =
      demand === null || demand === "any" || isGoodOverApproximation(world, { key, demand }, bound);
    return isGood ? [] : [{ key, demand, bound }];
  });
}

/** Whether losing the request at a host is a failure. */
function evaluateEnds(world: World, key: FlowKey, requirement: Requirement): (host: number) => boolean {
  if (typeof requirement === "string") return () => requirement === "delivered";
  const isAllowed = isExit(world, key, requirement);
  return (host) => !isAllowed(host);
}

/** Hosts that may be in any stage are omitted. */
function rangesOf(hosts: readonly StagedHost[], way: readonly Passage[]): Foreseen {
  return way
    .toSorted((one, other) => one.host - other.host)
    .flatMap(({ host, from, to }) => {
      const own = hosts[host];
      return own === undefined || to - from + 1 === own.stages.length ? [] : [{ host: own.id, from, to }];
    });
}

function isBad(
  world: World,
  { key, demand }: { readonly key: FlowKey; readonly demand: Requirement },
  way: readonly Passage[],
): boolean {
  const walk = startWalk(world, buildChooser(), false);
  for (const { host, from } of way) walk.stageOf[host] = from;
  return buildGrade(world, key, demand)(walkFlow(walk, key)) === "bad";
}
