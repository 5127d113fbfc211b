import { describe, expect, it } from "vitest";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { neighbourNotOwner } from "./neighbour-not-owner.js";

function fleet(...neighbours: readonly string[]) {
  return {
    a: { links: { eth0: { on: "main", addresses: ["10.10.0.3/16"] } }, neighbours },
    b: { links: { eth0: { on: "main", addresses: ["10.10.0.2/16"] } } },
    c: { links: { eth0: { on: "main", addresses: ["10.10.0.4/16"] } } },
    d: { links: { eth0: { on: "other", addresses: ["10.10.0.5/16"] } } },
  };
}

describe("neighbour-not-owner", () => {
  it("names the owners of the entry's actual and expected MAC addresses (kernel-facts I4)", () => {
    const findings = runRule(neighbourNotOwner, {
      snapshot: fleet("10.10.0.2 lladdr 02:00:00:00:02:01 dev eth0 nud stale"),
    });
    expect(lines(findings)).toEqual([
      "error a: `a` has a wrong ARP entry for `10.10.0.2` on `eth0`: 02:00:00:00:02:01 belongs to `c`, not `b`.",
    ]);
    expect(findings[0]?.wayOut).toBe(
      "Run `ip neigh flush dev eth0 to 10.10.0.2` on `a`. If the entry returns, another host is answering ARP for `10.10.0.2`.",
    );
  });

  it("deletes a permanent entry, which a plain flush leaves", () => {
    const [finding] = runRule(neighbourNotOwner, {
      snapshot: fleet("10.10.0.2 lladdr 02:00:00:00:99:01 dev eth0 nud permanent"),
    });
    expect(finding?.message).toContain("belongs to an unknown host");
    expect(finding?.wayOut).toContain("`ip neigh flush dev eth0 to 10.10.0.2 nud all`");
  });

  it("ignores an entry for the host's own address, which a virtual IP's new holder keeps", () => {
    const snapshot = fleet("10.10.0.3 lladdr 02:00:00:00:02:01 dev eth0 nud stale");
    expect(runRule(neighbourNotOwner, { snapshot })).toEqual([]);
  });

  it("ignores correct entries, failed ones, and owners on another segment", () => {
    const snapshot = fleet(
      "10.10.0.2 lladdr 02:00:00:00:01:01 dev eth0 nud stale",
      "10.10.0.4 lladdr 02:00:00:00:01:01 dev eth0 nud failed",
      "10.10.0.5 lladdr 02:00:00:00:01:01 dev eth0 nud stale",
      "10.10.0.99 lladdr 02:00:00:00:01:01 dev eth0 nud stale",
    );
    expect(runRule(neighbourNotOwner, { snapshot })).toEqual([]);
  });
});
