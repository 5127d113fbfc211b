import { describe, expect, it } from "vitest";
import { hostId, type Requirement } from "#model/index.js";
import { evaluateFlow, type FlowKey, type FlowResult, sortVerdicts } from "#simulate/dataplane/index.js";
import { A_TO_B, namesOf, vary } from "../../../test/builders/routed-variants.js";
import { evaluateFlowOverStates } from "./evaluate-flow.js";
import { findBadWays } from "./graph/bad-ways.js";
import { openBounds } from "./graph/bounds.js";
import { narrowWorld } from "./graph/narrow-world.js";
import { isShownByEnds, type OverApproximation } from "./graph/over-approximation.js";
import { buildStraightEvaluator } from "./graph/straight-flows.js";
import { Watch } from "./graph/watch.js";

const FULL: FlowKey = { ...A_TO_B, size: "full" };
const FLOW = { from: hostId("a"), to: A_TO_B.to };

function boundOf(text: string, key: FlowKey = A_TO_B): OverApproximation | null {
  const variant = vary(text);
  return openBounds(variant, variant.segments)?.of(key) ?? null;
}

/** The verdicts, and the hosts at which a request may end. */
function summary(bound: OverApproximation | null | undefined): string {
  if (bound == null) return "no graphs";
  if (bound.verdicts?.includes("loop")) return "may loop";
  return bound.verdicts === null ? "odd" : `${bound.verdicts} at ${namesOf(bound.exits)}`;
}

/** One state; what the graphs say of a small ping; which short cuts decide it. */
const STATES = [
  ["x: ip_forward 0", "delivered at b", "straight"],
  ["a: route blackhole B", "lost at a", "straight"],
  ["r: route blackhole B", "lost at r", "straight"],
  ["s: route throw B", "lost at s", "straight"],
  ["r: ip_forward 0", "lost at r", "straight"],
  ["b: route blackhole A", "lost-reply at b", "straight"],
  ["s: route blackhole A", "lost-reply at b", "straight"],
  ["b: icmp_echo_ignore_all 1", "lost-reply at b", ""],
  ["a: route B via 10.0.1.9", "lost at a", "straight"],
  ["r: route B via 10.0.2.9", "lost at r", "straight"],
  ["b: addresses e3 10.0.3.9/24", "lost at s", "straight"],
  ["r: addresses e1 10.0.1.9/24", "lost at a", "straight"],
  ["s: conf.e2.arp_ignore 8", "delivered,lost at rb", ""],
  ["s: conf.all.rp_filter 1", "delivered at b", "straight"],
  ["s: conf.e2.rp_filter 1, route A dev e3", "lost at s", "straight"],
  ["s: conf.e3.rp_filter 1, route blackhole A", "lost-reply at b", "straight"],
  ["s: addresses e3 10.0.3.1/24 A", "lost at s", "straight"],
  ["r: addresses e2 10.0.2.1/24 B", "delivered at r", "straight"],
  ["a: addresses e1 10.0.1.1/24 B", "delivered at a", ""],
  ["a: route B via 10.0.1.3", "delivered at b", ""],
  ["a: route B via 10.0.1.3; b: -P FORWARD DROP", "odd", ""],
  ["s: route B via 10.0.2.1", "may loop", ""],
  ["r: route A via 10.0.2.2", "may loop", ""],
  ["a: route default via 10.0.1.3", "odd", ""],
  ["a: route default via 10.0.1.3 metric 5", "delivered at b", "straight"],
  [
    "a: route 10.9.0.0/16 via 10.0.1.3, route default dev e1 table 7, route default dev lo table 7",
    "delivered at b",
    "straight",
  ],
  ["r: conf.e1.accept_local 1", "odd", ""],
  ["r: conf.e1.route_localnet 1", "odd", ""],
  ["r: route local B dev lo table local", "odd", ""],
  ["s: route broadcast B dev e3 table local", "odd", ""],
  ["r: -P FORWARD DROP", "odd", ""],
  ["r: -A FORWARD -p udp -j DROP", "odd", ""],
  ["s: route broadcast A dev e2 table local, route blackhole B", "odd", ""],
  ["x: -P FORWARD DROP", "delivered at b", "straight"],
  ["x: conf.e1.proxy_arp 1", "no graphs", ""],
  ["x: mac e1 02:00:00:00:01:01", "odd", ""],
  ["a: neighbour 10.0.1.2 lladdr 02:00:00:00:01:01 dev e1", "delivered at b", "straight"],
  ["a: neighbour 10.0.1.2 lladdr 02:00:00:00:01:01 dev e1 nud permanent", "delivered at b", "straight"],
  ["r: mtu e2 576", "delivered at b", "straight"],
  ["a: mtu e1 575; s: route blackhole B", "odd", ""],
  ["s: mtu e2 575, route blackhole B", "odd", ""],
] as const;

