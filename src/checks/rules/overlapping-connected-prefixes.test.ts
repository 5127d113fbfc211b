import { describe, expect, it } from "vitest";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { overlappingConnectedPrefixes } from "./overlapping-connected-prefixes.js";

function host(first: string, second: string) {
  return { a: { links: { eth0: { addresses: [first] }, eth1: { addresses: [second] } } } };
}

describe("overlapping-connected-prefixes", () => {
  it("names both links, and the one that wins", () => {
    const [finding] = runRule(overlappingConnectedPrefixes, { snapshot: host("10.0.0.1/8", "10.1.0.1/16") });
    expect(finding?.message).toBe(
      "`a` has overlapping subnets: `10.0.0.0/8` on `eth0` and `10.1.0.0/16` on `eth1`.",
    );
    expect(finding?.evidence).toEqual([
      "traffic to the overlap only uses `eth1`, because its prefix is longer",
    ]);
  });

  it("says that the first route wins if the networks are the same", () => {
    const [finding] = runRule(overlappingConnectedPrefixes, { snapshot: host("10.0.0.1/8", "10.1.0.1/8") });
    expect(finding?.evidence).toEqual([
      "traffic to the overlap only uses `eth0`, because its route was added first",
    ]);
  });

  it("says nothing of links in different VRFs", () => {
    const links = {
      red: { type: { kind: "vrf", table: 7 } },
      eth0: { addresses: ["10.0.0.1/24"] },
      eth1: { addresses: ["10.0.0.2/24"], master: "red" },
    } as const;
    expect(runRule(overlappingConnectedPrefixes, { snapshot: { a: { links } } })).toEqual([]);
  });

  it("ignores disjoint networks, two addresses on one link, and an address without a connected route", () => {
    expect(runRule(overlappingConnectedPrefixes, { snapshot: host("10.0.0.1/16", "10.1.0.1/16") })).toEqual(
      [],
    );
    expect(
      runRule(overlappingConnectedPrefixes, { snapshot: host("10.0.0.1/8", "10.1.0.1/8 noprefixroute") }),
    ).toEqual([]);
    const snapshot = { a: { links: { eth0: { addresses: ["10.0.0.1/8", "10.0.0.1/16"] } } } };
    expect(lines(runRule(overlappingConnectedPrefixes, { snapshot }))).toEqual([]);
  });
});
