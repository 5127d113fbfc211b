import { expect, it } from "vitest";
import type { RunPhase } from "#apply/engine/index.js";
import { nameNeighbour } from "#hosts/probe/index.js";
import { hostId } from "#model/index.js";
import { type Cell, nameTarget } from "#model/probes/index.js";
import type { SwitchStep } from "#plan/steps/index.js";
import { buildSnapshot } from "../../../../test/builders/fleet-builder.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { nameSwitchPorts, withSwitchSteps } from "./switch-gates.js";

const cell = (to: string, expected: Cell["expected"] = "delivered", from = "a"): Cell => ({
  from: hostId(from),
  to,
  expected,
});

/** The second phase of a run, with one step at the port of `a` before it. */
function phaseWith(step: Partial<SwitchStep>, phase: Partial<RunPhase> = {}): RunPhase | undefined {
  const plain = { steps: [], gate: { consecutive: 1, settleSeconds: 0, timeoutSeconds: 1 }, expected: [] };
  const phases = [
    { ...plain, number: 1, expected: [cell("10.0.0.2"), cell("10.0.0.2:22")] },
    { ...plain, number: 2, ...phase },
  ];
  const usual: SwitchStep = {
    need: "jumbo",
    mtu: 9000,
    beforePhase: 2,
    segment: "lan",
    ports: [{ host: "a", link: "e0" }],
    probes: [],
  };
  const target = buildSnapshot({ b: { links: { e0: { addresses: ["10.0.0.2/24"] } } } });
  return withSwitchSteps(programWith({ phases }), [{ ...usual, ...step }], target).phases[1];
}

it("A trial pings each neighbour, and blames jumbo frames only if the small ping works", () => {
  const probes = [null, 9000].map((bytes, at) => ({
    host: "a",
    link: "e0",
    to: `10.0.0.${at}`,
    peer: null,
    bytes,
  }));
  const [first, second, large] = [
    nameNeighbour("10.0.0.0", "e0"),
    nameNeighbour("10.0.0.1", "e0"),
    nameNeighbour("10.0.0.1", "e0", 9000),
  ];
  expect(phaseWith({ probes }, { isTrial: true })).toMatchObject({
    expected: [first, second, large].map((to) => cell(to)),
    switchTests: [{ probes: [{ to: first }, { to: second }] }, { probes: [{ to: large, unless: second }] }],
  });
});

it.each<[SwitchStep["need"], Cell, boolean]>([
  ["jumbo", cell("10.0.0.2 with 1501 bytes"), true],
  ["jumbo", cell("10.0.0.2 with 1500 bytes"), false],
  ["jumbo", cell("10.0.0.2 with 9000 bytes", "lost"), false],
  ["jumbo", cell("10.0.0.2 with 9000 bytes", "delivered", "c"), false],
  ["lacp", cell("10.0.0.2 with 9000 bytes"), false],
])("A step for %s is tested by %j: %s", (need, probe, isTested) => {
  const { expected, switchTests, handwork } = phaseWith({ need }, { expected: [probe] }) ?? {};
  expect([expected, handwork]).toEqual([[probe], undefined]);
  expect(switchTests?.map(({ probes }) => probes)).toEqual(
    isTested ? [[{ from: "a", to: probe.to, peer: "b", unless: "10.0.0.2" }]] : undefined,
  );
});

it.each([
  ["lacp", "delivered"],
  ["no-lacp", "lost"],
  ["static-lag", null],
] as const)("A run waits for the step `%s`, whose sign is LACP %s", (need, sign) => {
  const { hosts, expected, signs } = phaseWith({ need, bond: "b0" })?.handwork ?? {};
  expect([hosts, expected, signs ?? null]).toEqual([
    ["port:a/e0"],
    [cell("10.0.0.2")],
    sign && [cell(nameTarget("lacp", "b0"), sign)],
  ]);
  expect(phaseWith({ need, bond: "b0", beforePhase: 1 })?.handwork).toBeUndefined();
});

it("A channel changes before other manual steps, and is no sign that those are done", () => {
  const handwork = { hosts: [hostId("r")], steps: ["do"], undo: ["undo"], expected: [] };
  expect(phaseWith({ need: "lacp", bond: "b0" }, { handwork })?.handwork).toEqual({
    hosts: ["port:a/e0", "r"],
    steps: [expect.any(String), "do"],
    undo: ["undo", expect.any(String)],
    expected: [],
  });
});

it("LLDP names the switch ports that have no name, on hosts with a login", async () => {
  const kept = [
    { host: "a", link: "e1", name: "given" },
    { host: "a", link: "quiet" },
    { host: "r", link: "e0" },
  ];
  const step: SwitchStep = {
    need: "vlan",
    beforePhase: 1,
    segment: "lan",
    probes: [],
    ports: [...kept, { host: "a", link: "e0" }],
  };
  const sessionOf = sessionsAnswering((_, __, nics) =>
    nics.map((nic) => (nic === "quiet" ? "" : `sw ${nic}`)).join("\n"),
  );
  expect(await nameSwitchPorts([step], ["a"], sessionOf)).toEqual([
    { ...step, ports: [...kept, { host: "a", link: "e0", name: "sw e0" }] },
  ]);
});
