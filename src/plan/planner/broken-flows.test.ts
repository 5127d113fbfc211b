import { describe, expect, it } from "vitest";
import { buildSnapshot, type HostSketch } from "../../../test/builders/fleet-builder.js";
import { findPlan } from "./find-plan.js";
import type { PlanOutcome } from "./plan-outcome.js";

const ROUTER: HostSketch = {
  links: { e0: { on: "s", addresses: ["10.1.0.254/16"] } },
  sysctls: { ip_forward: 1 },
};

function planOf(before: HostSketch, after: HostSketch): PlanOutcome {
  return findPlan({
    before: buildSnapshot({ a: before, r: ROUTER }),
    after: buildSnapshot({ a: after, r: ROUTER }),
    clusters: [],
    invariants: [],
    strategies: ["live"],
  });
}

const host = (address: string, routes: readonly string[]): HostSketch => ({
  links: { e0: { on: "s", addresses: [address] } },
  routes,
});

describe("Flows to the outside world", () => {
  it("refuse a target that takes the last route to it away", () => {
    const outcome = planOf(host("10.1.1.3/16", ["default via 10.1.0.254"]), host("10.1.1.3/16", []));
    expect(outcome.kind).toBe("refused");
    if (outcome.kind !== "refused") return;
    expect(outcome.broken.map(({ from, why }) => [from, why])).toEqual([
      ["a", "the host loses its route to networks outside the fleet; this address is an example"],
    ]);
  });

  it("let a network that was behind a gateway become on-link", () => {
    const outcome = planOf(
      host("10.1.1.3/24", [
        "10.1.0.0/24 via 10.1.0.254 dev e0 onlink",
        "default via 10.1.0.254 dev e0 onlink",
      ]),
      host("10.1.1.3/16", ["default via 10.1.0.254 dev e0 onlink"]),
    );
    expect(outcome.kind).toBe("proved");
  });
});

describe("An unknown flow of a plan", () => {
  const sketch = (routes: readonly string[]): HostSketch => ({
    links: { e0: { on: "s", addresses: ["10.1.1.3/16"] }, tun0: { type: { kind: "other", name: "tun" } } },
    routes,
  });
  const [plain, tunnelled] = [sketch([]), sketch(["10.1.0.254/32 dev tun0"])];

  it.each([
    ["after", plain, tunnelled],
    ["before", tunnelled, plain],
  ])("has the reason of its walk %s the change", (_, before, after) => {
    const flow = { from: "a", to: "10.1.0.254", why: "a: interface `tun0` is not modelled" };
    expect(planOf(before, after)).toMatchObject({
      kind: "unknown",
      flows: expect.arrayContaining([expect.objectContaining(flow)]),
    });
  });
});
