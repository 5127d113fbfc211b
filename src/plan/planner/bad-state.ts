import {
  type Flow,
  type Host,
  type HostId,
  type Requirement,
  type Segment,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { familyOf, parseIp } from "#model/ip/index.js";
import { resolveWiring } from "#plan/search/index.js";
import { buildSnapshotWorld, evaluateFlow, packetsOf, type Verdict } from "#simulate/dataplane/index.js";
import type { BrokenFlow, PlanOutcome } from "./plan-outcome.js";
import type { PlanCounterexample } from "./proof.js";

/** A state of the whole fleet in which a flow fails, and how each host reached it. */
export interface BadState {
  /** Each host's states, from the first to the current one; never empty. */
  readonly histories: ReadonlyMap<HostId, readonly Host[]>;
  readonly segments: readonly Segment[];
  readonly flow: Pick<Flow, "from" | "to" | "size" | "keptMtus">;
  readonly verdict: Verdict;
  /** The hosts that the request reaches in the counterexample. */
  readonly path: readonly HostId[];
  readonly demand: Requirement;
  /** The cache entries that the failure depends on. */
  readonly memories: PlanCounterexample["memories"];
  /** The hosts whose stage causes the failure, each with its number of completed operations; null for the target itself. */
  readonly stages: readonly { readonly host: HostId; readonly done: number }[] | null;
}

/**
 * The smallest counterexample of the least disruptive strategy that has one, as a complete state; or the target itself if it breaks
 * flows. null if no failure was found, or only failures caused by firewall rules, which a script does not load.
 */
export function findBadState(outcome: PlanOutcome, target: Snapshot): BadState | null {
  if (outcome.kind === "refused") {
    const broken = outcome.broken.find(
      ({ after, rule, port, keptMtus }) =>
        !after.includes("delivered") && (rule ?? port) === undefined && canPing(keptMtus, after.at(-1)),
    );
    return broken === undefined ? null : targetState(broken, target);
  }
  if (!("tried" in outcome) || outcome.kind === "proved") return null;
  const counterexample = outcome.tried
    .flatMap((tried) => tried.witnesses)
    .find(
      ({ flow, hops, verdict }) =>
        flow.port === undefined &&
        canPing(flow.keptMtus, verdict) &&
        hops.every(({ filter }) => filter === undefined),
    );
  return counterexample === undefined ? null : stateOf(counterexample);
}

/** A ping cannot ask for a reply that is larger than itself. */
function canPing(keptMtus: Flow["keptMtus"], verdict: Verdict | undefined): boolean {
  return keptMtus === undefined || verdict !== "lost-reply";
}

function targetState(
  { from, to, pod: _, follows, ...packets }: BrokenFlow,
  { hosts, segments }: Snapshot,
): BadState | null {
  const address = parseIp(follows?.addresses.at(-1) ?? to);
  if (address === null) return null;
  const world = buildSnapshotWorld(snapshotIn({ hosts, segments }, familyOf(address)));
  const flow = { from, to: address, ...packetsOf(packets) };
  const { verdict, path } = evaluateFlow(world, { ...flow, host: world.indexOf.get(from) ?? 0 }, false);
  return {
    histories: new Map([...hosts].map(([id, host]) => [id, [host]])),
    segments,
    flow,
    verdict,
    path,
    demand: "delivered",
    memories: [],
    stages: null,
  };
}

function stateOf({ flow, verdict, path, demand, memories, stages, state }: PlanCounterexample): BadState {
  const { histories, segments } = state();
  const done = (host: HostId): number => (histories.get(host)?.length ?? 1) - 1;
  return {
    ...withoutParts(histories, segments),
    flow,
    verdict,
    path,
    demand,
    memories,
    stages: stages.map(({ host }) => ({ host, done: done(host) })),
  };
}

/** The planner models changing parts of the wiring as hosts; a script connects its cables as they are in this state. */
function withoutParts(
  histories: BadState["histories"],
  segments: readonly Segment[],
): Pick<BadState, "histories" | "segments"> {
  const lasts = [...histories].flatMap(([id, history]) =>
    history.slice(-1).map((last) => [id, last] as const),
  );
  const { hosts, segments: plain } = resolveWiring({ hosts: new Map(lasts), segments });
  return { histories: new Map([...histories].filter(([id]) => hosts.has(id))), segments: plain };
}
