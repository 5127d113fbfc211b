import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { classifyHosts } from "#simulate/dataplane/index.js";
import { A_TO_B, present, vary } from "../../../test/builders/routed-variants.js";
import { openBounds } from "./graph/bounds.js";
import type { Crowd } from "./phase.js";
import { shareResults } from "./share-results.js";

const KIND = {
  flow: { from: hostId("a"), to: A_TO_B.to },
  key: A_TO_B,
  demand: "delivered",
  count: 1,
  bound: null,
} as const;

function buildCrowd(isLarge: boolean): Crowd {
  return {
    bystanders: new Set(),
    isLarge,
    roles: [..."arsbx"],
    histories: new Map(),
    results: new Map(),
    proved: new Map(),
  };
}

function open(text: string, crowd: Crowd) {
  const view = vary(text);
  const phase = {
    ...view,
    crowd,
    classes: classifyHosts(view.hosts, view.segments),
    demandOf: () => null,
    labels: new Map(),
    maxWalks: 0,
  };
  const calls = { opened: 0 };
  const evaluate = shareResults(phase, () => {
    calls.opened += 1;
    return { world: view.world, relation: null };
  });
  return { view, calls, evaluate };
}

it.each([
  [3, { opened: 0, left: 1, isComplete: true }],
  [2, { opened: 0, left: 0, isComplete: true }],
  [1, { opened: 1, left: 0, isComplete: false }],
])(
  "A later phase with %i walks left builds no world for a result of two that it can pay for",
  (left, expected) => {
    const [crowd, budget] = [buildCrowd(true), { left }];
    open("r: - | -", crowd).evaluate(KIND, { left: 9 });
    const { evaluate, calls } = open("r: - | -", crowd);
    expect({ ...evaluate(KIND, budget), ...budget, ...calls }).toMatchObject({
      ...expected,
      verdicts: new Set(["delivered"]),
      hazard: null,
      unknown: null,
    });
  },
);

it.each([
  ["", 1],
  ["r: route blackhole B", 0],
  ["s: unmodelled", 0],
  ["a: route B via 10.0.1.255 dev e1; r: addresses e9 B", 0],
])("A result is kept only if it is good and needed no broadcast: `%s` keeps %i", (text, count) => {
  const crowd = buildCrowd(true);
  open(text, crowd).evaluate(KIND, { left: 9 });
  expect(crowd.proved.size).toBe(count);
});

it.each([
  ["", 0],
  ["r: conf.e1.accept_local 1", 1],
])("A result is not kept if graphs helped to find it: `%s` keeps %i", (text, count) => {
  const crowd = buildCrowd(false);
  const { view, evaluate } = open(text, crowd);
  evaluate({ ...KIND, bound: present(openBounds(view, view.segments)).of(A_TO_B) }, { left: 9 });
  expect(crowd.proved.size).toBe(count);
});

it.each([false, true])("A change of layer 2 on another host needs no new proof (large: %s)", (isLarge) => {
  const crowd = buildCrowd(isLarge);
  for (const phase of ["", "x: - | down e1"]) open(phase, crowd).evaluate(KIND, { left: 99 });
  expect(crowd.proved.size).toBe(1);
});
