import { expect, it } from "vitest";
import { hostId, type Requirement } from "#model/index.js";
import { buildChooser, startWalk, type Verdict, type World } from "#simulate/dataplane/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import { A_TO_B, vary } from "../../../test/builders/routed-variants.js";
import { isInGap, viewAroundGaps } from "./cutovers.js";

it.each<[Verdict, string, boolean]>([
  ["lost", "x: cutover | -", true],
  ["lost-reply", "x: cutover | -", true],
  ["lost", "x: - | cutover", false],
  ["loop", "x: cutover | -", false],
  ["unknown", "x: cutover | -", false],
  ["loop", "r: cutover | -", true],
  ["loop", "s: cutover | -", true],
  ["unknown", "b: cutover | -", true],
])(
  "A %s flow to `b`, there by `r` and back by `s`, is excused by the first stage of `%s`: %s",
  (verdict, text, expected) => {
    const walk = {
      ...startWalk(vary(text).world, buildChooser(), false),
      stageOf: [0, 0, 0, 0, 0],
      support: [1, 2, 3, 4],
    };
    const outcome = { verdict, path: [1], back: [2], questions: [], accepted: null, isFiltered: false };
    expect(isInGap(walk, A_TO_B, outcome)).toBe(expected);
  },
);

it.each<[string, string, Requirement, string | null]>([
  ["a", "10.0.3.2", "delivered", "a"],
  ["arb", "10.0.3.2", "delivered", "ab"],
  ["r", "10.0.3.2", "delivered", null],
  ["r", "10.0.3.2", { exits: [hostId("r")] }, null],
  ["rs", "10.9.0.1", { exits: ["self", hostId("r"), hostId("gone")] }, "r"],
  ["rb", "10.9.0.1", "free", null],
])(
  "With cutovers on `%s`, a flow to %s that must be %j skips those of `%s`, or begins in them",
  (...[cut, address, demand, ends]) => {
    const { world } = vary([...cut].map((host) => `${host}: - | cutover | cutover | cutover | -`).join("; "));
    const to = ip(address);
    const views = viewAroundGaps(world, {
      key: { host: 0, to },
      flow: { from: hostId("a"), to },
      demand,
      count: 1,
    });
    const orders = ({ hosts }: World) => hosts.flatMap(({ id, only }) => (only ? `${id} ${only}` : []));
    expect(views && [views.outside, views.lossFirst].map(orders)).toEqual(
      ends && ["0,4", "2,3,4,0,1"].map((order) => [...ends].map((end) => `${end} ${order}`)),
    );
  },
);
