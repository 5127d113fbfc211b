import { expect, it } from "vitest";
import { listSwitchSteps } from "./manual-steps.js";
import type { PlanView } from "./plan-view.js";

function allow(vlan: number, host: string): NonNullable<PlanView["switchSteps"]>[number] {
  return { need: "vlan", vlan, beforePhase: 1, segment: "lan", ports: [{ host, link: "e0" }], probes: [] };
}

it("New VLANs on the same switch ports are one instruction, except with --verbose", () => {
  const switchSteps = [...[10, 11, 12, 13, 20].map((vlan) => allow(vlan, "a")), allow(14, "b")];
  expect(listSwitchSteps({ switchSteps }, false)).toEqual([
    expect.stringMatching(/VLAN 10 .*`a:e0`.* VLANs 11-13, 20\./),
    expect.stringMatching(/VLAN 14 .*`b:e0`/),
  ]);
  expect(listSwitchSteps({ switchSteps }, true)).toHaveLength(6);
});
