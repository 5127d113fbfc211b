import { describe, expect, it } from "vitest";
import { ask, twoRouters, withRules } from "../../../../test/builders/firewall-builder.js";

interface Chain {
  readonly family: string;
  readonly hook: string;
  readonly policy: string;
}

/** The outcome of a connection to a host with one nft rule. */
function evaluated({ family, hook, policy }: Chain, expr: readonly unknown[]): string {
  const nftables = [
    { table: { family, name: "t" } },
    { chain: { family, table: "t", name: "c", type: "filter", hook, prio: 0, policy } },
    { rule: { family, table: "t", chain: "c", handle: 2, expr } },
  ];
  const b = { "nft.json": JSON.stringify({ nftables }) };
  return ask(withRules(twoRouters(), { b }), "a 10.0.2.2 tcp 80").verdicts.join();
}

describe("A map of verdicts whose key is not known", () => {
  it.each([
    ["accept", "accept", "accept", "delivered"],
    ["drop", "accept", "accept", "unknown"],
    ["accept", "drop", "accept", "unknown"],
    ["accept", "accept", "drop", "unknown"],
    ["drop", "drop", "drop", "lost"],
  ])("may give %s, %s, or leave it to the policy %s: %s", (first, second, policy, verdict) => {
    const set = [first, second].map((name, index) => [60 + index, { [name]: null }]);
    const vmap = { key: { meta: { key: "length" } }, data: { set } };
    expect(evaluated({ family: "ip", hook: "input", policy }, [{ vmap }])).toBe(verdict);
  });
});

describe("A rule that drops ARP on one link", () => {
  it.each([
    ["input", "iifname", "e0", "unknown"],
    ["input", "iifname", "e7", "delivered"],
    ["output", "oifname", "e0", "unknown"],
    ["output", "oifname", "e7", "delivered"],
  ])("at %s with %s %s leaves a flow over `e0` %s", (hook, key, right, verdict) => {
    const match = { op: "==", left: { meta: { key } }, right };
    expect(evaluated({ family: "arp", hook, policy: "accept" }, [{ match }, { drop: null }])).toBe(verdict);
  });
});
