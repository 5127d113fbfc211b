import { expect, it } from "vitest";
import { move, node } from "../../../../test/rollout/scene-parts.js";
import { findNode } from "./find-node.js";
import { parseNodes } from "./parse-objects.js";

it("A host's Node is chosen by address, then by name, then by readiness", () => {
  const bestFirst = parseNodes(
    [
      node("h1", { internal: "10.0.0.1", ready: "" }),
      node("ready", { annotated: "10.1.0.1,fd00::1" }),
      node("dead", { internal: "10.0.0.1", ready: "" }),
      node("h1"),
      node("other", { internal: "10.0.0.2" }),
    ].join(""),
  ).nodes;
  expect(bestFirst.map((_, from) => findNode(bestFirst.slice(from).reverse(), move("H1")))).toEqual([
    ...bestFirst.slice(0, -1),
    null,
  ]);
});
