import { describe, expect, it } from "vitest";
import { withRules } from "../../../test/builders/firewall-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { reversePathRule } from "./reverse-path-rule.js";

const legs = (own: number) => ({
  e0: { on: "x", addresses: [`10.0.0.${own}/24`] },
  e1: { on: "y", addresses: [`10.0.1.${own}/24`] },
});
const CROSSED = {
  a: { links: legs(1), routes: ["10.0.0.2/32 via 10.0.1.2 src 10.0.0.1"] },
  b: { links: legs(2) },
};

function found(match: string): readonly string[] {
  const b = [`-t mangle -A PREROUTING ${match} -j RETURN`, "-t mangle -A PREROUTING -j DROP"];
  return lines(runRule(reversePathRule, { snapshot: withRules(CROSSED, { b }) }));
}

describe("reverse-path-rule", () => {
  it("names the link on which a strict test drops", () => {
    expect(found("-m rpfilter")).toEqual([
      "error b: A reverse path rule in the firewall on `b` drops packets arriving on `e1`: the return route does not use that interface.",
    ]);
  });

  it("ignores a loose test, and drops for other reasons", () => {
    expect([...found("-m rpfilter --loose"), ...found("-p tcp")]).toEqual([]);
  });
});
