import { describe, expect, it } from "vitest";
import { type RulesSketch, twoRouters, withRules } from "../../../test/firewall-builder.js";
import { planBetween } from "../../../test/proved-plan.js";
import { parsePlanFile } from "../plan-file/read.js";
import { reprovePlan } from "../plan-file/reprove.js";
import { buildPlanFile, renderPlanFile } from "../plan-file/write.js";
import { findPlan } from "./find-plan.js";

/** Both ends, which are nodes, go from the router `r` over to `s`. */
function move(rules: Readonly<Record<string, RulesSketch>>) {
  const [before, after] = [
    withRules(twoRouters("r", "r", { cni0: {} }), rules),
    withRules(twoRouters("s", "s", { cni0: {} }), rules),
  ];
  return {
    before,
    after,
    outcome: findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"], helpers: [] }),
  };
}

describe("A change that leads flows through another host", () => {
  it("is refused with the rule where its FORWARD drops them", () => {
    const rule = expect.stringContaining(
      "s: the policy DROP of `FORWARD` (table filter, s/iptables-nft.txt:2)",
    );
    expect(move({ s: ["-P FORWARD DROP"] }).outcome).toMatchObject({
      kind: "refused",
      broken: expect.arrayContaining([expect.objectContaining({ from: "a", to: "10.0.2.2", rule })]),
    });
  });

  it("is refused where only a port of the cluster is dropped", () => {
    const port = { protocol: "tcp", number: 2380 };
    expect(move({ s: ["-A FORWARD -i e0 -p tcp --dport 2380 -j DROP"] }).outcome).toMatchObject({
      kind: "refused",
      broken: [{ from: "a", to: "10.0.2.2", port }],
    });
  });

  it("is refused where only what leaves the fleet is dropped", () => {
    expect(move({ s: ["-t raw -A PREROUTING -i e0 ! -d 10.0.0.0/16 -j DROP"] }).outcome).toMatchObject({
      kind: "refused",
      broken: [{ from: "a", why: expect.stringContaining("a rule drops") }],
    });
  });

  it("has no order where both routers drop the connections that they see half of", () => {
    const rules = ["-A FORWARD -p tcp -m conntrack --ctstate INVALID -j DROP"];
    expect(move({ r: rules, s: rules }).outcome.kind).toBe("impossible");
  });

  it.each<[string, RulesSketch]>([
    ["were not read", { "iptables-legacy.txt": null }],
    ["are not understood", ["-A FORWARD -m geoip -j DROP"]],
  ])("is not proved where its rules %s", (_, s) => {
    expect(move({ s }).outcome.kind).toBe("unknown");
  });

  it("is proved past rules that let them pass, and again from its file, which has each line once", () => {
    const rules = ["-P FORWARD DROP", "-A FORWARD -s 10.0.0.0/16 -j ACCEPT"];
    const { outcome, ...ends } = move({ r: rules, s: rules });
    if (outcome.kind !== "proved") throw new Error(outcome.kind);
    const text = renderPlanFile(
      buildPlanFile(outcome, { ...ends, version: "", fleet: null, from: "", to: "", assumptions: [] }),
    );
    const again = (written: string): string => {
      const read = parsePlanFile(written, "plan.json");
      return read.ok ? reprovePlan(read.value).kind : read.error.message;
    };
    expect(text.split("-A FORWARD")).toHaveLength(2);
    expect([again(text), again(text.replace("/16 -j ACCEPT", "/16 -j DROP"))]).toEqual(["proved", "refuted"]);
    expect(again(text.replace('"0+', '"90+'))).toContain("its rules name lines that it does not have");
  });
});

it("A plan that rests on a rule which is not understood says so under its headline", () => {
  const rules = { b: ["-A INPUT -s 10.0.1.2 -m geoip -j DROP"] };
  const file = planBetween(withRules(twoRouters("r"), rules), withRules(twoRouters("s"), rules));
  expect(file?.caveats).toContainEqual({
    kind: "packet-filter",
    message: expect.stringContaining("`-m geoip` is not modelled"),
  });
});
