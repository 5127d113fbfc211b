import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { ipv4 } from "#model/ip/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { type BaselinePair, pairId } from "./baseline.js";
import { buildRing, choosePairs } from "./ring.js";

function pair(from: number, to: number, expected: BaselinePair["expected"] = "delivered"): BaselinePair {
  return {
    from: hostId(`h${from}`),
    to: ipv4(to),
    probe: { kind: "echo" },
    target: `h${to}`,
    expected,
    isOwned: false,
  };
}

function mesh(size: number): readonly BaselinePair[] {
  const all = Array.from({ length: size }, (_, index) => index);
  return all.flatMap((from) => all.flatMap((to) => (from === to ? [] : [pair(from, to)])));
}

const ask = (
  pairs: readonly BaselinePair[],
  round: number,
  peers: number,
  more = {},
): readonly BaselinePair[] =>
  [...choosePairs(buildRing(pairs), { round, peers, isFull: false, red: [], ...more }).values()].flat();

const pace = [fc.nat(1_000_000), fc.integer({ min: 1, max: 6 })] as const;

describe("The ring", () => {
  it("probes every target in every round, and every pair within one cycle, however few pairs work", async () => {
    await fc.assert(
      fc.property(fc.subarray([...mesh(9)]), ...pace, (pairs, first, peers) => {
        const turn = Array.from({ length: Math.ceil(8 / peers) }, (_, step) =>
          ask(pairs, first + step, peers),
        );
        for (const round of turn) {
          for (const { target } of pairs) {
            const count = (some: readonly BaselinePair[]) =>
              some.filter((one) => one.target === target).length;
            expect(count(round)).toBe(Math.min(peers, count(pairs)));
          }
        }
        expect(new Set(turn.flat()).size).toBe(pairs.length);
      }),
      { numRuns: runs(50) },
    );
  });

  it("gives each host of a full mesh the same load", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 2, max: 14 }), ...pace, (size, round, peers) => {
        const chosen = choosePairs(buildRing(mesh(size)), { round, peers, isFull: false, red: [] });
        expect([...chosen.values()].map(({ length }) => length)).toEqual(
          Array(size).fill(Math.min(peers, size - 1)),
        );
      }),
      { numRuns: runs(50) },
    );
  });

  it("probes open and expected-lost pairs only in full rounds, unless they are red", () => {
    const pairs = [pair(1, 2), pair(1, 3, "lost"), pair(1, 4, "open")];

    expect(ask(pairs, 0, 10)).toEqual([pair(1, 2)]);
    expect(ask(pairs, 0, 10, { isFull: true })).toEqual(pairs);
    expect(ask(pairs, 0, 10, { red: [pairId(pair(1, 3))] })).toEqual(pairs.slice(0, 2));
  });
});
