import { describe, expect, it } from "vitest";
import { twoNodes, withRules } from "../../../test/builders/firewall-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { ruleNotUnderstood } from "./rule-not-understood.js";

const found = (port: number) =>
  lines(
    runRule(ruleNotUnderstood, {
      snapshot: withRules(twoNodes(), { n2: [`-A INPUT -p tcp --dport ${port} -m geoip -j DROP`] }),
    }),
  );

describe("rule-not-understood", () => {
  it("names a rule that a cluster port depends on", () => {
    expect(found(6443)).toEqual([
      "note n2: Cannot simulate `-A INPUT -p tcp --dport 6443 -m geoip -j DROP` (table filter, n2/iptables-nft.txt:2) on `n2`: `-m geoip` is not modelled.",
    ]);
  });

  it("ignores a rule that no such flow reaches", () => {
    expect(found(25)).toEqual([]);
  });
});
