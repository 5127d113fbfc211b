import { expect, it } from "vitest";
import type { Activation } from "#model/index.js";
import { ip } from "../../../../../test/builders/fleet-builder.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import { activationBy, fleetCluster, guardedStep } from "../../../../../test/run/run-parts.js";
import { sessionsAnswering, sessionsPrinting } from "../../../../../test/run/scripted-sessions.js";
import { failed, fine, notApplicable, warning } from "./finding.js";
import { say } from "./messages.js";
import { virtualAddress } from "./virtual-address.js";

const clusters = [fleetCluster(["x"]), fleetCluster(["a"], [], { vip: ip("10.0.0.9") })];
const HELD = fine(say.holder("10.0.0.9", "`a`"));

it("A cluster without a virtual address is not asked", async () => {
  expect(await runCheck(virtualAddress, [], { clusters: clusters.slice(0, 1) })).toEqual([
    notApplicable(say.noAddress),
  ]);
});

it.each<[string, Activation["tool"], object[]]>([
  ["a", "keepalived", [fine("keepalived can move `10.0.0.9`.")]],
  [
    "b",
    "keepalived",
    [{ ...failed(say.notMovable("10.0.0.9"), say.notMovableHint, "unmovable-vip:b"), host: "b" }],
  ],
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
        sessionOf: sessionsPrinting({ a: "10.0.0.9 holder\n" }),
      }),
    ).toEqual([HELD, ...expected]);
  },
);

const [HAS, SILENCE, IN_USE] = ["holder", "unresolved", "in-use"];
const wrong = (found: string) =>
  failed(say.holders("10.0.0.9", found), say.holdersHint, "vip-holders:10.0.0.9");
const DEAF = "the host has no arping, and uses its ARP entry";

it.each<[string, (second: number) => readonly [a: string, b: string], object, number]>([
  ["one holder, whose address all use", () => [HAS, IN_USE], HELD, 0],
  ["two holders", () => [HAS, HAS], wrong("`a` and `b` do"), 20],
  ["no holder", () => [SILENCE, IN_USE], wrong("none does"), 20],
  ["a failover", (second) => [second < 16 ? SILENCE : HAS, SILENCE], HELD, 16],
  [
    "a load balancer in front, whose address all use",
    () => [IN_USE, IN_USE],
    warning(say.addressUnknown("10.0.0.9", `\`a\`: ${DEAF}; \`b\`: ${DEAF}`), ""),
    0,
  ],
])("The holders are counted without arping: %s", async (_, wordsAt, expected, seconds) => {
  let ms = 0;
  const told: string[] = [];
  const found = await runCheck(virtualAddress, [], {
    clusters: [fleetCluster(["a"], ["b"], { vip: ip("10.0.0.9") })],
    sessionOf: sessionsAnswering((host) => `10.0.0.9 ${wordsAt(ms / 1000)[host === "a" ? 0 : 1]}`),
    nowMs: () => ms,
    sleep: async (more) => {
      ms += more;
    },
    tell: (what) => void told.push(what),
  });
  expect([found, ms / 1000]).toEqual([[expected], seconds]);
  expect(told).toEqual(seconds === 0 ? [] : [say.awaitsFailover("10.0.0.9", 20)]);
});
