import { describe, expect, it } from "vitest";
import { withRules } from "../../../test/builders/firewall-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { conntrackNearLimit } from "./conntrack-near-limit.js";

function found(count: number, limit: number): readonly string[] {
  const a = {
    "conntrack.txt": `net.netfilter.nf_conntrack_count = ${count}\nnet.netfilter.nf_conntrack_max = ${limit}\n`,
  };
  return lines(runRule(conntrackNearLimit, { snapshot: withRules({ a: {} }, { a }) }));
}

describe("conntrack-near-limit", () => {
  it("warns at four fifths and above", () => {
    expect(found(800, 1000)).toEqual([
      "warning a: The conntrack table on `a` is 80% full. New connections are dropped when it fills up.",
    ]);
  });

  it("reports nothing below that, or without a limit", () => {
    expect([...found(799, 1000), ...found(5, 0)]).toEqual([]);
  });
});
