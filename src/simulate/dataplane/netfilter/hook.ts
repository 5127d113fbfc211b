import { CONNECTION_STATUS } from "#model/filter/index.js";
import { isDiscovery } from "../walk/header.js";
import type { Held, PacketMarks, Station } from "../walk/held.js";
import { chooseOnce, type Walk } from "../walk/walk.js";
import type { Binding } from "./apply-rule.js";
import { type Base, type ChainOutcome, evaluateChain, isDropped, type Outcomes, TOO_MANY } from "./chain.js";
import { track } from "./conntrack.js";
import {
  askAbout,
  describeRule,
  describeTuple,
  type FirewallPassage,
  noteAt,
  noteOutcome,
} from "./explain.js";
import { type HookStep, type Rank, ranksAt } from "./hook-order.js";
import { balance } from "./ipvs.js";
import { bindConnection, ownAddressAt, rewrite, sideAt } from "./nat.js";

/** `balanced`: IPVS took the packet from INPUT, and sends it on as locally generated. */
export type HookResult = "passed" | "dropped" | "balanced";

/** Passes a held packet through everything registered at one hook: `accept` ends one base chain, `drop` ends all. */
export function passHook(walk: Walk, held: Held, station: Station): HookResult {
  const ranks = ranksAt(held.firewall, station);
  if (ranks.length === 0) return "passed";
  const passage = { walk, held, station };
  // IPv6 reassembles a packet only after INPUT.
  const seesFragments =
    station.hook === "prerouting" ||
    station.hook === "forward" ||
    (station.hook === "input" && held.state.host.isIpv6View);
  if (walk.isCut && !isDiscovery(held) && !held.firewall.isTracking && seesFragments) {
    askAbout(passage, {
      rule: `the rules of ${station.hook}`,
      what: "without conntrack, each fragment is filtered separately, which is not modelled",
    });
  }
  const result = passRanks(passage, ranks);
  if (held.connection !== null && station.family === "ip" && sideAt(station) === "source")
    held.connection.status |= CONNECTION_STATUS.confirmed;
  return result;
}

function passRanks(passage: FirewallPassage, ranks: readonly Rank[]): HookResult {
  for (const rank of ranks) {
    for (const step of chooseOrder(passage, rank)) {
      const result = passStep(passage, step);
      if (result !== "passed") return result;
    }
  }
  return "passed";
}

/** An unknown order becomes a choice only if a step changes what the next one sees. */
function chooseOrder({ walk, held, station }: FirewallPassage, rank: Rank): readonly HookStep[] {
  const first = rank[0] ?? [];
  if (rank.length === 1) return first;
  const isChange = ({ ending, marks }: ChainOutcome): boolean =>
    ending.kind === "translate" ||
    marks.mark !== held.mark ||
    marks.tracked !== held.tracked ||
    marks.writtenSets !== held.writtenSets ||
    marks.connectionMark !== (held.connection?.mark ?? 0);
  const matters = first.some(
    (step) => step.kind !== "chain" || evaluateChain(held, station, step).fates.some(isChange),
  );
  const isNat = first.some((step) => step.kind === "chain" && step.chain.type === "nat");
  return matters
    ? (rank[chooseOnce(walk, `${held.host} ${station.hook} ${first[0]?.priority} ${isNat}`, rank.length)] ??
        first)
    : first;
}

function passStep(passage: FirewallPassage, step: HookStep): HookResult {
  const { walk, held, station } = passage;
  const { mark, tuple } = held;
  const rerouteIf = (isNeeded: boolean): HookResult =>
    isNeeded && station.reroute?.() === false ? "dropped" : "passed";
  switch (step.kind) {
    case "conntrack":
      track(walk, held);
      return "passed";
    case "chain":
      return passChain(passage, step)
        ? rerouteIf(step.chain.type === "route" && held.mark !== mark)
        : "dropped";
    case "nat":
      return passNat(passage, step.ranks)
        ? rerouteIf(held.tuple.destination !== tuple.destination)
        : "dropped";
    case "ipvs": {
      const result = balance(passage);
      return result === "balanced" && station.hook === "output" ? rerouteIf(true) : result;
    }
  }
}

