import { cutoverOf, findWay, withLifetimes } from "#model/difference/index.js";
import {
  type Cluster,
  type Group,
  groupBy,
  type HostId,
  linkName,
  type Operation,
  type Snapshot,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { Quorum } from "#model/quorum/index.js";
import type { Foresee, HostChange, PhaseCounterexample, Prove, Search, Strategy } from "./phases/plan.js";
import { planPeerBatches, withPeers } from "./strategies/etcd-peers.js";
import { orderLifetimes, orderSubnetMoves } from "./strategies/ipv6-order.js";
import { checkBackend } from "./strategies/pod-network.js";
import { checkQuorum } from "./strategies/quorum.js";
import { orderQuorumMoves } from "./strategies/quorum-links.js";
import { checkBothAddresses } from "./strategies/renumbering-batches.js";
import { buildEndRequirements, type RateFlow, stageChange } from "./strategies/requirements.js";
import { planBatches } from "./strategies/rolling-batches.js";
import { checkSettings } from "./strategies/settings-batches.js";
import { startLast } from "./strategies/start-last.js";
import { orderTurns } from "./strategies/turns.js";
import { crossesInIpv6 } from "./temporary-settings/cross-subnets.js";
import { searchLegs } from "./temporary-settings/search-legs.js";
import { seekTemporarySettings } from "./temporary-settings/seek-temporary-settings.js";
import { keepSideBySide } from "./temporary-settings/side-by-side.js";
import type {
  TemporaryEffort,
  TemporaryEvaluator,
  TemporarySearch,
  WalkedCounterexample,
} from "./temporary-settings/temporary-setting-search.js";
import { describeWiring, haveSameWiring } from "./wiring/wiring.js";

/** The stages of every host that changes, or what cannot be reached. */
export type Changes =
  | { readonly kind: "found"; readonly changes: readonly HostChange[] }
  /** In `changes`, each `unreached` host leaps to its target. That serves to compare the two ends, never for a plan. */
  | {
      readonly kind: "not-found";
      readonly changes: readonly HostChange[];
      readonly unreached: Group<UnreachedHost>;
    }
  /** A host stands on one side only, or the segments differ. */
  | { readonly kind: "mismatch"; readonly message: string };

/** A host that no known commands take to its target, with the differences that remain. */
interface UnreachedHost {
  readonly host: HostId;
  readonly remaining: readonly string[];
  readonly refusal: string | null;
}

/** Stands for the unknown commands of a leap. It belongs to both families, and makes no host forget anything. */
const LEAP: Operation = { kind: "link-up", link: linkName("lo") };

/** The difference between two snapshots, as operations and stages per host. They must have the same wiring, which `joinWiring` ensures. */
export function findChanges(before: Snapshot, after: Snapshot): Changes {
  const mismatch = findMismatch(before, after);
  if (mismatch !== null) return { kind: "mismatch", message: mismatch };
  const changes: HostChange[] = [];
  const unreached: UnreachedHost[] = [];
  const isNew = findNewAddresses(before, after);
  for (const host of before.hosts.values()) {
    const target = after.hosts.get(host.id) ?? host;
    const difference = withLifetimes(findWay(host, target), isNew);
    if (difference.kind === "not-found") {
      unreached.push({ host: host.id, ...difference });
      changes.push({ host: host.id, operations: [LEAP], stages: [host, target] });
    } else if (difference.operations.length > 0) changes.push({ host: host.id, ...difference });
  }
  const [first, ...others] = unreached;
  return first === undefined
    ? { kind: "found", changes }
    : { kind: "not-found", changes, unreached: [first, ...others] };
}

/** The IPv6 addresses that no host has now, and only one interface will have. */
function findNewAddresses(...ends: readonly [Snapshot, Snapshot]): (ip: Ip) => boolean {
  const all = ends.flatMap(({ hosts }) => [...hosts.values()].flatMap(({ ipv6 }) => ipv6?.addresses ?? []));
  const byIp = groupBy(all, ({ ip }) => ip);
  return (ip) => byIp.get(ip)?.length === 1;
}

function findMismatch(before: Snapshot, after: Snapshot): string | null {
  const missing = [...before.hosts.keys()].find((host) => !after.hosts.has(host));
  if (missing !== undefined) return `host \`${missing}\` is only in the current state`;
  const added = [...after.hosts.keys()].find((host) => !before.hosts.has(host));
  if (added !== undefined) return `host \`${added}\` is only in the desired state`;
  if (haveSameWiring(before, after)) return null;
  return `the wiring changes from \`${describeWiring(before)}\` to \`${describeWiring(after)}\``;
}

/** One strategy that was tried. */
export interface Tried<P, W extends PhaseCounterexample> {
  readonly strategy: Strategy;
  /** null if the strategy was refused before any proof, for the reason in `refusal`. */
  readonly search: Search<P, W> | null;
  readonly refusal: string | null;
  /** null if no search for temporary settings was needed. */
  readonly helped: TemporaryEffort | null;
}

/** What the planner is given. */
export interface PlanProblem<P, W extends WalkedCounterexample> {
  readonly before: Snapshot;
  readonly changes: readonly HostChange[];
  readonly clusters: readonly Cluster[];
  readonly quorums?: readonly Quorum[] | undefined;
  /** The host that the operator works from, if it is in the fleet. */
  readonly operator?: HostId | null;
  readonly rate: RateFlow;
  readonly strategies: readonly Strategy[];
  readonly prove: Prove<P, W>;
  /** If missing, the search learns only from counterexamples. */
  readonly foresee?: Foresee | undefined;
  /** How to search for temporary settings if no order is safe. If missing, none are tried. */
  readonly helpers?: TemporarySearch<P, W>;
}

/** Tries the strategies in order, each with temporary settings before moving on. If one was proved, it is the last one tried. */
export function planChange<P, W extends WalkedCounterexample>(
  problem: PlanProblem<P, W>,
): readonly Tried<P, W>[] {
  const tried: Tried<P, W>[] = [];
  for (const strategy of problem.strategies) {
    const refusal = refuseStrategy(problem, strategy);
    tried.push(
      refusal === null ? tryStrategy(problem, strategy) : { strategy, search: null, refusal, helped: null },
    );
    if (tried.at(-1)?.search?.kind === "proved") break;
  }
  return tried;
}

function searchSideBySide<P, W extends WalkedCounterexample>(
  problem: PlanProblem<P, W>,
): Search<P, W> | null {
  const { changes, helpers } = problem;
  const both = helpers && keepSideBySide(changes, helpers.kinds);
  return both ? searchStrategy(problem, "live", both, helpers.judge(both)) : null;
}

function tryStrategy<P, W extends WalkedCounterexample>(
  problem: PlanProblem<P, W>,
  strategy: Strategy,
): Tried<P, W> {
  const { before, helpers } = problem;
  const arrange = (own: readonly HostChange[]): readonly HostChange[] =>
    strategy === "rolling-stop" ? own.map(startLast) : own;
  const kept = strategy === "live" ? searchSideBySide(problem) : null;
  if (kept?.kind === "proved") return { strategy, refusal: null, search: kept, helped: null };
  const changes = arrange(problem.changes);
  const isAsGiven = changes.every((change, index) => change === problem.changes[index]);
  const evaluator = isAsGiven || helpers === undefined ? problem : helpers.judge(changes);
  const search = searchStrategy(problem, strategy, changes, evaluator);
  const plain = { strategy, refusal: null, search: admitGaps(search, strategy), helped: null };
  if (search.kind !== "impossible" || helpers === undefined) return plain;
  // Temporary settings are for changes without a gap.
  if (changes.some(cutoverOf)) return plain;
  if (changes.some(crossesInIpv6))
    return { ...plain, search: { ...search, kind: "gave-up", why: "no order is safe by itself" } };
  const sought = seekTemporarySettings({
    before,
    changes,
    arrange,
    core: search.core,
    helpers,
    search: (others, evaluator) => searchStrategy(problem, strategy, others, evaluator),
  });
  const helped = sought.effort;
  return { ...plain, search: sought.search ?? admitCut(plain.search, helped), helped };
}

/** If suggested temporary settings remain untried, finding no order does not mean that no plan exists. */
function admitCut<P, W extends PhaseCounterexample>(
  search: Search<P, W>,
  effort: TemporaryEffort,
): Search<P, W> {
  if (search.kind !== "impossible" || !effort.isCut) return search;
  const why = `no order is safe by itself, and the search stopped after ${effort.sets} combinations of temporary settings`;
  return { ...search, kind: "gave-up", why };
}

function refuseStrategy<P, W extends WalkedCounterexample>(
  problem: PlanProblem<P, W>,
  strategy: Strategy,
): string | null {
  if (strategy !== "live" && problem.clusters.length === 0) return "the fleet has no cluster to stop";
  const { clusters, changes } = problem;
  return (
    checkBackend(strategy, changes) ??
    checkSettings(clusters, strategy, changes) ??
    checkQuorum({ ...problem, strategy }) ??
    checkBothAddresses(clusters, strategy, changes)
  );
}

function searchStrategy<P, W extends WalkedCounterexample>(
  { before, clusters, quorums = [], operator = null, helpers, foresee }: PlanProblem<P, W>,
  strategy: Strategy,
  changes: readonly HostChange[],
  evaluator: TemporaryEvaluator<P, W>,
): Search<P, W> {
  return searchLegs({
    ...stageChange({ before, changes, clusters, operator, strategy }, evaluator.rate),
    turnsOf: (own) => {
      const restartBatches =
        strategy === "rolling-stop" ? planBatches(own, clusters) : { clauses: [], phases: 1 };
      const peers = strategy === "full-stop" ? [] : planPeerBatches(own, clusters, strategy);
      const turns = [
        ...orderTurns({ before, clusters, quorums, strategy, changes: own }),
        ...orderQuorumMoves(own, quorums),
        ...(strategy === "live" ? [...orderLifetimes(own), ...orderSubnetMoves(own)] : []),
      ].map((each) => [each]);
      return { given: [...restartBatches.clauses, ...peers, ...turns], minPhases: restartBatches.phases };
    },
    prove: withPeers(evaluator.prove, { clusters, strategy, rate: evaluator.rate }),
    foresee,
    atEnd: buildEndRequirements(evaluator.rate),
    mayFlush: helpers?.kinds.includes("flush") === true,
  });
}

/**
 * Under `rolling-stop` a flow is exempt in the phase in which its endpoint changes. Applying one phase's counterexample to all phases
 * may therefore forbid too much, so finding no plan does not mean that none exists.
 */
function admitGaps<P, W extends PhaseCounterexample>(search: Search<P, W>, strategy: Strategy): Search<P, W> {
  if (search.kind !== "impossible" || strategy !== "rolling-stop") return search;
  return { ...search, kind: "gave-up", why: "no safe order was found that changes one node at a time" };
}
