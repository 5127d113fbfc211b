import { describe, expect, it } from "vitest";
import {
  CONNECTION_STATE,
  type FilterExpression,
  type Statement,
  type Translate,
} from "#model/filter/index.js";
import { type BaseChain, type FilterTable, linkName } from "#model/index.js";
import { ipv4 } from "#model/ip/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, sure } from "../../../../test/builders/fleet-text.js";
import {
  changeFirewall,
  ending,
  everyWalk,
  linkOn,
  PAIR,
  trace,
  walkIn,
} from "../../../../test/builders/walk-builder.js";
import type { Held, Station, TrackedConnection } from "../walk/held.js";
import type { Packet } from "../walk/packet.js";
import type { Walk } from "../walk/walk.js";
import { type Base, evaluateChain } from "./chain.js";
import { track } from "./conntrack.js";
import { hold } from "./hold.js";
import { passHook } from "./hook.js";

const PING: Packet = { source: ip("10.0.0.5"), destination: ip("10.0.0.6"), isError: false };
const INPUT: Station = { family: "ip", hook: "input", incoming: null, outgoing: null };
const SITE = fleet("e0; e1; chain ip input accept");
const [DROP, ACCEPT] = [{ kind: "drop" }, { kind: "accept" }] as const;

const isOne = (key: FilterExpression): Statement => ({
  kind: "test",
  test: { kind: "in", key, isNegated: false, elements: [{ key: [{ from: 1, to: 1 }], value: true }] },
});
const maybe = (what: string) => isOne({ kind: "unknown", what });
const set = (field: "mark" | "connection-mark" | "written-sets"): Statement => ({
  kind: "set",
  field,
  value: { kind: "constant", value: 1 },
});
const jump = (chain: string): Statement => ({ kind: "jump", chain });
const CHANCE = isOne({ kind: "choice", from: 0, to: 1 });

type Chains = Record<string, Statement[][]>;

/** A table whose base chain is `main`. The chain `far` is in a file of its own. */
function baseOf(
  chains: Chains,
  more: Partial<BaseChain> = {},
  backEnd: FilterTable["backEnd"] = "iptables-legacy",
): Base {
  const source = { file: "f", line: 9, column: 1 };
  const chain: BaseChain = {
    name: "main",
    hook: "input",
    priority: 0,
    type: "filter",
    policy: "accept",
    links: null,
    source,
    ...more,
  };
  const built = Object.entries(chains).map(([name, rules]) => ({
    name,
    rules: rules.map((statements) => ({ text: "rule", statements })),
    sourceOf: (index: number) => ({ file: name === "far" ? "g" : "f", line: index + 1, column: 1 }),
  }));
  const find = (name: string) => built.find((each) => each.name === name) ?? null;
  return {
    chain,
    table: {
      backEnd,
      family: "ip",
      name: "t",
      bases: [chain],
      chainNames: () => Object.keys(chains),
      chain: find,
    },
  };
}

const times = (length: number, rule: Statement[]) => Array.from({ length }, () => rule);