function passChain(passage: FirewallPassage, base: Base): boolean {
  const { walk, held, station } = passage;
  if (base.chain.type === "nat" && held.connection?.isBound[sideAt(station)] !== false) return true;
  const outcomes = evaluateChain(held, station, base);
  walk.rulesTried += outcomes.rulesTried;
  const outcome = chooseOutcome(passage, base, outcomes);
  if (outcome === undefined) return true;
  const { ending, marks, place } = outcome;
  const before = held.tuple;
  keepMarks(passage, marks);
  if (ending.kind === "unknown") askAbout(passage, { rule: describeRule(base, place), what: ending.what });
  if (ending.kind === "accept" || ending.kind === "unknown") return true;
  if (ending.kind === "translate" && !translate(passage, ending)) {
    noteAt(passage, {
      decision: "drop",
      rule: describeRule(base, place),
      why: "the host has no address to translate to",
    });
    return false;
  }
  noteOutcome(passage, base, outcome, before);
  walk.isDroppedByRule ||= isDropped(outcome) && walk.carrying !== "error";
  return !isDropped(outcome);
}

function keepMarks({ walk, held }: FirewallPassage, marks: PacketMarks): void {
  held.mark = marks.mark;
  held.tracked = marks.tracked;
  held.writtenSets = marks.writtenSets;
  if (marks.writtenSets !== 0) walk.writtenSets = new Map(walk.writtenSets).set(held.host, marks.writtenSets);
  if (held.connection !== null) held.connection.mark = marks.connectionMark;
}

/** Choices multiply over all chains that a flow meets. Beyond this many, the outcome is unknown. */
const MAX_WAYS = 4096;

/** Returns nothing if the chain is attached to another link. */
function chooseOutcome(
  passage: FirewallPassage,
  base: Base,
  { fates, doubt }: Outcomes,
): ChainOutcome | undefined {
  const { walk, held, station } = passage;
  const { links } = base.chain;
  if (links?.includes((station.outgoing ?? station.incoming)?.name ?? "") === false) return undefined;
  if (
    station.family === "netdev" &&
    links === null &&
    fates.some(({ ending, marks }) => ending.kind !== "accept" || marks.mark !== held.mark)
  ) {
    const answer = walk.chooser.choose(fates.length + 1);
    askAbout(passage, {
      rule: describeRule(base, fates.at(-1)?.place ?? null),
      what: "the nft output does not show which interfaces the chain is attached to",
      answer,
    });
    return fates[answer - 1];
  }
  if (fates.length === 1) return fates[0];
  walk.ways *= fates.filter((outcome) => !isDropped(outcome)).length;
  if (walk.ways > MAX_WAYS)
    return fates[0] && { ...fates[0], ending: TOO_MANY, place: doubt?.place ?? fates[0].place };
  const answer = walk.chooser.choose(fates.length);
  if (doubt !== null) askAbout(passage, { rule: describeRule(base, doubt.place), what: doubt.what, answer });
  return fates[answer];
}

function translate({ walk, held, station }: FirewallPassage, { side, address, port }: Binding): boolean {
  const to = address === "own" ? ownAddressAt(held, station) : address;
  if (held.connection === null || (address === "own" && to === null)) return false;
  if (address === "own" && side === "source") held.connection.masqueradedOn = station.outgoing?.name ?? null;
  bindConnection(walk, held.connection, side, { address: to, port });
  rewrite(held, side);
  return true;
}

/**
 * Chains of type `nat` see a connection's first packet. The result is remembered even if nothing matched; net/netfilter/nf_nat_core.c,
 * nf_nat_inet_fn.
 */
function passNat(passage: FirewallPassage, ranks: readonly Rank[]): boolean {
  const { walk, held, station } = passage;
  const { connection, isReply } = held;
  const side = sideAt(station);
  if (connection === null || (connection.isBalanced && !isReply && side === "destination")) return true;
  if (!isReply && !connection.isBound[side]) {
    if (passRanks(passage, ranks) !== "passed") return false;
    if (!connection.isBound[side]) bindConnection(walk, connection, side, { address: null, port: null });
  } else if (
    !isReply &&
    station.hook === "postrouting" &&
    (connection.masqueradedOn ?? station.outgoing?.name) !== station.outgoing?.name
  ) {
    noteAt(passage, {
      decision: "drop",
      rule: "conntrack",
      why: `the connection was masqueraded for \`${connection.masqueradedOn}\``,
    });
    return false;
  }
  const before = held.tuple;
  if (rewrite(held, side) && walk.hops !== null) {
    noteAt(passage, {
      decision: "translate",
      rule: "conntrack",
      why: `${describeTuple(before)} becomes ${describeTuple(held.tuple)}`,
    });
  }
  return true;
}
