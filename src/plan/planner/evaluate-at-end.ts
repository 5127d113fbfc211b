import type { Flow, HostId, Segment } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { type Bounds, type OverApproximation, openBounds, type Relation } from "#plan/proof/index.js";
import {
  evaluateFlow,
  type FlowKey,
  type FlowKind,
  type FlowResult,
  HOP_RULE,
  packetsOf,
  sortVerdicts,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { memoiseExits, type OutsideEnds } from "./outside-ends.js";

/** The two ends of a change. */
export interface BothEnds {
  /** Compares firewall queries with those of the current network; null if no firewall is unknown. */
  readonly relation: Relation | null;
  readonly before: World;
  /** The state after the steps, and the target if it differs. */
  readonly after: readonly World[];
}

/** What is known of flows at both ends. */
export interface EvaluatedEnds {
  readonly verdictsOf: (kind: FlowKind<true>) => Outcomes;
  readonly exitsOf: (flow: Flow) => OutsideEnds | null;
}

/** The possible verdicts of a flow before and after the change. */
interface Outcomes {
  readonly before: readonly Verdict[];
  readonly after: readonly Verdict[];
  readonly unread: readonly HostId[];
  /** Before the change, a packet goes to all hosts of a segment. */
  readonly isBroadcast: boolean;
}

interface Asked {
  readonly kinds: readonly FlowKind<true>[];
  readonly isOutside: ReadonlySet<Ip>;
  readonly segments: readonly Segment[];
  /** Whether the change can affect a flow other than by a broadcast. */
  readonly isReached: (key: FlowKey) => boolean;
}

/** Queries the graphs for all kinds at once, one end of the change at a time. Flows that they do not settle are walked on first use. */
export function evaluateEnds(
  ends: BothEnds,
  { kinds, isOutside, segments, isReached }: Asked,
): EvaluatedEnds {
  const worlds = [ends.before, ...ends.after];
  const bounded = worlds.map((world) => {
    const bounds = openEnd(world, segments, kinds.length);
    return bounds === null ? [] : kinds.map(({ key }) => bounds.of(key));
  });
  const places = new Map(kinds.map((kind, place) => [kind, place]));
  const known: (Outcomes | undefined)[] = kinds.map(() => undefined);
  let broadcasts = 0;
  const observed = { ...ends.before, onBroadcast: () => broadcasts++ };
  const evaluate = ({ key }: FlowKind<true>, place: number): Outcomes => {
    const evaluateIn = (world: World, end: number): readonly Verdict[] =>
      evaluateBounded({ world, relation: ends.relation }, key, bounded[end]?.[place]);
    const counted = broadcasts;
    const before = evaluateIn(observed, 0);
    const isBroadcast = broadcasts > counted;
    const others =
      isBroadcast || isReached(key) ? ends.after.map((world, at) => evaluateIn(world, at + 1)) : [before];
    const after = others.length === 1 ? (others[0] ?? []) : sortVerdicts(others.flat());
    return {
      before,
      after,
      isBroadcast,
      unread: after.includes("unknown") ? findUnread(ends.relation, ends.after, key) : [],
    };
  };
  const leaving = [...places].filter(
    ([{ key }]) => isOutside.has(key.to) && (key.pod ?? key.port) === undefined,
  );
  const placeOf = new Map(leaving.map(([{ key }, place]) => [`${key.host} ${key.to}`, place]));
  return {
    verdictsOf: (kind) => {
      const place = places.get(kind) ?? -1;
      known[place] ??= evaluate(kind, place);
      return known[place];
    },
    exitsOf: memoiseExits(ends, (world, { host, to }) => {
      const bound = bounded[worlds.indexOf(world)]?.[placeOf.get(`${host} ${to}`) ?? -1];
      return bound?.verdicts?.length === 1 && bound.exits.length === 1 ? (bound.exits[0] ?? null) : null;
    }),
  };
}

/**
 * Opens the graphs of a world in which each host has one stage and empty caches; null if there are too few kinds of flow to be worth
 * it.
 */
export function openEnd(world: World, segments: readonly Segment[], kinds: number): Bounds | null {
  return kinds >= world.hosts.length ? openBounds({ world, hosts: [] }, segments) : null;
}

/** All possible outcomes of a flow in one state: its over-approximation if that is a single verdict, otherwise the results of its walks. */
export function evaluateBounded(
  { world, relation }: { readonly world: World; readonly relation: Relation | null },
  key: FlowKey,
  bound: OverApproximation | null | undefined,
): readonly Verdict[] {
  if (bound?.verdicts?.length === 1) return bound.verdicts;
  return relation?.judge(world, key) ?? evaluateFlow(world, key, false).verdicts;
}

/** The hosts whose firewalls must be read to determine a flow's outcome in these worlds. */
function findUnread(relation: Relation | null, worlds: readonly World[], key: FlowKey): readonly HostId[] {
  const hosts = worlds.flatMap((end) =>
    (relation?.findUnread(end, key) ?? []).flatMap((host) => end.hosts[host]?.id ?? []),
  );
  return [...new Set(hosts)];
}

/**
 * The host and rule that drop a flow in one of these worlds, or what is unknown about the rules on its path; null if rules are not the
 * cause.
 */
export function findRule(worlds: readonly World[], flow: Flow): string | null {
  for (const world of worlds.filter(({ hasRules }) => hasRules)) {
    const { hops, reasons } = traceFlow(world, flow);
    const drop = hops.findLast(({ decision, filter }) => decision === "drop" && filter !== undefined);
    if (reasons?.[0] !== undefined) return reasons.join("; ");
    if (drop !== undefined) return `${drop.host}: ${drop.rule}: ${drop.why}`;
  }
  return null;
}

/** The host and the unknown that a flow's walk meets, in the first of these worlds that has one; otherwise null. */
export function findDoubt(worlds: readonly World[], flow: Flow): string | null {
  for (const world of worlds) {
    const { hops, reasons } = traceFlow(world, flow);
    const open = hops.find(({ rule }) => rule === HOP_RULE.notModelled);
    if (open !== undefined) return `${open.host}: ${open.why}`;
    if (reasons?.[0] !== undefined) return reasons.join("; ");
  }
  return null;
}

function traceFlow(world: World, flow: Flow): FlowResult {
  return evaluateFlow(
    world,
    { host: world.indexOf.get(flow.from) ?? 0, to: flow.to, ...packetsOf(flow) },
    true,
  );
}
