import { describe, expect, it } from "vitest";
import { hostId, type Requirement } from "#model/index.js";
import { buildWorld, classifyHosts, type FlowKey } from "#simulate/dataplane/index.js";
import { buildSnapshot, ip } from "../../../test/builders/fleet-builder.js";
import { A_TO_B, vary } from "../../../test/builders/routed-variants.js";
import { findConditions } from "./conditions.js";
import { shareResults } from "./share-results.js";
import { buildSituations, type CrowdedPhase, endsOf } from "./situation.js";

const addressOf = (host: number) => ip(`10.0.0.${host + 1}`);
const LAN = buildSnapshot(
  Object.fromEntries(
    [0, 1, 2, 3, 4, 5].map((at) => [
      `h${at}`,
      { links: { e0: { on: "lan", addresses: [`10.0.0.${at + 1}/24`] } } },
    ]),
  ),
);

interface Case {
  readonly key?: Partial<FlowKey>;
  readonly demand?: Requirement;
  /** The stage in which each of the first hosts began each phase. */
  readonly starts?: readonly (readonly number[])[];
  readonly hasGap?: true;
  readonly mayPause?: () => boolean;
}

/** `h0` to `h3` are bystanders, and `h3` has a role of its own. */
function buildCrowd(isLarge = false): CrowdedPhase["crowd"] {
  return {
    bystanders: new Set([0, 1, 2, 3]),
    isLarge,
    roles: [..."aaabcc"],
    histories: new Map(),
    results: new Map(),
    proved: new Map(),
  };
}

function buildPhase(
  crowd: CrowdedPhase["crowd"],
  { starts, hasGap, mayPause = () => false }: Case = {},
): CrowdedPhase {
  const hosts = [...LAN.hosts.values()].map((host, at) => ({
    id: host.id,
    stages: [host, hasGap && at === 5 ? { ...host, isInCutover: hasGap } : host],
    ...(starts?.[at] && { way: { operations: [], left: [], starts: starts[at] } }),
  }));
  const classes = classifyHosts(hosts, LAN.segments);
  return { ...LAN, hosts, crowd, classes, mayPause, demandOf: () => null, labels: new Map(), maxWalks: 0 };
}

function kindOf({ key: given, demand = "delivered" }: Case) {
  const key = { host: 0, to: addressOf(1), ...given };
  return { key, flow: { from: hostId(`h${key.host}`), to: key.to }, demand, count: 1, bound: null };
}

