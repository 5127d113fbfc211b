import { describe, expect, it } from "vitest";
import { randomSource } from "../lab/random-source.js";
import type { Flow } from "./flows.js";
import { planSchema } from "./plan-file.js";
import { buildScript } from "./script.js";

const LINES = ["ip a", "# cutover: the batch begins", "ip b", "# cutover: the batch ends", "ip c"];
const FLOWS = ["b", "c"].map((to): Flow => ({ from: "a", to, address: null, version: 4, probe: "small" }));

function scriptOf(rest: object) {
  const step = { host: "b", operations: LINES.map((command) => ({ command })), revert: LINES };
  const phases = [{ steps: [step], expected: [] }];
  const plan = planSchema.parse({
    result: "proved",
    strategy: "live",
    operator: null,
    clusters: [],
    phases,
    ...rest,
  });
  return buildScript(plan, { kept: FLOWS, working: FLOWS, added: [], hosts: [] }, randomSource(1));
}

/** The hosts that must answer after each line but the batch's first, forward and then in the rollback. */
function answering(hosts: readonly string[]): string {
  const gap = { kind: "interruption", cause: "cutover", hosts, addresses: [], phase: 1, seconds: 2 };
  const { actions, flows } = scriptOf({ gaps: [gap] });
  return actions
    .flatMap((action) => (action.kind === "probe" && action.when.endsWith(" on b") ? [action.flows] : []))
    .map((places) => places.map((place) => flows[place]?.to).join(""))
    .join(" ");
}

describe("A cutover", () => {
  it("excuses only its host, and only during the batch", () => {
    expect(answering(["b", "c"])).toBe("bc c bc bc bc c bc bc");
  });

  it("excuses nothing unless the plan declares its gap", () => {
    expect(answering(["c"])).toBe("bc bc bc bc bc bc bc bc");
  });
});

it("The switch carries a new VLAN from the step that asks for it until that phase is rolled back", () => {
  const switchSteps = [
    { need: "vlan", vlan: 20, beforePhase: 1, ports: [{ host: "b", link: "e0" }], probes: [] },
  ];
  const order = scriptOf({ switchSteps }).actions.flatMap(({ kind }) =>
    /command|tag/.test(kind) ? kind : [],
  );
  expect(order).toEqual(["tag", ...Array.from({ length: 6 }, () => "command"), "untag"]);
});
