import type { DnsServer, HostId } from "#model/index.js";
import type { Ip, OfIpv6 } from "#model/ip/index.js";
import type { MeasuredPair } from "#model/probes/index.js";
import type { NeededComponent } from "./components.js";
import type { ExpectedPair } from "./expect-pairs.js";

/** What a measured pair says of the network. */
export type Outcome = "as-expected" | "differs" | "nothing-expected" | "not-measured";

/** One pair with what was expected and what was seen. */
export interface EvaluatedPair<To extends Ip = Ip> extends ExpectedPair<To>, MeasuredPair<To> {
  readonly outcome: Outcome;
}

/** All pairs in the order in which they were measured, and how many there are of each outcome. */
export interface EvaluatedPairs<To extends Ip = Ip> {
  readonly pairs: readonly EvaluatedPair<To>[];
  readonly counts: Readonly<Record<Outcome, number>>;
}

/** The pairs of IPv4, and all else that was measured. */
export interface Verification extends EvaluatedPairs {
  /** Missing if no host has IPv6. */
  readonly ipv6?: OfIpv6<EvaluatedPairs>;
  /** The DNS servers of the senders; missing if none was queried. */
  readonly dns?: readonly (DnsServer & { readonly from: HostId })[];
  /** The Kubernetes components of the senders; missing if none was found. */
  readonly components?: readonly NeededComponent[];
}

/** Compares observed with expected results, pair by pair, including pairs that must be unreachable. */
export function evaluatePairs<To extends Ip>(
  measured: readonly (ExpectedPair<To> & MeasuredPair<To>)[],
): EvaluatedPairs<To> {
  const counts = { "as-expected": 0, differs: 0, "nothing-expected": 0, "not-measured": 0 };
  const pairs = measured.map((pair) => {
    const outcome = outcomeOf(pair);
    counts[outcome] += 1;
    return { ...pair, outcome };
  });
  return { pairs, counts };
}

/** The pairs of both families together. */
export function joinFamilies({ pairs, counts, ipv6 }: Verification): EvaluatedPairs<Ip> {
  return ipv6 === undefined ? { pairs, counts } : evaluatePairs<Ip>([...pairs, ...ipv6.pairs]);
}

function outcomeOf({ expected, observed }: ExpectedPair<Ip> & MeasuredPair<Ip>): Outcome {
  if (observed === "not-measured") return "not-measured";
  if (expected === "any") return "nothing-expected";
  return expected === observed ? "as-expected" : "differs";
}
