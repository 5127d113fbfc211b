import { describe, expect, it } from "vitest";
import { hostId, type Requirement, viewOf } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import {
  buildChooser,
  buildWorld,
  type FlowKey,
  sortVerdicts,
  startWalk,
  type Verdict,
  walkFlow,
} from "#simulate/dataplane/index.js";
import { routedIpv6 } from "../../../test/builders/firewall-builder.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import {
  A_TO_B,
  inStage,
  namesOf,
  present,
  usualStages,
  vary,
} from "../../../test/builders/routed-variants.js";
import { evaluateFlowOverStates, isGoodOverApproximation, type Related } from "./evaluate-flow.js";
import { openBounds } from "./graph/bounds.js";
import { buildRelation } from "./relation.js";

interface Options extends Partial<Related> {
  readonly demand?: Requirement;
  readonly key?: FlowKey;
  readonly left?: number;
  readonly isGraphed?: true;
  readonly remembers?: boolean;
}

function evaluate(text: string, options: Options = {}) {
  const { demand = "delivered", key = A_TO_B, left = 1e4, isGraphed, remembers = false, ...more } = options;
  const [view, budget] = [vary(text, { remembers }), { left }];
  const bound = isGraphed ? present(openBounds(view, view.segments)).of(key) : null;
  const given = { world: view.world, relation: buildRelation(view.hosts, view.segments), ...more };
  const found = evaluateFlowOverStates(
    given,
    { flow: { from: hostId("a"), to: key.to }, key, demand, count: 1, bound },
    budget,
  );
  return { ...found, walks: left - budget.left };
}

function stagesText(stages: ReadonlyMap<number, number> | undefined): string {
  return [...(stages ?? [])]
    .map(([host, stage]) => `${namesOf([host])}${stage}`)
    .sort()
    .join(" ");
}

function summary({
  verdicts,
  hazard,
  unknown,
  losesOnlyInGaps,
  isComplete,
}: ReturnType<typeof evaluate>): string {
  return [
    sortVerdicts(verdicts).join(),
    hazard && `hazard ${stagesText(hazard.stages)}`,
    hazard?.memories.length && "remembered",
    unknown && `unknown ${stagesText(unknown.stages)}`,
    losesOnlyInGaps && "only in gaps",
    !isComplete && "unfinished",
  ]
    .filter(Boolean)
    .join("; ");
}

const DROP = "route blackhole B";
const MAYBE = "-A FORWARD -d 10.0.3.2 -m time --weekdays Mon -j DROP";
const TO_R = { host: 0, to: ip("10.0.1.2") };
const isGraphed = true;

it.each<[Verdict[] | null, number[], Requirement, Partial<FlowKey>, boolean]>([
  [null, [], "any", {}, false],
  [["loop"], [], "any", {}, false],
  [["delivered"], [], "delivered", { size: "full" }, true],
  [["delivered", "lost"], [], "delivered", {}, false],
  [["lost-reply", "lost"], [], "lost", {}, true],
  [["lost"], [0, 1], { exits: ["self", hostId("r")] }, {}, true],
  [["lost"], [0, 1], { exits: ["self"] }, {}, false],
  [["lost"], [0], { exits: ["self"] }, { size: "full" }, false],
])("The verdicts %j with the exits %j meet %j for %j: %s", (...[verdicts, exits, demand, more, expected]) => {
  const view = vary("");
  const bound = { ...present(openBounds(view, view.segments)?.of(A_TO_B)), verdicts, exits };
  expect(isGoodOverApproximation(view.world, { key: { ...A_TO_B, ...more }, demand }, bound)).toBe(expected);
});