describe("Two flows", () => {
  const follows = (host: number) => ({
    to: addressOf(host),
    follows: { host: hostId(`h${host}`), addresses: [addressOf(host)] },
  });
  const port = (number: number): Case => ({ key: { port: { protocol: "tcp", number } } });
  const exit = (host: string): Case => ({ demand: { exits: [hostId(host)] } });
  const [early, late] = [
    [0, 1, 1],
    [0, 0, 1],
  ];
  const situations = (...cases: readonly Case[]): number => {
    const crowd = buildCrowd();
    return new Set(cases.map((each) => buildSituations(buildPhase(crowd, each))(kindOf(each)))).size;
  };

  it.each<[string, Case, Case]>([
    ["the names of bystanders", {}, { key: { host: 2, to: addressOf(0) } }],
    ["the bystander that they follow", { key: follows(1) }, { key: follows(2) }],
    ["the name of the end that is their exit", exit("h0"), { ...exit("h2"), key: { host: 2 } }],
    ["a phase in which no host moved", { starts: [early] }, { starts: [late] }],
    ["the past of a third bystander", { starts: [early, early, late] }, { starts: [early, early, early] }],
    ["leave to pause, without a gap", {}, { mayPause: () => true }],
  ])("share a situation if they differ in %s", (_, one, other) => expect(situations(one, other)).toBe(1));

  it.each<[string, Case, Case]>([
    ["the role of an end", {}, { key: { to: addressOf(3) } }],
    ["a sender that is no bystander", { key: { host: 4 } }, { key: { host: 5 } }],
    ["a target that is no bystander", { key: { to: addressOf(4) } }, { key: { to: addressOf(5) } }],
    ["an outside address", { key: { to: addressOf(8) } }, { key: { to: addressOf(9) } }],
    ["the pod", { key: { pod: addressOf(8) } }, { key: { pod: addressOf(9) } }],
    ["the followed host", { key: { ...follows(4), to: addressOf(5) } }, { key: follows(5) }],
    ["the port", port(22), port(80)],
    ["the size", {}, { key: { size: "full" } }],
    [
      "kept MTUs",
      { key: { keptMtus: { from: 1400, to: 1500 } } },
      { key: { keptMtus: { from: 1500, to: 1400 } } },
    ],
    ["the requirement", {}, { demand: "free" }],
    ["the exit", exit("h4"), exit("h5")],
    ["which end moved first", { starts: [early, late] }, { starts: [late, early] }],
    ["how far an end has moved", { starts: [early] }, { starts: [[0, 2, 2]] }],
    ["leave to pause in a gap", { hasGap: true }, { hasGap: true, mayPause: () => true }],
  ])("are kept apart by %s", (_, one, other) => expect(situations(one, other)).toBe(2));

  it("have each owner of one of their addresses as an end, once", () => {
    const { classes } = buildPhase(buildCrowd());
    expect(endsOf(classes, { host: 0, ...follows(3), to: addressOf(1), pod: addressOf(2) })).toEqual([
      0, 1, 2, 3,
    ]);
    expect(endsOf(classes, { host: 0, to: addressOf(9), pod: addressOf(0) })).toEqual([0]);
  });
});

it.each<[string, boolean, Requirement, number, object]>([
  ["counts twice in a small crowd", false, "delivered", 8, { left: 0, shared: 1, isComplete: true }],
  ["counts once in a large crowd", true, "delivered", 8, { left: 4, shared: 1, isComplete: true }],
  ["is not reused beyond the budget", false, "delivered", 7, { left: 0, shared: 1, isComplete: false }],
  ["is not shared if it is unfinished", true, "delivered", 3, { left: 0, shared: 0, isComplete: false }],
  ["is not shared if it has a hazard", true, "lost", 8, { left: 0, shared: 0, isComplete: true }],
])("A result of four walks that is needed twice %s", (_, ...[isLarge, demand, left, expected]) => {
  const [phase, budget] = [buildPhase(buildCrowd(isLarge)), { left }];
  const evaluate = shareResults(phase, () => ({
    world: buildWorld(phase.hosts, LAN.segments),
    relation: null,
  }));
  evaluate(kindOf({ demand }), budget);
  const { isComplete } = evaluate(kindOf({ demand, key: { host: 2 } }), budget);
  expect({ ...budget, shared: phase.crowd.proved.size, isComplete }).toEqual(expected);
});

it.each([
  ["r: - | mtu e2 1400; x: - | ip_forward 0", []],
  ["r: - | route blackhole B; a: - | -; x: - | ip_forward 0", ["r"]],
  ["r: - | addresses e2 10.0.2.1/24 B; b: - | route A via 10.0.3.1; a: - | route blackhole B", ["a", "r"]],
])("In the change `%s`, a reply that `s` drops in the first phase also depends on %j", (text, expected) => {
  const own = "s: - | route blackhole A";
  const { hosts: whole, segments } = vary(`${own}; ${text}`);
  const flow = { from: hostId("a"), to: A_TO_B.to };
  const witness = {
    stages: [{ host: hostId("s"), stage: 1 }],
    memories: [],
    flow,
    demand: "delivered",
    verdict: "lost-reply",
  } as const;
  for (const sample of [undefined, new Set([..."arsb"].map(hostId))])
    expect(findConditions({ phase: vary(own).hosts, whole, segments, witness, sample })).toEqual(expected);
});
