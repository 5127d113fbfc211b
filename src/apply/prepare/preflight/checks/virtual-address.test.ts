import { expect, it } from "vitest";
import { type Activation, hostId } from "#model/index.js";
import { ip } from "../../../../../test/builders/fleet-builder.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import { activationBy, fleetCluster, guardedStep } from "../../../../../test/run/run-parts.js";
import { sessionsPrinting } from "../../../../../test/run/scripted-sessions.js";
import { failed, fine, notApplicable } from "./finding.js";
import { say } from "./messages.js";
import { evaluateHolders, virtualAddress } from "./virtual-address.js";

const clusters = [fleetCluster(["x"]), fleetCluster(["a"], [], { vip: ip("10.0.0.9") })];
const HELD = fine(say.holder("10.0.0.9", "`a`"));

it("A cluster without a virtual address is not asked", async () => {
  expect(await runCheck(virtualAddress, [], { clusters: clusters.slice(0, 1) })).toEqual([
    notApplicable(say.noAddress),
  ]);
});

it.each<[string, Activation["tool"], object[]]>([
  ["a", "keepalived", [fine("keepalived can move `10.0.0.9`.")]],
  ["b", "keepalived", [{ ...failed(say.notMovable("10.0.0.9"), say.notMovableHint), host: "b" }]],
  ["b", "command", []],
])(
  "Only keepalived must have an instance for an address that moves: `%s` with %s",
  async (host, tool, expected) => {
    const guardedSteps = [
      guardedStep("x"),
      guardedStep(host, { movedVip: { from: "10.0.0.9", to: "10.0.0.8", start: activationBy(tool) } }),
    ];
    expect(
      await runCheck(virtualAddress, [], {
        clusters,
        guardedSteps,
        sessionOf: sessionsPrinting({ a: "holder\n" }),
      }),
    ).toEqual([HELD, ...expected]);
  },
);

it.each([
  [["a", "b"], ["m1"], "`a` and `b` have it"],
  [["a"], ["m1", "m2"], "`m1` and `m2` reply"],
])("The holders %j with the replies %j fail because %s", (holders, macs, why) => {
  expect(
    evaluateHolders(
      "vip",
      holders.map((name) => ({ kind: "heard", observer: hostId(name), isHolder: true, macs })),
    ),
  ).toEqual(failed(say.holders("vip", why), say.holdersHint));
});