it.each<[string, Chains, string, string | undefined]>([
  ["a jump to no chain", { main: [[jump("gone")]] }, "unknown", undefined],
  ["a loop", { main: [[{ kind: "goto", chain: "main" }]] }, "unknown", undefined],
  [
    "a goto, which does not come back",
    { main: [[{ kind: "goto", chain: "b" }], [DROP]], b: [] },
    "accept",
    undefined,
  ],
  ["a jump, which does", { main: [[jump("b")], [DROP]], b: [] }, "drop", undefined],
  ["an unknown exception", { main: [[maybe("x"), ACCEPT], [DROP]] }, "accept,drop", "x"],
  ["two ways to refuse", { main: [[maybe("x"), { kind: "reject" }], [DROP]] }, "drop", undefined],
  [
    "a guess that does not matter, then chance",
    {
      main: [
        [maybe("x"), { kind: "continue" }],
        [CHANCE, DROP],
      ],
    },
    "accept,drop",
    undefined,
  ],
  ["a guess behind chance", { main: [[CHANCE, jump("b")]], b: [[maybe("y"), DROP]] }, "accept,drop", "y"],
  [
    "two guesses",
    {
      main: [
        [maybe("x"), DROP],
        [maybe("y"), DROP],
      ],
    },
    "accept,drop",
    "x",
  ],
  ["one guess for two actions", { main: [[maybe("x"), set("mark"), DROP]] }, "accept,drop", "x"],
  [
    "a guessed mark",
    {
      main: [
        [maybe("x"), set("mark")],
        [isOne({ kind: "field", field: "mark" }), DROP],
      ],
    },
    "accept,drop",
    "x",
  ],
  ["branches that rejoin", { main: times(40, [maybe("x"), jump("b")]), b: [] }, "accept", undefined],
  ["1,000 guesses in a row", { main: times(1000, [maybe("x"), ACCEPT]) }, "accept", undefined],
  ["more than that", { main: times(1001, [maybe("x"), ACCEPT]) }, "unknown,accept", "x"],
])("A chain with %s has its outcomes and its doubt", (_, chains, ...expected) => {
  const { fates, doubt } = evaluateChain(sure(hold(walkIn(SITE), 0, PING)), INPUT, baseOf(chains));
  expect([fates.map((fate) => fate.ending.kind).join(), doubt?.what]).toEqual(expected);
});

function passed(bases: readonly Base[], more: Partial<Station> = {}, start: Partial<Walk> = {}) {
  return everyWalk(
    changeFirewall(SITE, "a", { tables: bases.map(({ table }) => table), isTracking: true }),
    (walk) => {
      const held = sure(hold(Object.assign(walk, start), 0, PING));
      if (more.hook !== "prerouting") track(walk, held);
      return { result: passHook(walk, held, { ...INPUT, ...more }), walk, held };
    },
  );
}

const resultsOf = (...given: Parameters<typeof passed>) =>
  passed(...given)
    .map(({ result }) => result)
    .sort()
    .join();
const nat = (side: Translate["side"], address: Translate["address"]): Statement => ({
  kind: "translate",
  side,
  address,
  ports: null,
});

describe("Two legacy chains of one priority", () => {
  it.each(["mark", "connection-mark", "written-sets"] as const)(
    "run in either order if one sets the %s",
    (field) => {
      const testing = baseOf({ main: [[isOne({ kind: "field", field }), DROP]] });
      expect(resultsOf([baseOf({ main: [[set(field)]] }), testing])).toBe("dropped,passed");
      expect(resultsOf([baseOf({ main: [[CHANCE, set(field)]] }), testing])).toBe(
        "dropped,passed,passed,passed",
      );
    },
  );

  it("run in either order if one stops tracking, or ties with conntrack", () => {
    const raw = (priority: number, rule: Statement) =>
      baseOf({ main: [[rule]] }, { hook: "prerouting", priority });
    expect(resultsOf([raw(-300, { kind: "notrack" }), raw(-300, ACCEPT)], { hook: "prerouting" })).toBe(
      "passed,passed",
    );
    expect(resultsOf([raw(-200, ACCEPT)], { hook: "prerouting" })).toBe("passed,passed");
  });

  it("may each be the one that translates", () => {
    const bases = [1, 2].map((value) =>
      baseOf({ main: [[nat("source", { kind: "constant", value })]] }, { type: "nat" }),
    );
    expect(
      passed(bases)
        .map(({ held }) => held.tuple.source)
        .sort(),
    ).toEqual([ipv4(1), ipv4(2)]);
  });

  it("need one walk if neither changes the packet", () => {
    expect(resultsOf([baseOf({ main: [[ACCEPT]] }), baseOf({ main: [[DROP]] })])).toBe("dropped");
  });
});

it.each<[BaseChain["type"], Statement, string]>([
  ["route", set("mark"), "dropped"],
  ["route", ACCEPT, "passed"],
  ["filter", set("mark"), "passed"],
  ["nat", nat("destination", "own"), "dropped"],
  ["nat", ACCEPT, "passed"],
  ["nat", DROP, "dropped"],
])(
  "If a second lookup would fail, a chain of type %s with %j has the packet %s",
  (type, statement, expected) => {
    expect(
      resultsOf([baseOf({ main: [[statement]] }, { hook: "output", type })], {
        hook: "output",
        reroute: () => false,
      }),
    ).toEqual(expected);
  },
);

