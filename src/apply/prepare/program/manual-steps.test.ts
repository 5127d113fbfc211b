import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { SwitchStep } from "#plan/steps/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import {
  cellNamed,
  changeBy,
  DEVICE_LINK,
  hostIn,
  lanOf,
  onLan,
  partOf,
  quorumOf,
  RESTART,
  readyFrom,
  runBy,
  runStep,
  withFields,
} from "../../../../test/run/run-parts.js";
import { findManualSteps, withSwitchTurn } from "./manual-steps.js";

const LAN = withFields(
  lanOf({
    a: "10.0.0.1/24",
    b: "10.0.0.2/24",
    r: { links: { ...onLan("10.0.0.3/24").links, ...DEVICE_LINK } },
  }),
  { b: runBy(null) },
);
const adding = (host: string, last: number) =>
  partOf(changeBy(hostIn(LAN, host), `addr add 10.0.0.${last}/24 dev e0`));
const PAIRS = [7, 8, 9].map((last) => ({ from: hostId("b"), to: ip(`10.0.0.${last}`) }));

it("Manual steps are measured after the earlier phases, and before the hosts of their own", () => {
  const ready = readyFrom(LAN, {}, [adding("b", 7)], [adding("a", 8), adding("r", 9)]);
  expect(findManualSteps(ready, 0, PAIRS)).toBeNull();
  expect(findManualSteps(ready, 1, PAIRS)).toEqual({
    hosts: ["r"],
    steps: [expect.stringMatching(/^(?!On `r`: [oO]n)[A-Z].*10.0.0.9.*\.$/)],
    undo: [expect.stringMatching(/10.0.0.9/)],
    expected: [cellNamed("b 10.0.0.7"), cellNamed("b 10.0.0.8", "lost"), cellNamed("b 10.0.0.9")],
  });
});

it("A manual step on a host names it, and leaves out the commands that it runs itself", () => {
  const step = partOf(changeBy(hostIn(LAN, "b"), RESTART));
  const forward = [...step.forward, { kind: "shell", operation: null, commands: [["ip", "-6"]] } as const];
  expect(findManualSteps(readyFrom(LAN, {}, [{ ...step, forward }]), 0, [])?.steps).toEqual([
    expect.stringMatching(/^On `b`: .*k3s/),
  ]);
});

it("The operator moves corosync in the phase that the plan names", () => {
  const quorums = [quorumOf({ a: "10.0.0.1" }, { movesIn: 2, target: quorumOf({ a: "10.0.0.8" }).links })];
  const ready = readyFrom(LAN, { quorums }, [], [adding("r", 9)]);
  const { hosts, steps, undo } = findManualSteps(ready, 1, []) ?? {};
  expect(findManualSteps(ready, 0, [])).toBeNull();
  expect(hosts).toEqual(["a", "r"]);
  expect(steps?.join()).toMatch(/10\.0\.0\.8.*10\.0\.0\.9/s);
  expect(undo?.join()).toMatch(/10\.0\.0\.9.*10\.0\.0\.1/s);
});

it.each<[Partial<SwitchStep>, boolean]>([
  [{}, true],
  [{ need: "vlan" }, false],
  [{ beforePhase: 2 }, false],
  [{ ports: [{ host: "b", link: "e0" }] }, false],
])("A host waits for the native VLAN of its own port in its own phase: %j, %s", (more, waits) => {
  const step: SwitchStep = {
    need: "tag-native",
    vlan: 20,
    beforePhase: 1,
    segment: "lan",
    ports: [{ host: "a", link: "e0" }],
    probes: [],
    ...more,
  };
  const atSwitch = {
    there: [expect.stringContaining("Change VLAN 20 from untagged")],
    back: [expect.stringContaining("from tagged")],
  };
  expect(withSwitchTurn(runStep("a"), 1, [step])).toEqual(runStep("a", [], waits ? { atSwitch } : {}));
});
