import { expect, it } from "vitest";
import { type Flow, hostId, type Requirement } from "#model/index.js";
import type { Verdict } from "#simulate/dataplane/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import { A_TO_B, present, vary } from "../../../test/builders/routed-variants.js";
import { foldHostFlows, isShown } from "./host-flows.js";

const VIEW = vary("b: - | addresses e3 10.0.3.7/24 10.0.3.8/24; x: addresses e9 10.0.3.8/32");
const follows = { host: hostId("b"), addresses: ["10.0.3.2", "10.0.3.7", "10.0.3.8"].map(ip) };
const PING: Flow = { from: hostId("a"), to: A_TO_B.to };
const port = { protocol: "tcp", number: 22 } as const;

function fold(asked: readonly Flow[], answers: readonly Flow[], demand: Requirement = "delivered") {
  const problem = {
    ...VIEW,
    labels: new Map(),
    maxWalks: 0,
    demandOf: () => demand,
    hostFlowsOf: () => answers,
  };
  const kinds = asked.map((flow) => ({ flow, key: A_TO_B, demand, count: 5 }));
  return foldHostFlows(problem, VIEW.world, { kinds, placeOf: ({ to }) => follows.addresses.indexOf(to) });
}

it("A flow to a moving host is listed once, with the flows to the addresses that no other host has", () => {
  const flow = { ...PING, follows };
  expect(fold([PING, PING], [flow])).toEqual([
    { flow, key: { ...A_TO_B, follows }, demand: "delivered", count: 1, places: [0, 1] },
  ]);
});

it("Flows to a host are told apart by size, port number and pod, and the first of a kind stands for it", () => {
  const flows: readonly Flow[] = (
    [{}, { size: "full" }, { port }, { port, pod: ip("10.42.0.2") }] as const
  ).map((more) => ({
    ...PING,
    follows,
    ...more,
  }));
  const again = flows.map((flow) => ({ ...flow }));
  expect(fold([PING], [...flows, ...again]).map(({ flow }) => flows.indexOf(flow))).toEqual([0, 1, 2, 3]);
});

it.each<[string, Flow, Flow, Requirement]>([
  ["a full-size ping", { ...PING, size: "full" }, { ...PING, follows }, "delivered"],
  ["a connection", { ...PING, port }, { ...PING, follows }, "delivered"],
  ["a flow that follows no host", PING, PING, "delivered"],
  ["an exempt flow", PING, { ...PING, follows }, "free"],
])("No flow to a host comes of %s", (_, asked, answer, demand) => {
  expect(fold([asked], [answer], demand)).toEqual([]);
});

it.each<[Verdict[][], boolean]>([
  [[["lost"], ["delivered"]], true],
  [[["delivered"]], true],
  [[["lost"], ["delivered", "lost"]], false],
  [[[], [], ["delivered"]], false],
  [[], false],
])(
  "The verdicts %j, the first two for its own addresses, show that a host is reached: %s",
  (all, expected) => {
    const kind = present(fold([PING], [{ ...PING, follows }])[0]);
    expect(
      isShown(
        kind,
        all.map((verdicts) => ({ flow: PING, verdicts, count: 1 })),
      ),
    ).toBe(expected);
  },
);
