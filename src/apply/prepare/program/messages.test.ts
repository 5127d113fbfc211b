import { expect, it } from "vitest";
import { say } from "./messages.js";

it.each([
  ["has a manual step that", say.handwork("p", ["x"])],
  ["has 2 manual steps that", say.handwork("p", ["x", "y"])],
])("A refusal counts its causes: %s", (text, { message }) => {
  expect(message).toContain(text);
});

it("A broken flow names its rule only if that is known", () => {
  expect([undefined, "DROP"].map((rule) => say.brokenByRules("SSH", "now", rule))).toEqual([
    "SSH breaks now",
    "SSH breaks now; DROP",
  ]);
});
