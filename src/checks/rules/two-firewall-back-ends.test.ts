import { describe, expect, it } from "vitest";
import { saved, withRules } from "../../../test/builders/firewall-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { twoFirewallBackEnds } from "./two-firewall-back-ends.js";

function found(older: string): readonly string[] {
  const a = { "iptables-nft.txt": saved(["-A FORWARD -j ACCEPT"]), "iptables-legacy.txt": saved([older]) };
  return lines(runRule(twoFirewallBackEnds, { snapshot: withRules({ a: {} }, { a }) }));
}

describe("two-firewall-back-ends", () => {
  it("names both", () => {
    expect(found("-P FORWARD DROP")).toEqual([
      "warning a: `a` has firewall rules in two backends, `iptables-legacy` and `iptables-nft`. Packets must pass both.",
    ]);
  });

  it("ignores a table that was only listed once", () => {
    expect(found("-P FORWARD ACCEPT")).toEqual([]);
  });
});
