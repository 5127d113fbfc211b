import * as fc from "fast-check";
import { expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import { ipv4 } from "./ipv4.js";
import { buildLongestPrefixMatch } from "./longest-prefix-match.js";
import { contains, covers, formatPrefix, overlaps, type Prefix, parsePrefix, prefix } from "./prefix.js";

/** Uses few bits, so that networks nest. */
const address = fc
  .tuple(fc.nat(3), fc.nat(3), fc.nat(3))
  .map(([first, third, last]) => ipv4(first * 2 ** 30 + third * 2 ** 14 + last));
const network = fc
  .tuple(address, fc.integer({ min: 0, max: 32 }))
  .map(([one, length]) => prefix(one, length));

function longest(networks: readonly Prefix[], one: ReturnType<typeof ipv4>): readonly number[] | null {
  const holding = networks.flatMap((each, index) => (contains(each, one) ? [{ ...each, index }] : []));
  const length = Math.max(...holding.map((each) => each.length));
  return holding.length === 0
    ? null
    : holding.filter((each) => each.length === length).map(({ index }) => index);
}

it("The table finds the same as a scan of every network", async () => {
  await fc.assert(
    fc.property(fc.array(network, { maxLength: 12 }), address, (networks, one) => {
      const table = buildLongestPrefixMatch(networks.map((each, value) => ({ prefix: each, value })));
      expect(table.lookup(one)).toEqual(longest(networks, one));
    }),
    { numRuns: runs(2000) },
  );
});

it("Two networks that share an address are nested, and each round-trips through its text", async () => {
  await fc.assert(
    fc.property(network, network, address, (a, b, one) => {
      if (contains(a, one) && contains(b, one)) expect(overlaps(a, b)).toBe(true);
      if (covers(a, b) && contains(b, one)) expect(contains(a, one)).toBe(true);
      expect(overlaps(a, b)).toBe(contains(a, b.address) || contains(b, a.address));
      expect(parsePrefix(formatPrefix(a))).toEqual(a);
    }),
    { numRuns: runs(2000) },
  );
});
