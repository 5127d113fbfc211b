import { BlockList } from "node:net";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  addressCount,
  classfulLength,
  commonLength,
  compareIps,
  formatIp,
  hostPart,
  ipDistance,
  ipv4,
  networkPart,
  offsetIp,
} from "./index.js";
import { hostsDownward, prefix, prefixKey, prefixOfKey, spanOf } from "./prefix.js";

const addresses = fc.integer({ min: 0, max: 0xffffffff }).map(ipv4);
const lengths = fc.integer({ min: 0, max: 32 });

describe("the arithmetic of addresses", () => {
  it("finds the prefixes that two addresses share, as Node.js does", async () => {
    await fc.assert(
      fc.property(addresses, addresses, lengths, (a, b, length) => {
        const network = new BlockList();
        network.addSubnet(formatIp(a), length);
        expect(commonLength(a, b) >= length).toBe(network.check(formatIp(b)));
      }),
    );
  });

  it("splits an address into its network and a host number that fits", async () => {
    await fc.assert(
      fc.property(addresses, lengths, (ip, length) => {
        const { from, to } = spanOf(prefix(ip, length));
        expect(offsetIp(networkPart(ip, length), hostPart(ip, length))).toBe(ip);
        expect(hostPart(ip, length)).toBeLessThan(addressCount(length));
        expect(to - from + 1).toBe(addressCount(length));
        expect(prefixOfKey(+prefixKey(prefix(ip, length)))).toEqual(prefix(ip, length));
      }),
    );
  });

  it("measures and sorts across 128.0.0.0, where a signed number would wrap", () => {
    const [low, high] = [ipv4(0x7fffffff), ipv4(0x80000001)];
    expect([ipDistance(low, high), ipDistance(high, low)]).toEqual([2, -2]);
    expect([high, low].sort(compareIps)).toEqual([low, high]);
  });

  it("lists the hosts of a network without its first and last address", () => {
    const hosts = (length: number) => [...hostsDownward(prefix(ipv4(0x0a000004), length))].map(formatIp);
    expect([30, 31, 32].map(hosts)).toEqual([["10.0.0.6", "10.0.0.5"], [], []]);
  });

  it("knows the classes at their edges", () => {
    const found = [0, 127, 128, 191, 192, 255].map((first) => classfulLength(ipv4(first << 24)));
    expect(found).toEqual([8, 8, 16, 16, 24, 24]);
  });
});