it.each<[string, Options, string, number]>([
  [`r: - | ${DROP} | ${DROP}`, {}, "delivered,lost; hazard r1", 3],
  ["r: - | -", { left: 1 }, "delivered; unfinished", 1],
  [`a: - | ${DROP} | -; r: ${DROP} | -`, {}, "delivered,lost; hazard a1", 5],
  ["s: - | unmodelled | unmodelled", {}, "delivered,unknown; unknown s1", 3],
  [`s: unmodelled | ${DROP}`, {}, "unknown,lost; hazard s1; unknown s0", 2],
  [`r: ${MAYBE}; a: - | -`, {}, "delivered", 4],
  ["r: filter; s: route blackhole A", {}, "delivered", 2],
  ["b: filter; r: - | -", { isGraphed }, "delivered", 2],
  [`r: - | ${DROP}`, { isGraphed, demand: "free" }, "delivered,lost", 0],
  [`r: - | - | ${DROP} | -`, { isGraphed, demand: "free" }, "delivered,lost", 2],
  [`r: - | ${DROP} | -`, { isGraphed, demand: "free", left: 0 }, "lost; unfinished", 0],
  [`r: - | ${DROP} | route blackhole A`, { isGraphed, demand: "free" }, "delivered,lost-reply,lost", 3],
  // Two walks find the hazard among the distinct stages, and three look for a smaller one.
  [`r: - | - | ${DROP}`, { isGraphed }, "delivered,lost; hazard r2", 2 + 3],
  // Only the graphs let a request meet one stage of `r`, and its reply another.
  [`r: ${DROP} | ${DROP} | route blackhole A`, { isGraphed, demand: "lost" }, "lost-reply,lost", 2],
  ["s: - | - | route B via 10.0.2.1", { isGraphed, demand: "any" }, "delivered,loop", 2 + 3],
])("`%s` with %j is `%s` after %i walks", (text, options, ...expected) => {
  const found = evaluate(text, options);
  expect([summary(found), found.walks]).toEqual(expected);
});

it.each([
  [`r: - | - | ${DROP}; x: - | -`, 2, "r2", "a0 b0 r2 s0 x0"],
  [`a: - | ${DROP}; r: - | mtu e2 1400`, 3, "a1", "a1 b0 s0 x0"],
  ["r: - | - | conf.e1.arp_ignore 8", 3, "r2", "a0 b0 r2 s0 x0"],
])(
  "A hazard that only the narrowed `%s` reaches in %i walks has the stages of the whole world",
  (text, left, ...expected) => {
    const { hazard } = evaluate(text, { isGraphed, left });
    expect([hazard?.stages, hazard?.shown].map(stagesText)).toEqual(expected);
  },
);

it("A hazard that the walks of all stages find is preferred to that of the narrowed world", () => {
  expect(summary(evaluate(`a: - | -; r: - | ${DROP}`, { isGraphed }))).toBe("delivered,lost; hazard a0 r1");
});

it("A hazard recognises outcomes with its verdict and its grade", () => {
  const { isBad } = present(evaluate(`r: ${DROP}`, { demand: { exits: [hostId("s")] } }).hazard);
  const outcomes = [`a: ${DROP}`, `s: ${DROP}`, ""].map((text) =>
    walkFlow(startWalk(vary(text).world, buildChooser(), false), A_TO_B),
  );
  expect(outcomes.map(isBad)).toEqual([true, false, false]);
});

it("A hazard's flow follows the choices of firewalls only if there are any", () => {
  const keys = ["", "; x: filter"].map((more) => evaluate(`r: ${DROP}${more}`).hazard?.key);
  expect(keys).toEqual([A_TO_B, { ...A_TO_B, followsFilters: true }]);
});

describe("With an old neighbour entry", () => {
  const MOVED = "s: addresses e3 10.0.3.1/24 B | -";
  const LOOPING = "x: addresses e1 10.0.1.3/24 10.0.1.9/24 | route 10.0.1.9/32 via 10.0.1.2";

  it.each<[Requirement, boolean]>([
    ["free", false],
    ["lost", true],
  ])("a loop is a hazard for a flow that must be %s: %s", (demand, expected) => {
    const { world } = inStage(vary(LOOPING, { remembers: true }), 1);
    const { verdicts, hazard } = evaluate("", { world, demand, key: { host: 0, to: ip("10.0.1.9") } });
    expect([verdicts.has("loop"), hazard !== null]).toEqual([true, expected]);
  });

  it("a loop that needs no entry is not forgiven", () => {
    expect(
      evaluate(`${MOVED} | route B via 10.0.2.1`, { demand: "free", remembers: true }).hazard,
    ).toMatchObject({ verdict: "loop", memories: [] });
  });

  it("a hazard without it is preferred", () => {
    const text = `x: addresses e1 10.0.1.2/24, addresses e9 B | ${DROP}; r: addresses e9 B`;
    expect(summary(evaluate(text, { remembers: true }))).toBe("delivered,lost; hazard x1; remembered");
    expect(summary(evaluate(`${text} | ${DROP}`, { remembers: true }))).toBe("delivered,lost; hazard r1 x0");
  });
});