describe.each(STATES)("The state `%s`", (text, expected, shortCuts) => {
  const { world, segments } = vary(text);

  it(`has the over-approximation \`${expected}\`, which holds the verdicts of all walks`, () => {
    expect(summary(boundOf(text))).toBe(expected);
    for (const key of [A_TO_B, FULL]) {
      const { verdicts } = evaluateFlow(world, key, false);
      expect(boundOf(text, key)?.verdicts ?? verdicts).toEqual(expect.arrayContaining([...verdicts]));
    }
  });

  it(`is decided by the short cuts \`${shortCuts}\`, and as by a walk`, () => {
    const [walked, read] = [
      evaluateFlow(world, A_TO_B, true),
      buildStraightEvaluator(world, segments)(A_TO_B),
    ];
    const essence = (flow: FlowResult) => ({
      ...flow,
      findings: [],
      hops: flow.hops.findLast(({ decision }) => decision === "drop"),
    });
    expect(essence(read)).toEqual(essence(walked));
    expect(read.hops.every(({ decision }) => decision === "drop")).toBe(shortCuts.includes("straight"));
  });
});

it("Graphs that move from any of these states to another answer like new ones", () => {
  const { segments } = vary("");
  const watch = new Watch([A_TO_B]);
  const states = STATES.map(([text, expected]) => ({ text, expected, variant: vary(text) }));
  for (const [at, one] of states.entries())
    for (const other of states.slice(0, at))
      for (const { variant, expected } of [one, other]) {
        watch.update(openBounds(variant, segments));
        expect(summary(watch.at(0)), `${one.text} and ${other.text}`).toBe(expected);
      }
});

it.each([
  ["x: route blackhole B", false],
  ["x: ip_forward 0", false],
  ["r: route blackhole 10.9.0.0/16", false],
  ["r: route B via 10.0.2.2", false],
  ["r: conf.all.log_martians 1", false],
  ["r: route blackhole B", true],
  ["r: mtu e2 1400", true],
])("After `%s`, the flow is computed again: %s", (text, isStale) => {
  const [usual, watch] = [vary(""), new Watch([A_TO_B])];
  const updates = [usual, vary(text), vary(text)].map((variant) =>
    watch.update(openBounds(variant, usual.segments)),
  );
  expect(updates).toEqual([[0], isStale ? [0] : [], []]);
});

it.each([
  ["a: mtu e1 1400", "delivered"],
  ["b: mtu e3 1400", "delivered"],
  ["r: mtu e2 1400; s: mtu e2 1400", "delivered"],
  ["s: mtu e2 1496", "delivered"],
  ["s: mtu e2 1495", "lost"],
  ["r: mtu e2 1400", "delivered"],
  ["r: mtu e2 576", "delivered"],
  ["r: mtu e2 1400; s: mtu e2 1300", "lost"],
  ["r: mtu e2 1400; s: mtu e3 1300", "delivered"],
  ["s: - | mtu e2 1400", "delivered,lost"],
  ["r: - | mtu e2 1400; s: mtu e2 1400", "delivered,lost"],
  ["r: mtu e2 1400; s: - | mtu e2 1400", "delivered"],
  ["a: - | mtu e1 1400; r: mtu e1 1400", "delivered,lost"],
])("A full-size ping in `%s` is %s, by graphs and by walks", (text, verdicts) => {
  const found = [boundOf(text, FULL), evaluateFlow(vary(text).world, FULL, false)];
  expect(found.map((flow) => flow?.verdicts?.join())).toEqual([verdicts, verdicts]);
});

