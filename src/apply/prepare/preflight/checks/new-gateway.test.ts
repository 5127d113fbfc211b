import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { CellReading } from "#model/probes/index.js";
import { findPlan } from "#plan/planner/index.js";
import { buildSnapshot } from "../../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../../test/builders/ipv6-builder.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import { changeBy, guardedStep, hostIn, lanOf, onLan } from "../../../../../test/run/run-parts.js";
import { measuring } from "../../../../../test/run/scripted-sessions.js";
import type { CheckContext } from "./check.js";
import { failed, fine, notApplicable, warning } from "./finding.js";
import { say } from "./messages.js";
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

describe("The next hop that a command brings", () => {
  const own = onLan(
    "10.0.0.1/24 169.254.0.1/16 fd00::1/64 fe80::1/64",
    "default via 10.0.0.8",
    "10.7.0.0/16 via 10.0.0.7 proto dhcp",
  );
  const lan = withIpv6(lanOf({ a: own, b: "10.0.0.2/24" }), { a: ["route default via fd00::8"] });

  it.each([
    ["route add default metric 5", "10.0.0.9", true],
    ["route append default", "169.254.0.9", true],
    ["route replace default onlink", "10.9.0.9", false],
    ["-6 route replace default", "fd00::9", true],
    ["-6 route replace default", "fe80::9", false],
  ])("is checked for `%s` via %s, and can be pinged beforehand: %s", (line, next, isOnLink) => {
    expect(findGatewaySwaps([changeBy(hostIn(lan, "a"), `${line} via ${next} dev e0`)], [lan])).toEqual([
      { host: "a", old: next.includes(":") ? "fd00::8" : "10.0.0.8", next, isOnLink },
    ]);
  });

  it.each([
    "replace default via 10.0.0.2",
    "replace default via 10.0.0.7",
    "replace default",
    "replace 10.7.0.0/16 via 10.0.0.9",
    "add 10.6.0.0/16 via 10.0.0.9",
    "del default via 10.0.0.9",
  ])("is no unknown successor in `route %s`", (line) => {
    expect(findGatewaySwaps([changeBy(hostIn(lan, "a"), `route ${line} dev e0`)], [lan])).toEqual([]);
  });

  it("is checked for a guarded step too, unless a host has it or gets it", () => {
    const gateways = ["10.0.0.9", "10.0.0.2", "10.0.0.3"].map((next) => ({ old: "10.0.0.8", next }));
    const addresses = { added: ["10.0.0.3/24"], removed: [] };
    expect(
      findGatewaySwaps([], [lan], [guardedStep("a", { gateways }), guardedStep("b", { addresses })]),
    ).toEqual([{ host: "a", old: "10.0.0.8", next: "10.0.0.9", isOnLink: true }]);
  });

  it("is reported for its own hosts, and fails only if it is worse than the old one", async () => {
    const gatewaySwaps = ["a", "b", "c", "d"].map((name) => ({
      host: hostId(name),
      old: "old",
      next: `to-${name}`,
      isOnLink: true,
    }));
    const measure = measuring({
      "b to-b": "lost",
      "c to-c": "lost",
      "c old": "lost",
      "d to-d": "not-measured",
    });
    expect(await runCheck(newGateway, [], { gatewaySwaps, measure })).toEqual([
      fine(say.gatewayAnswers("to-a")),
      failed(say.gatewaySilent("to-b", "`b`"), say.gatewayHint, "silent-gateway:to-b"),
      warning(say.gatewayUnchecked("to-c", "`c`"), ""),
      warning(say.gatewayUnchecked("to-d", "`d`"), ""),
    ]);
    expect(await runCheck(newGateway, [])).toEqual([notApplicable(say.noNewGateway)]);
  });
});
