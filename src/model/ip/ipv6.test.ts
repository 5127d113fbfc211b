import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import {
  formatIPv6Network,
  type IPv6,
  ipv6,
  isLinkLocalIPv6,
  isRoutableIPv6,
  parseIPv6,
  parseIPv6Cidr,
  wideBitsOf,
} from "./index.js";

describe("parseIPv6", () => {
  it.each([
    ["fd00::1", "fd00::1"],
    ["FD00:0:0:0:0:0:0:0001", "fd00::1"],
    ["::", "::"],
    ["::1", "::1"],
    ["2001:db8:0:0:1:0:0:1", "2001:db8::1:0:0:1"],
    ["2001:db8:0:1:1:1:1:1", "2001:db8:0:1:1:1:1:1"],
    ["64:ff9b::10.0.0.1", "64:ff9b::a00:1"],
  ])("reads %s as %s", (text, canonical) => {
    expect(parseIPv6(text)).toBe(canonical);
  });

  it.each([
    ["", "nothing"],
    ["fd00:1", "too few groups"],
    ["1:2:3:4:5:6:7:8:9", "too many groups"],
    ["1:2:3:4:5:6:7::8", "a run of no group"],
    ["fd00::1::2", "two runs"],
    ["fd00::12345", "five digits"],
    ["fe80::1%eth0", "a zone"],
    ["::10.0.0.256", "an octet above 255"],
    ["10.0.0.1", "IPv4"],
  ])("refuses %s: %s", (text) => {
    expect(parseIPv6(text)).toBeNull();
  });

  it("reads back the address of any 128 bits", async () => {
    await fc.assert(
      fc.property(fc.bigInt({ min: 0n, max: 2n ** 128n - 1n }), (value) => {
        expect([parseIPv6(ipv6(value)), wideBitsOf(ipv6(value))]).toEqual([ipv6(value), value]);
      }),
      { numRuns: runs(500) },
    );
  });
});

it("writes the network of an address, and recognises link-local ones", () => {
  const written = ["fd00::1/64", "fd00::ffff/120", "fd00::1", "::/0"].map((text) => {
    const cidr = parseIPv6Cidr(text);
    return cidr === null ? null : formatIPv6Network(cidr);
  });
  expect(written).toEqual(["fd00::/64", "fd00::ff00/120", "fd00::1/128", "::/0"]);
  expect(parseIPv6Cidr("fd00::1/129")).toBeNull();
  expect(["fe80::1", "febf::1", "fec0::1"].map((text) => isLinkLocalIPv6(parseIPv6(text) as IPv6))).toEqual([
    true,
    true,
    false,
  ]);
});

it("calls only unicast addresses beyond the link routable", () => {
  const texts = [
    "2001:db8::1",
    "fd00::1",
    "fec0::1",
    "fe80::1",
    "fe8::1",
    "ff02::1",
    "::1",
    "::2",
    "64:ff9b::1",
  ];
  expect(texts.filter((text) => isRoutableIPv6(parseIPv6(text) as IPv6))).toEqual(texts.slice(0, 3));
});