/** A phase; its over-approximation; how many stages of `a r s b x` the flow can tell apart; its shortest bad ways. */
describe.each([
  ["r: - | route B via 10.0.2.2; x: - | ip_forward 0", "delivered at b", "11111", ""],
  ["a: - | route blackhole B", "delivered,lost at ab", "21111", ""],
  ["r: - | route blackhole B | route prohibit B | -", "delivered,lost at rb", "12111", "a0-0 r1-2"],
  ["r: ip_forward 0 | -; s: - | ip_forward 0", "delivered,lost-reply,lost at rsb", "12211", "a0-0 r0-0"],
  ["s: - | route B via 10.0.3.9", "delivered,lost at sb", "11211", "a0-0 r0-0 s1-1"],
  [
    "s: - | conf.e2.rp_filter 1, route A dev e3",
    "delivered,lost-reply,lost at sb",
    "11211",
    "a0-0 r0-0 s1-1",
  ],
  ["s: - | route blackhole A", "delivered,lost-reply at b", "11211", ""],
  ["b: - | icmp_echo_ignore_all 1", "delivered,lost-reply at b", "11121", ""],
  ["s: - | - | conf.e2.arp_ignore 8; x: - | -", "delivered,lost at rb", "11311", ""],
  ["r: - | route B via 10.0.1.1", "delivered,lost at ab", "12111", "a0-0 r1-1"],
  ["a: - | route B via 10.0.1.3; b: - | -", "delivered at b", "21111", ""],
  ["s: - | route B via 10.0.2.1", "may loop", "11211", "a0-0 r0-0 s1-1"],
])("The phase `%s`", (text, expected, stages, ways) => {
  const [{ world }, bound] = [vary(text), boundOf(text)];

  it("is summarised by its graphs", () => {
    if (bound === null) throw new Error("no graphs");
    const found = findBadWays(bound.trail, A_TO_B, () => true).flat();
    expect([
      summary(bound),
      narrowWorld(world, bound.trail)
        .hosts.map((host) => host.stages.length)
        .join(""),
      found.map(({ host, from, to }) => `${namesOf([host])}${from}-${to}`).join(" "),
    ]).toEqual([expected, stages, ways]);
    expect(findBadWays(bound.trail, A_TO_B, () => false)).toHaveLength(Number(expected === "may loop"));
  });

  it.each<Requirement>(["delivered", "lost", "free", "any", { exits: [hostId("b"), "self"] }])(
    "has the same result with and without them for %j",
    (demand) => {
      const [helped, plain] = [bound, null].map((given) => {
        const kind = { flow: FLOW, key: A_TO_B, demand, count: 1, bound: given };
        const found = evaluateFlowOverStates({ world, relation: null }, kind, { left: 1e4 });
        return [found.verdicts, found.isComplete, found.unknown, found.hazard?.stages];
      });
      expect(helped).toEqual(plain);
    },
  );
});

it.each([
  ["a: route B via 10.0.1.3; x: - | route blackhole B", true],
  ["r: route B via 10.0.1.3 | -", true],
  ["r: route B via 10.0.1.3, conf.e1.accept_local 1 | -", true],
  ["r: route B via 10.0.1.3 | -; a: conf.all.accept_redirects 0, conf.e1.accept_redirects 0", false],
  ["r: route B via 10.0.1.3, conf.all.send_redirects 0, conf.e1.send_redirects 0 | -", false],
  ["r: route B via 10.0.1.3, ip_forward 0 | -", false],
  ["r: route blackhole B | -", false],
])("In `%s`, an old redirect may choose the next hop: %s", (text, isRecalled) => {
  const { segments } = vary("");
  const worlds = [
    vary("b: - | -", { remembers: true }),
    vary(text, { remembers: true }),
    vary(text),
    vary(text, { remembers: true }),
  ];
  const found = worlds.map((variant) => openBounds(variant, segments)?.of(A_TO_B)?.trail.isRecalled);
  expect(found).toEqual([false, isRecalled, false, isRecalled]);
});

it.each([
  ["r: - | route blackhole B", true],
  ["r: - | route blackhole B | -", false],
  ["r: - | route blackhole B; s: conf.e2.arp_ignore 8", false],
  ["r: route blackhole B | -; s: conf.e2.arp_ignore 8", false],
])("The first and last state of `%s` are sure to show both verdicts: %s", (text, expected) => {
  const bound = boundOf(text);
  expect(bound && isShownByEnds(bound)).toBe(expected);
});

