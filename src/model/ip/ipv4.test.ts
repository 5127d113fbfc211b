import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { broadcastOf, formatIp, ipv4, maskOf, parseIPv4, parseNetmask } from "./index.js";

const address = fc.integer({ min: 0, max: 0xffffffff }).map(ipv4);

describe("An IPv4 address", () => {
  it("round-trips through its text", async () => {
    await fc.assert(fc.property(address, (one) => parseIPv4(formatIp(one)) === one));
  });

  it.each(["", "10.0.0", "10.0.0.256", "10.0.0.01", "0x0a.0.0.1", "10.0.0.1 ", "10.0.0.1.1", "167772161"])(
    "is not read from `%s`, which programs understand in different ways",
    (text) => {
      expect(parseIPv4(text)).toBeNull();
    },
  );

  it("has the last address of its network as broadcast", () => {
    const one = parseIPv4("10.10.3.7") ?? ipv4(0);
    expect([24, 16, 8, 0].map((length) => formatIp(broadcastOf(one, length)))).toEqual([
      "10.10.3.255",
      "10.10.255.255",
      "10.255.255.255",
      "255.255.255.255",
    ]);
  });
});

describe("A netmask", () => {
  it("round-trips its length, from 0 to 32", () => {
    const lengths = Array.from({ length: 33 }, (_, length) => length);
    expect(lengths.map((length) => parseNetmask(formatIp(maskOf(length))))).toEqual(lengths);
  });

  it("has no gap", () => {
    expect(["255.0.255.0", "0.0.0.255", "255.255.255.1"].map(parseNetmask)).toEqual([null, null, null]);
  });
});