it.each([
  [2048, [4096, 4096, 4096], 0],
  [2049, [4098], 1],
])("After %i ways, a chain with two more is followed only up to 4,096", (ways, expected, questions) => {
  const ends = passed(
    [
      baseOf({
        main: [
          [CHANCE, DROP],
          [CHANCE, set("mark")],
        ],
      }),
    ],
    {},
    { ways },
  );
  expect([ends.map(({ walk }) => walk.ways), ends[0]?.walk.questions.length]).toEqual([expected, questions]);
});

it.each([
  ["input", 8],
  ["output", 0],
] as const)("After %s, a new connection has the status %i", (hook, status) => {
  expect(passed([], { hook })[0]?.held.connection?.status).toBe(status);
});

it.each([
  ["request", true],
  ["error", false],
] as const)("A dropped %s counts against the flow: %s", (carrying, expected) => {
  expect(passed([baseOf({ main: [[DROP]] })], {}, { carrying })[0]?.walk.isDroppedByRule).toBe(expected);
});

it.each<[string, Base, string]>([
  [
    "a policy",
    baseOf({}, { policy: "drop" }),
    "drop by the policy DROP of `main` (table t, f:9): `icmp 10.0.0.5 > 10.0.0.6` is dropped (echo-request, state new)",
  ],
  [
    "nft's policy",
    baseOf({}, { policy: "drop" }, "nftables"),
    "drop by the policy drop of `main` (table t, f:9): `icmp 10.0.0.5 > 10.0.0.6` is dropped (echo-request, state new)",
  ],
  [
    "a rejection",
    baseOf({ main: [[{ kind: "reject" }]] }, {}, "nftables"),
    "drop by `rule` in `main` (table t, f:1): `icmp 10.0.0.5 > 10.0.0.6` is rejected (echo-request, state new)",
  ],
  [
    "jumps",
    baseOf({ main: [[jump("far")]], far: [[jump("b")]], b: [[], [jump("c")]], c: [[DROP]] }),
    "drop by `-A c rule` (table t, f:1): `icmp 10.0.0.5 > 10.0.0.6` is dropped (echo-request, state new); reached via `main`, `far` at g:1, `b` line 2",
  ],
  [
    "NAT",
    baseOf({ main: [[nat("source", { kind: "constant", value: 0x0a000009 })]] }, { type: "nat" }),
    "translate by `-A main rule` (table t, f:1): `icmp 10.0.0.5 > 10.0.0.6` becomes `icmp 10.0.0.9 > 10.0.0.6`",
  ],
  [
    "NAT without effect",
    baseOf({ main: [[nat("source", null)]] }, { type: "nat" }),
    "translate by `-A main rule` (table t, f:1): `icmp 10.0.0.5 > 10.0.0.6` already has that address",
  ],
  [
    "NAT without an address",
    baseOf({ main: [[nat("source", "own")]] }, { type: "nat" }),
    "drop by `-A main rule` (table t, f:1): the host has no address to translate to",
  ],
  [
    "an unknown target",
    baseOf({ main: [[jump("gone")]] }),
    "unknown by `-A main rule` (table t, f:1): the target `gone` is not modelled",
  ],
])("The trace explains %s", (_, base, expected) => {
  const { walk, result } = sure(passed([base])[0]);
  expect(walk.hops?.map(({ decision, rule, why }) => `${decision} by ${rule}: ${why}`).join()).toEqual(
    expected,
  );
  expect(result).toBe(expected.startsWith("drop") ? "dropped" : "passed");
});

it.each([
  ["-A INPUT -j DROP", "", { hook: "input" }],
  ["-A INPUT -j DROP", "udp", { hook: "input", port: { protocol: "udp", number: 80 } }],
  [
    "route blackhole 10.0.0.2; -t raw -A PREROUTING -m rpfilter --invert -j DROP",
    "",
    { hook: "prerouting", failedReversePath: true },
  ],
])("A drop by `%s` has its details in fields (%s)", (text, protocol, expected) => {
  const hop = trace(fleet(PAIR, text), `b 10.0.0.1 ${protocol}`).hops.at(-1);
  expect(hop?.filter).toEqual({
    source: expect.objectContaining({ line: 2 }),
    carrying: "request",
    ...expected,
  });
  expect(hop?.why).toMatch(/is dropped \([\w-]+\)$/);
});

