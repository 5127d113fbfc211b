import type { DnsServer, HostId, MeasuredPair } from "#model/index.js";
import type { NeededComponent } from "./components.js";
import type { ExpectedPair } from "./expect-pairs.js";

/** What a measured pair says of the network. */
export type Outcome = "as-expected" | "differs" | "nothing-expected" | "not-measured";

/** One pair with what was expected and what was seen. */
export interface EvaluatedPair extends ExpectedPair, MeasuredPair {
  readonly outcome: Outcome;
}

/** All pairs in the order in which they were measured, and how many there are of each outcome. */
export interface Verification {
  readonly pairs: readonly EvaluatedPair[];
  readonly counts: Readonly<Record<Outcome, number>>;
  /** The DNS servers of the senders; missing if none was queried. */
  readonly dns?: readonly (DnsServer & { readonly from: HostId })[];
  /** The Kubernetes components of the senders; missing if none was found. */
  readonly components?: readonly NeededComponent[];
}

/** Compares observed with expected results, pair by pair, including pairs that must be unreachable. */
export function evaluatePairs(measured: readonly (ExpectedPair & MeasuredPair)[]): Verification {
  const counts = { "as-expected": 0, differs: 0, "nothing-expected": 0, "not-measured": 0 };
  const pairs = measured.map((pair) => {
    const outcome = outcomeOf(pair);
    counts[outcome] += 1;
    return { ...pair, outcome };
  });
  return { pairs, counts };
}

function outcomeOf({ expected, observed }: ExpectedPair & MeasuredPair): Outcome {
  if (observed === "not-measured") return "not-measured";
  if (expected === "any") return "nothing-expected";
  return expected === observed ? "as-expected" : "differs";
}
