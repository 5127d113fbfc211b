import { describe, expect, it } from "vitest";
import { twoNodes, withRules } from "../../../test/builders/firewall-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { forwardDropsPods } from "./forward-drops-pods.js";

const found = (...n2: string[]) => runRule(forwardDropsPods, { snapshot: withRules(twoNodes(), { n2 }) });

describe("forward-drops-pods", () => {
  it("names the policy that drops them", () => {
    expect(lines(found("-P FORWARD DROP"))).toEqual([
      "error n2: The FORWARD chain on `n2` drops traffic between pods on different nodes.",
    ]);
    expect(found("-P FORWARD DROP")[0]?.evidence[0]).toBe(
      "dropped by the policy DROP of `FORWARD` (table filter, n2/iptables-nft.txt:2)",
    );
  });

  it("ignores an accepted pod network, and network policies", () => {
    expect(found("-P FORWARD DROP", "-A FORWARD -s 10.42.0.0/16 -j ACCEPT")).toEqual([]);
    expect(found("-A FORWARD -j KUBE-POD-FW-A", "-A KUBE-POD-FW-A -j REJECT")).toEqual([]);
  });
});