it.each([
  ["MASQUERADE", "e0", "passed translate"],
  ["MASQUERADE", "e1", "dropped drop"],
  ["SNAT --to-source 10.0.0.1", "e1", "passed translate"],
])("After %s on `e0`, the next packet on `%s` is: %s", (target, next, expected) => {
  const walk = walkIn(fleet(`e0 10.0.0.1/24; e1; -t nat -A POSTROUTING -j ${target}`));
  const [, result] = ["e0", next].map((name) => {
    const held = sure(hold(walk, 0, PING));
    track(walk, held);
    return passHook(walk, held, { ...INPUT, hook: "postrouting", outgoing: linkOn(held.state, name) });
  });
  expect(`${result} ${walk.hops?.[1]?.decision}`).toEqual(expected);
});

it("The trace lists the last 16 jumps", () => {
  const chains = Object.fromEntries(
    Array.from({ length: 20 }, (_, index) => [`c${index}`, [[index === 19 ? DROP : jump(`c${index + 1}`)]]]),
  );
  expect(passed([baseOf({ main: [[jump("c0")]], ...chains })])[0]?.walk.hops?.[0]?.why).toContain(
    "reached via `c3`, `c4`",
  );
});

it("A host remembers for the whole flow which sets it has written", () => {
  const writtenBy = (statement: Statement) =>
    sure(passed([baseOf({ main: [[statement]] })])[0]).walk.writtenSets;
  expect([writtenBy(set("written-sets")), writtenBy(set("mark"))]).toEqual([new Map([[0, 1]]), null]);
});

it("A translation that no rule matches is settled too, and a frame's hook confirms nothing", () => {
  expect(passed([])[0]?.held.connection?.isBound).toEqual({ source: true, destination: false });
  const { chain, table } = baseOf({});
  expect(
    passed([{ chain, table: { ...table, family: "bridge" } }], { family: "bridge" })[0]?.held.connection
      ?.status,
  ).toBe(0);
});

it.each<[Partial<TrackedConnection>, Partial<Held>, Station["hook"], string]>([
  [{}, {}, "output", "dropped"],
  [{}, { isReply: true }, "output", "passed"],
  [{}, { connection: null, tracked: CONNECTION_STATE.untracked }, "output", "passed"],
  [{ isBalanced: true }, {}, "output", "passed"],
  [{ isBalanced: true }, {}, "input", "dropped"],
  [{ isBound: { source: true, destination: true }, masqueradedOn: linkName("e0") }, {}, "input", "passed"],
  [{ masqueradedOn: linkName("e0") }, { isReply: true }, "postrouting", "passed"],
])(
  "With a connection %j and a packet %j, a NAT chain in %s that drops all it sees has it %s",
  (connection, more, hook, expected) => {
    const walk = walkIn(
      changeFirewall(SITE, "a", {
        tables: [baseOf({ main: [[DROP]] }, { hook, type: "nat" }).table],
        isTracking: true,
      }),
    );
    const held = sure(hold(walk, 0, PING));
    track(walk, held);
    expect(
      passHook(
        walk,
        { ...held, connection: { ...sure(held.connection), ...connection }, ...more },
        { ...INPUT, hook },
      ),
    ).toEqual(expected);
  },
);

it("A redirected connection is not tied to a link", () => {
  expect(trace(fleet(PAIR, "-t nat -A OUTPUT -j REDIRECT"), "a 10.0.0.2 tcp")).toMatchObject({
    verdicts: ["delivered"],
    endpoints: ["127.0.0.1:80"],
  });
});

it("Masquerading drops a packet if the host has no global address", () => {
  expect(
    ending(trace(fleet("e0 10.0.0.1/24,link; -t nat -A POSTROUTING -j MASQUERADE"), "a 10.0.0.2")),
  ).toContain("no address to translate to");
});
