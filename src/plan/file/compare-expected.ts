import { formatIp, type Ip } from "#model/ip/index.js";
import type { ExpectedFlow, PlannedPhase, RatedChange } from "#plan/planner/index.js";
import type { PlanFilePhase } from "./schema.js";
import { isSameLine, nameFlow } from "./stored-matrices.js";

type Claimed = PlanFilePhase["expected"];

/** Returns what is wrong with the matrices that a phase claims, or null. */
export type CompareExpected = (
  claimed: PlanFilePhase | undefined,
  found: Pick<PlannedPhase, "expected" | "expectedIpv6">,
) => string | null;

/** Compares one phase at a time, skipping lines that both sides share with the previous phase. */
export function buildCompareExpected({ outside, ipv6 }: RatedChange): CompareExpected {
  const [four, six] = [buildCompare(outside), buildCompare(ipv6?.outside ?? [])];
  return (claimed, found) => {
    if (claimed?.expectedIpv6 && !found.expectedIpv6) return "the plan claims a proof of IPv6, but has none";
    return (
      four(claimed?.expected ?? [], found.expected) ??
      six(claimed?.expectedIpv6 ?? [], found.expectedIpv6 ?? [])
    );
  };
}

function buildCompare(
  outside: readonly Ip[],
): (claimed: Claimed, found: readonly ExpectedFlow[]) => string | null {
  let last: Pairing | null = null;
  return (claimed, found) => {
    const next = { claimed, found, places: last?.places ?? [] };
    const paired = isTrue(next, last) ? next : pair(claimed, found);
    last = paired === next || isTrue(paired, null) ? paired : null;
    return last === null ? compareByName(claimed, found, outside) : null;
  };
}

/** Two matrices, and the index of the claim for each computed line: a file lists its hosts in a different order. */
interface Pairing {
  readonly claimed: Claimed;
  readonly found: readonly ExpectedFlow[];
  readonly places: readonly number[];
}

function pair(claimed: Claimed, found: readonly ExpectedFlow[]): Pairing {
  const places = new Map(claimed.map((line, at) => [nameFlow(line), at]));
  return { claimed, found, places: found.map((line) => places.get(nameFlow(line)) ?? -1) };
}

function isTrue({ claimed, found, places }: Pairing, last: Pairing | null): boolean {
  const isClaimed = (line: ExpectedFlow, at: number): boolean => {
    const place = places[at] ?? -1;
    return (
      (line === last?.found[at] && claimed[place] === last.claimed[place]) || isSameLine(line, claimed[place])
    );
  };
  return claimed.length === found.length && found.every(isClaimed);
}

function compareByName(
  lines: Claimed,
  found: readonly ExpectedFlow[],
  outside: readonly Ip[],
): string | null {
  // No gate probes these.
  const unasked = new Set(outside.map(formatIp));
  const claimed = new Map(lines.map((flow) => [nameFlow(flow), flow]));
  for (const flow of found) {
    const claim = claimed.get(nameFlow(flow));
    const isSame =
      String(claim?.during) === String(flow.during) && String(claim?.after) === String(flow.after);
    if (!isSame && !unasked.has(flow.to)) {
      const said =
        claim === undefined ? "nothing" : `${claim.during.join("/")}, then ${claim.after.join("/")}`;
      return `the flow from \`${flow.from}\` to \`${flow.to}\` is ${flow.during.join("/")}, then ${flow.after.join("/")}, but the plan expects ${said}`;
    }
  }
  return claimed.size === found.length ? null : "the plan expects flows that do not exist";
}