describe("A flow that may pause", () => {
  const GAP = "b: - | down e3, cutover | -";
  const mayPause = () => true;

  it.each<[string, Options, string, number]>([
    [GAP, {}, "delivered,lost; only in gaps", 2 + 1],
    [GAP, { mayOverstate: true }, "delivered", 2],
    [`${GAP} | icmp_echo_ignore_all 1`, {}, "delivered,lost-reply; hazard b3", 3],
    [`${GAP} | icmp_echo_ignore_all 1`, { demand: "free" }, "delivered,lost-reply,lost", 3 + 2],
    [`${GAP}; s: route blackhole A`, { demand: "free" }, "lost-reply", 2],
    ["s: - | down e3, cutover", {}, "delivered,lost", 2],
    [GAP, { left: 2 }, "delivered; only in gaps; unfinished", 2],
    [GAP, { demand: "lost" }, "delivered,lost; hazard b0", 3],
    ["b: - | cutover | down e3, cutover", {}, "delivered,lost; only in gaps", 1 + 2],
    ["b: - | icmp_echo_ignore_all 1, cutover", {}, "delivered,lost-reply; hazard b1", 2],
    // The second answer of `r` masquerades the request, and the reply to that address is dropped.
    [
      "b: - | mac e3 02:00:00:00:09:09, cutover, route blackhole 10.0.2.1/32; r: filter",
      {},
      "delivered,lost; only in gaps",
      2 + 2,
    ],
  ])("in `%s` with %j is `%s` after %i walks", (text, options, ...expected) => {
    const found = evaluate(text, { mayPause, ...options });
    expect([summary(found), found.walks]).toEqual(expected);
  });

  it("may be lost in an IPv6 cutover that changes no link", () => {
    const { hosts, segments } = routedIpv6({});
    const staged = [...hosts.values()].map((host) => {
      const view = viewOf(host, IPV6);
      return {
        id: host.id,
        stages: host.id === "a" ? [view, { ...view, routes: [], isInCutover: true as const }] : [view],
      };
    });
    const options = { world: buildWorld(staged, segments), key: { host: 0, to: ip("fd00:2::2") } };
    expect([{ mayPause }, {}].map((more) => summary(evaluate("", { ...options, ...more })))).toEqual([
      "delivered,lost; only in gaps",
      "delivered,lost; hazard a1",
    ]);
  });
});

describe("Beyond 1,024 states", () => {
  const many = (count: number) => `a: ${usualStages(count)}`;
  const TO_ITSELF = { host: 0, to: ip("10.0.1.1") };

  it.each<[string, string, Options, string, number]>([
    ["the budget ends the walks", many(1025), { key: TO_ITSELF, left: 1024 }, "delivered; unfinished", 1024],
    [
      "the walks end at the first hazard",
      `${many(1024)} | route blackhole 10.0.1.2/32 | -`,
      { key: TO_R, demand: { exits: [hostId("r")] } },
      "delivered,lost; hazard a1024",
      1025,
    ],
    [
      "an unknown state does not end them",
      `${many(1024)} | unmodelled | -`,
      { key: TO_ITSELF, demand: { exits: ["self"] } },
      "delivered,unknown; unknown a1024",
      1026,
    ],
  ])("%s", (_, text, options, ...expected) => {
    const found = evaluate(text, options);
    expect([summary(found), found.walks]).toEqual(expected);
  });
});

it("A hazard in the first 1,024 walks leaves the other states unseen", () => {
  const found = evaluate(`a: ${usualStages(1025)}`, { key: TO_R, demand: "lost" });
  expect([summary(found), found.walks]).toEqual(["delivered; hazard a0", 1024]);
});
