import { describe, expect, it } from "vitest";
import type { CellReading } from "#model/probes/index.js";
import { findPlan } from "#plan/planner/index.js";
import { buildSnapshot } from "../../../../../test/fleet-builder.js";
import type { CheckContext } from "./check.js";
import { findGatewaySwaps, newGateway } from "./new-gateway.js";

const site = (routes: readonly string[], address = "10.0.0.11/24") =>
  buildSnapshot({
    a: { links: { eth0: { on: "lan", addresses: [address] } }, routes },
    gw: { links: { eth0: { on: "lan", addresses: ["10.0.0.1/16", "10.0.0.2/16"] } } },
  });

function swapsTo(routes: readonly string[], address?: string) {
  const [before, after] = [site(["default via 10.0.0.1"]), site(routes, address)];
  const outcome = findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"] });
  if (outcome.kind !== "proved") throw new Error(outcome.kind);
  return findGatewaySwaps(outcome.change.changes, [before, after]);
}

async function outcomesOf(swaps: ReturnType<typeof swapsTo>, seen: Record<string, CellReading["observed"]>) {
  const context: Pick<CheckContext, "gatewaySwaps" | "measure"> = {
    gatewaySwaps: swaps,
    measure: async (cells) => cells.map((cell) => ({ cell, observed: seen[cell.to] ?? "lost", why: "" })),
  };
  return (await newGateway.look(context as CheckContext)).map(({ outcome }) => outcome);
}

describe("The check of a new gateway", () => {
  it.each<[string, Record<string, CellReading["observed"]>, string]>([
    ["fails where only the old one answers", { "10.0.0.1": "delivered" }, "failed"],
    ["passes where the new one answers", { "10.0.0.99": "delivered" }, "ok"],
    ["warns where neither answers", {}, "warning"],
    ["warns where it could not ping", { "10.0.0.1": "delivered", "10.0.0.99": "not-measured" }, "warning"],
  ])("%s", async (_, seen, outcome) => {
    expect(await outcomesOf(swapsTo(["default via 10.0.0.99"]), seen)).toEqual([outcome]);
  });

  it("warns of one that is on-link only after the change", async () => {
    const swaps = swapsTo(["default via 10.0.9.1"], "10.0.0.11/16");
    expect(await outcomesOf(swaps, { "10.0.0.1": "delivered" })).toEqual(["warning"]);
  });

  it.each([
    ["an address of the fleet, which the gates ping", ["default via 10.0.0.2"]],
    ["a further route, which replaces none", ["default via 10.0.0.1", "10.9.0.0/16 via 10.0.0.99"]],
  ])("leaves out %s", async (_, routes) => {
    expect(await outcomesOf(swapsTo(routes), {})).toEqual(["skipped"]);
  });
});
