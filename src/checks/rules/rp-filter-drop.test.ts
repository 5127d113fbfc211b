import { describe, expect, it } from "vitest";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { blackHole } from "./black-hole.js";
import { rpFilterDrop } from "./rp-filter-drop.js";

/** A sends over its first link to an address on B's second; B's return path uses its first. */
function twoLegs(filter: number) {
  return {
    a: {
      links: { eth0: { on: "left", addresses: ["10.1.0.5/24"] } },
      routes: ["10.2.0.0/24 via 10.1.0.1"],
    },
    r: {
      sysctls: { ip_forward: 1 },
      links: {
        l: { on: "left", addresses: ["10.1.0.1/24"] },
        m: { on: "right", addresses: ["10.2.0.1/24"] },
      },
    },
    b: {
      sysctls: { "conf.all.rp_filter": filter },
      links: {
        eth0: { on: "left", addresses: ["10.1.0.9/24"] },
        eth1: { on: "right", addresses: ["10.2.0.9/24"] },
      },
    },
  };
}

describe("rp-filter-drop", () => {
  it("names the host, the link and the differing return path", () => {
    const findings = runRule(rpFilterDrop, { snapshot: twoLegs(1) });
    expect(lines(findings)).toEqual([
      "error b: `b` drops one flow on `eth1` because of `rp_filter=1`: the route back to the source uses `eth0`, not `eth1`.",
    ]);
    expect(findings[0]?.evidence).toEqual(["`a` to `10.2.0.9` (`b`)"]);
    expect(runRule(blackHole, { snapshot: twoLegs(1) })).toEqual([]);
  });

  it.each([0, 2])("reports nothing with rp_filter %d, which accepts any return path", (filter) => {
    expect(runRule(rpFilterDrop, { snapshot: twoLegs(filter) })).toEqual([]);
  });
});
