import { expect, it } from "vitest";
import { type Flow, hostId } from "#model/index.js";
import { classifyHosts } from "#simulate/dataplane/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import { A_TO_B, vary } from "../../../test/builders/routed-variants.js";
import type { PhaseProblem } from "./phase.js";
import { foldPhase } from "./phase-flows.js";

const VIEW = vary("");
const CLASSES = classifyHosts(VIEW.hosts, VIEW.segments);
const PING: Flow = { from: hostId("a"), to: A_TO_B.to };
const FAR = ip("10.9.0.1");
const port = { protocol: "tcp", number: 22 } as const;
const keptMtus = { from: 1400, to: 1400 };
const PROBLEM: PhaseProblem = {
  ...VIEW,
  labels: new Map(),
  maxWalks: 0,
  demandOf: ({ from, to }) => (from === "a" && [PING.to, FAR].includes(to) ? "delivered" : null),
};
const fold = (more: Partial<PhaseProblem> = {}) => foldPhase({ ...PROBLEM, ...more }, VIEW.world, CLASSES);

it.each<[string, Partial<PhaseProblem>, Partial<Flow>]>([
  ["outside addresses", { outside: [FAR] }, { to: FAR }],
  ["sizes", { isSized: true }, { size: "full" }],
  ["ports", { connectionsOf: () => [{ port }] }, { port }],
  [
    "running pods",
    { clusterFlows: { servicesOf: () => [], podMtusOf: () => keptMtus } },
    { size: "full", keptMtus },
  ],
])("Asking for %s adds their flows after the pings", (_, more, packets) => {
  expect(fold().kinds.map(({ flow }) => flow)).toEqual([PING]);
  const { proved, count, placeOf, toHosts } = fold(more);
  const flows = [PING, { ...PING, ...packets }];
  expect([proved, count, toHosts]).toEqual([flows.map((flow) => ({ flow, verdicts: [], count: 1 })), 2, []]);
  expect([...flows, { ...PING, from: hostId("x") }].map(placeOf)).toEqual([0, 1, -1]);
});

it("Phases share their kinds while hosts, classes, addresses and options stay the same", () => {
  const others = [
    () => foldPhase(PROBLEM, vary("r: route blackhole B").world, CLASSES),
    () => foldPhase(PROBLEM, vary("x: addresses e9 10.8.0.1/24").world, CLASSES),
    () => foldPhase(PROBLEM, VIEW.world, { ...CLASSES, names: [..."vwxyz"] }),
    () => fold({ mayOverstate: true }),
  ];
  expect(others.map((other) => fold() === other())).toEqual([true, false, false, false]);
});
