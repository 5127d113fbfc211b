import { expect, it } from "vitest";
import { type FlowSet, MEASURED } from "./flow-set.js";
import { withSymptoms } from "./reported-flows.js";

it("A symptom of the diagnosis is expected to work in the measured network too, and other losses are counted", () => {
  const flow = { from: "a", to: "b", address: "10.1.0.2", probe: "ping" };
  const lost = { ...flow, count: 1, fates: ["lost", "lost"], tone: "bad" } as const;
  const set: FlowSet = { title: "", label: MEASURED, basis: "", flows: [lost, { ...lost, from: "c" }] };
  const { flows, basis } = withSymptoms(set, [{ ...flow, expected: "delivered", observed: "lost" }]);
  expect(flows.map(({ fates }) => fates[0])).toEqual(["delivered", "lost"]);
  expect(basis).toContain("It does not list 1 of the flows");
});
