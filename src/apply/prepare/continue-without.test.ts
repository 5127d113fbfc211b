import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import { excuseUntilHeard } from "./continue-without.js";

const TARGETS = [
  "10.0.0.4",
  "10.0.0.4:10250",
  "a pod on a2 over IPv6 from a pod",
  "the node port of web/shop on a2",
  "10.0.0.2",
];

it("A silent host is excused until it answers once, and no other host is", async () => {
  const cells = TARGETS.map((to): Cell => ({ from: hostId("s1"), to, expected: "delivered" }));
  let observed: "delivered" | "lost" = "lost";
  const measure = excuseUntilHeard(
    async (asked) => asked.map((cell) => ({ cell, observed, why: "" })),
    [{ host: "a2", addresses: ["10.0.0.4"] }],
  );
  const failing = async () =>
    (await measure(cells)).flatMap(({ cell, observed, isGone }) =>
      isGone || observed === "delivered" ? [] : cell.to,
    );
  expect(await failing()).toEqual(["10.0.0.2"]);
  observed = "delivered";
  expect(await failing()).toEqual([]);
  observed = "lost";
  expect(await failing()).toEqual(TARGETS);
});
