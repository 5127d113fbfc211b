import { expect, it } from "vitest";
import { hostId, type Requirement } from "#model/index.js";
import { buildWorld, classifyHosts } from "#simulate/dataplane/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import { buildStaged } from "../../../test/builders/random-network.js";
import type { Crowd, PhaseProblem } from "./phase.js";
import { foldPhase } from "./phase-flows.js";
import { provePhase } from "./prove-phase.js";
import { openSample } from "./sample.js";

interface Lan {
  /** The number of stages of each bystander, and of each other host. */
  readonly bystanders?: readonly number[];
  readonly others?: readonly number[];
  readonly isLarge?: boolean;
  /** Each host has a label of its own, so there are enough kinds of flow for graphs. */
  readonly isUnlike?: boolean;
}

function buildLan({ bystanders = [1, 1, 1, 1, 1, 1], others = [], isLarge = true, isUnlike = false }: Lan) {
  const counts = [...bystanders, ...others];
  const { hosts, segments } = buildStaged(
    counts.map((count, at) =>
      new Array(count).fill({ links: { e0: { on: "lan", addresses: [`10.0.0.${at + 1}/24`] } } }),
    ),
  );
  const crowd: Crowd = {
    bystanders: new Set(bystanders.keys()),
    isLarge,
    roles: counts.map(String),
    histories: new Map(),
    results: new Map(),
    proved: new Map(),
  };
  const labels = new Map(isUnlike ? hosts.map(({ id }) => [id, id]) : []);
  const problem: PhaseProblem = { hosts, segments, labels, demandOf: () => "delivered", maxWalks: 1e5 };
  return { ...problem, crowd, classes: classifyHosts(hosts, segments) };
}

const ones = (count: number): number[] => new Array(count).fill(1);

it("A sample has three hosts of each class, the ends of all flows, and all hosts that are no bystanders", () => {
  const phase = buildLan({ bystanders: ones(8), others: [1] });
  const folded = foldPhase(phase, buildWorld(phase.hosts, phase.segments), phase.classes);
  const to = ip("10.0.0.7");
  const kind = {
    flow: { from: hostId("h4"), to },
    key: { host: 4, to },
    demand: "lost",
    count: 1,
    places: [],
    bound: null,
  } as const;
  const { hosts, evaluate } = openSample(phase, { ...folded, toHosts: [kind] });
  expect(hosts.map(({ id }) => id).join()).toBe("h0,h1,h2,h4,h6,h8");
  expect(evaluate(kind, { left: 9 }).hazard).toMatchObject({ key: { host: 3, to }, verdict: "delivered" });
});

it.each<[Requirement, string]>([
  ["delivered", "proved"],
  ["lost", "hazard"],
])("A proof that flows are %s names its sample", (demand, kind) => {
  expect(provePhase({ ...buildLan({}), demandOf: () => demand })).toMatchObject({
    kind,
    sample: new Set(["h0", "h1", "h2"]),
    effort: { classes: 1, flows: 36 },
  });
});

it.each<[Lan, string]>([
  [{}, "sample shared"],
  [{ others: ones(9) }, "sample shared"],
  [{ isLarge: false }, "shared"],
  [{ isLarge: false, others: ones(8) }, "shared"],
  [{ isLarge: false, others: ones(9) }, ""],
  [{ isUnlike: true, others: ones(8) }, "sample shared"],
  [{ isUnlike: true, others: ones(9) }, "graphs"],
  [{ isUnlike: true, bystanders: [1, 16], others: [2, 2] }, "sample shared"],
  [{ isUnlike: true, bystanders: [1, 16], others: [5] }, "graphs"],
])("The fleet %j is proved by `%s`", (lan, expected) => {
  const problem = buildLan(lan);
  const proof = provePhase(problem);
  const means = [
    "sample" in proof && "sample",
    problem.crowd.proved.size > 0 && "shared",
    proof.effort.walks === 0 && "graphs",
  ];
  expect([proof.kind, means.filter(Boolean).join(" ")]).toEqual(["proved", expected]);
});

it("A large crowd that is not sampled shares no results", () => {
  const problem = buildLan({ isUnlike: true, bystanders: [1, 33] });
  const { effort } = provePhase({
    ...problem,
    connectionsOf: () => [{ port: { protocol: "tcp", number: 22 } }],
  });
  expect([effort.walks, problem.crowd.proved.size]).toEqual([1 + 3 * 33, 0]);
});
