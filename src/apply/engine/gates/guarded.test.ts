import { expect, it } from "vitest";
import { cell, gate, step } from "../../../../test/rollout/scene-parts.js";
import { messages } from "../wording/messages.js";
import { explainFailure } from "./guarded.js";

const expected = [cell("a"), cell("b"), cell("c", "any"), cell("a", "delivered", "h2")];
const PHASE = { number: 1, steps: [step("h1"), step("h3")], gate: gate(0), expected };

it.each([
  ["a host that sent no probe", [0, 1], "not-measured", messages.lostAfter("h1", "down")],
  ["the probes if the host sent one", [0, 3], "not-measured", "probes"],
  ["the probes if they were lost", [0, 1], "lost", "probes"],
] as const)("A failed guarded gate names %s", (_, places, observed, text) => {
  const disagreements = places
    .flatMap((at) => expected[at] ?? [])
    .map((each) => ({ cell: each, observed, why: "down" }));
  expect(explainFailure(PHASE, { passed: false, what: ["probes"], disagreements })).toEqual([text]);
});
