import { expect, it } from "vitest";
import { A_TO_B, vary } from "../../../test/builders/routed-variants.js";
import { enumerateFlow } from "./enumerate.js";

it.each([
  [9, null, { isComplete: true, left: 6, seen: "delivered,lost,lost-reply" }],
  [3, null, { isComplete: true, left: 0, seen: "delivered,lost,lost-reply" }],
  [2, null, { isComplete: false, left: 0, seen: "delivered,lost" }],
  [0, null, { isComplete: false, left: 0, seen: "" }],
  [9, "lost", { isComplete: true, left: 7, seen: "delivered,lost" }],
])(
  "With %i walks and a stop at %s, three states are visited without explanations: %j",
  (left, stop, expected) => {
    const { world } = vary("r: - | route blackhole B | route blackhole A; x: - | -");
    const budget = { left };
    const seen: string[] = [];
    const isComplete = enumerateFlow(world, A_TO_B, budget, ({ verdict }, { hops }) => {
      expect(hops).toBeNull();
      seen.push(verdict);
      return verdict === stop;
    });
    expect({ isComplete, ...budget, seen: seen.join() }).toEqual(expected);
  },
);
