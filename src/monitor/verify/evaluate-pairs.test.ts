import { describe, expect, it } from "vitest";
import { type HostId, hostId } from "#model/index.js";
import type { MeasuredPair, Probe } from "#model/probes/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import { evaluatePairs } from "./evaluate-pairs.js";
import type { Expectation, ExpectedPair } from "./expect-pairs.js";
import { groupPairs } from "./group-pairs.js";

const OWNERS: Readonly<Record<string, string>> = { "10.0.0.1": "a", "10.0.0.2": "b", "10.0.0.3": "c" };

interface Seen {
  readonly from: string;
  readonly to: string;
  readonly expected?: Expectation;
  readonly observed?: MeasuredPair["observed"];
  readonly why?: string;
  readonly probe?: Probe;
}

function pair({
  from,
  to,
  expected = "delivered",
  observed = "delivered",
  why = "",
  probe,
}: Seen): ExpectedPair & MeasuredPair {
  const owners: readonly HostId[] = [hostId(OWNERS[to] ?? "")];
  return {
    from: hostId(from),
    to: ip(to),
    probe: probe ?? { kind: "echo" },
    owners,
    expected,
    verdicts: ["delivered"],
    observed,
    why,
  };
}

describe("A measured pair", () => {
  it.each([
    ["delivered", "delivered", "as-expected"],
    ["lost", "lost", "as-expected"],
    ["delivered", "lost", "differs"],
    ["lost", "delivered", "differs"],
    ["any", "lost", "nothing-expected"],
    ["any", "delivered", "nothing-expected"],
    ["delivered", "not-measured", "not-measured"],
    ["any", "not-measured", "not-measured"],
  ] as const)("that should be %s and is %s is %s", (expected, observed, outcome) => {
    const { pairs, counts } = evaluatePairs([pair({ from: "a", to: "10.0.0.2", expected, observed })]);
    expect(pairs[0]?.outcome).toBe(outcome);
    expect(counts[outcome]).toBe(1);
  });
});

/** All pairs of a, b and c, of which these are lost. */
function groups(isLost: (from: string, to: string) => string | null, icmpError?: string): readonly string[] {
  const { pairs } = evaluatePairs(
    ["a", "b", "c"].flatMap((from) =>
      Object.keys(OWNERS).map((to) => {
        const why = isLost(from, to);
        if (why === null) return pair({ from, to });
        return { ...pair({ from, to, observed: "lost", why }), ...(icmpError && { icmpError }) };
      }),
    ),
  );
  return groupPairs(pairs, ({ outcome }) => outcome === "differs").map((group) => {
    const senders = group.isEverySender ? "all" : group.senders.join(",");
    const targets = group.isEveryDestination
      ? "all"
      : group.destinations.map(({ owners }) => owners.join("|")).join(",");
    return `${senders} > ${targets}: ${group.why}`;
  });
}

describe("Pairs that differ", () => {
  it("form one group if no host reaches a given host", () => {
    expect(groups((from, to) => (to === "10.0.0.2" && from !== "b" ? "no reply" : null))).toEqual([
      "all > b: no reply",
    ]);
  });

  it("form one group if a host reaches no other host", () => {
    expect(groups((from, to) => (from === "b" && to !== "10.0.0.2" ? "no reply" : null))).toEqual([
      "b > all: no reply",
    ]);
  });

  it("form two groups if a cable, or a link between two hosts, is cut", () => {
    expect(groups((from, to) => ((from === "b") !== (to === "10.0.0.2") ? "no reply" : null))).toEqual([
      "all > b: no reply",
      "b > all: no reply",
    ]);
    const between = (from: string, to: string): boolean =>
      `${from} ${to}` === "a 10.0.0.2" || `${from} ${to}` === "b 10.0.0.1";
    expect(groups((from, to) => (between(from, to) ? "no reply" : null))).toEqual([
      "a > b: no reply",
      "b > a: no reply",
    ]);
  });

  it("are distinguished by the error received, but not by its source", () => {
    const says = (from: string): string => `\`10.0.0.${from === "a" ? 1 : 3}\` says Host Unreachable`;
    expect(
      groups((from, to) => (to === "10.0.0.2" && from !== "b" ? says(from) : null), "Host Unreachable"),
    ).toEqual(["all > b: `10.0.0.1` says Host Unreachable"]);
    const heard = (from: string): string => (from === "a" ? "no reply" : "the reply came from `10.0.0.9`");
    expect(groups((from, to) => (to === "10.0.0.2" && from !== "b" ? heard(from) : null))).toEqual([
      "a > b: no reply",
      "c > b: the reply came from `10.0.0.9`",
    ]);
  });
});
