import { BlockList } from "node:net";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  buildLongestPrefixMatch,
  contains,
  defaultPrefix,
  FAMILIES,
  formatIp,
  IPV4,
  IPV6,
  linkLocalOf,
  mac,
  moveIp,
  prefix,
  wideBitsOf,
  wideSpanOf,
} from "./index.js";

it.each(FAMILIES)(
  "$name networks contain the same addresses as those of Node.js",
  async ({ name, bits, fromBits }) => {
    const type = name === "IPv4" ? "ipv4" : "ipv6";
    await fc.assert(
      fc.property(
        fc.bigInt(0n, (1n << BigInt(bits)) - 1n),
        fc.nat(bits),
        fc.nat(bits - 1),
        (value, length, flipped) => {
          const [network, other] = [
            prefix(fromBits(value), length),
            fromBits(value ^ (1n << BigInt(flipped))),
          ];
          const list = new BlockList();
          list.addSubnet(formatIp(network.address), length, type);
          const { from, to } = wideSpanOf(network);
          const answers = [
            contains(network, other),
            buildLongestPrefixMatch([{ prefix: network, value }]).lookup(other) !== null,
            from <= wideBitsOf(other) && wideBitsOf(other) <= to,
            moveIp(other, length, network.address) === other,
          ];
          expect(new Set(answers)).toEqual(new Set([list.check(formatIp(other), type)]));
        },
      ),
    );
  },
);

it("No network contains an address of the other family", () => {
  const table = buildLongestPrefixMatch(FAMILIES.map((value) => ({ prefix: defaultPrefix(value), value })));
  expect(FAMILIES.map(({ loopback }) => table.lookup(loopback))).toEqual([[IPV4], [IPV6]]);
  expect(
    contains(defaultPrefix(IPV4), IPV6.unspecified) || contains(defaultPrefix(IPV6), IPV4.unspecified),
  ).toBe(false);
});

it("A link-local address has the MAC address with one bit flipped", () => {
  expect(linkLocalOf(mac([2, 0, 0, 0, 1, 2]))).toBe("fe80::ff:fe00:102");
});