describe("The evaluation of a flow", () => {
  interface Options {
    readonly left?: number;
    readonly isGraphed?: boolean;
    readonly mayPause?: () => boolean;
    readonly mayOverstate?: boolean;
    readonly key?: FlowKey;
  }
  function evaluate(
    text: string,
    demand: Requirement,
    { left = 1e4, isGraphed, key = A_TO_B, ...more }: Options,
  ) {
    const budget = { left };
    const kind = { flow: FLOW, key, demand, count: 1, bound: isGraphed ? boundOf(text) : null };
    const found = evaluateFlowOverStates({ ...vary(text), relation: null, ...more }, kind, budget);
    const notes = [
      found.hazard && "hazard",
      found.losesOnlyInGaps && "only in gaps",
      !found.isComplete && "unfinished",
    ];
    return {
      result: [sortVerdicts(found.verdicts), ...notes].filter(Boolean).join(" "),
      walks: left - budget.left,
    };
  }
  const GAP = "- | down e3, cutover | -";

  it.each<[string, Requirement, Options, string]>([
    [`b: ${GAP}`, "delivered", {}, "delivered,lost only in gaps"],
    ["a: - | down e1, cutover | -", "delivered", {}, "delivered,lost only in gaps"],
    [`b: ${GAP}`, "delivered", { mayPause: () => false }, "delivered,lost hazard"],
    [`b: ${GAP}`, "delivered", { mayOverstate: true }, "delivered"],
    [`b: ${GAP}`, "delivered", { left: 2 }, "delivered only in gaps unfinished"],
    [`b: ${GAP}`, "lost", {}, "delivered,lost hazard"],
    [`s: ${GAP}`, "delivered", {}, "delivered,lost"],
    ["b: - | down e3 | -", "delivered", {}, "delivered,lost hazard"],
    ["b: - | cutover | -; x: - | down e1", "delivered", {}, "delivered only in gaps"],
    [`b: ${GAP} | icmp_echo_ignore_all 1`, "delivered", {}, "delivered,lost-reply hazard"],
    [`b: ${GAP} | icmp_echo_ignore_all 1`, "free", {}, "delivered,lost-reply,lost"],
    [`b: ${GAP}; s: route blackhole A`, "free", {}, "lost-reply"],
    ["s: - | down e3, route B via 10.0.2.1, cutover", "delivered", {}, "delivered,loop"],
    ["s: route B via 10.0.2.1; x: down e1, cutover | cutover", "delivered", {}, "loop hazard"],
  ])("that may pause in `%s` and must be %s, with %j, is: %s", (text, demand, options, expected) => {
    expect(evaluate(text, demand, { mayPause: () => true, ...options }).result).toBe(expected);
  });

  /** 1,296 states, which is more than are walked for the smallest hazard. */
  const MANY = ["a", "r", "s", "b"].map((host) => `${host}: - | - | - | - | - | -`).join("; ");

  it.each<[string, string, Requirement, Options, string, number]>([
    [
      "no walk if the first and last state show all",
      "r: - | - | route blackhole B",
      "free",
      { isGraphed: true },
      "delivered,lost",
      0,
    ],
    [
      "walks only until each verdict is seen",
      "r: - | route blackhole B | -; s: - | route blackhole B | -",
      "free",
      { isGraphed: true },
      "delivered,lost",
      2,
    ],
    ["one walk for each state without graphs", "r: - | - | -", "delivered", { left: 3 }, "delivered", 3],
    ["no more than its budget", "r: - | - | -", "delivered", { left: 2 }, "delivered unfinished", 2],
    ["no more than 1,024 walks for a hazard", MANY, "lost", {}, "delivered hazard", 1024],
    ["each of many states once", MANY, "delivered", {}, "delivered", 1296],
  ])("takes %s", (_, ...[text, demand, options, result, walks]) => {
    expect(evaluate(text, demand, options)).toEqual({ result, walks });
  });

  it.each([
    ["r: route blackhole B", "r", "lost"],
    ["r: route blackhole B", "s", "lost hazard"],
    ["r: -P FORWARD DROP", "r", "lost hazard"],
    ["s: route B via 10.0.2.1", "rs", "loop hazard"],
  ])("in `%s` that must end at one of `%s` is: %s", (text, exits, expected) => {
    expect(evaluate(text, { exits: [...exits].map(hostId) }, {}).result).toBe(expected);
  });
});
