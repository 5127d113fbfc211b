import { expect, it } from "vitest";
import {
  type FilterExpression,
  type FilterRule,
  type FilterValue,
  type PacketField,
  type RouteQuestion,
  type Statement,
  type Test,
  WRITTEN_IPSETS,
} from "#model/filter/index.js";
import type { IpSet } from "#model/index.js";
import { ipv4 } from "#model/ip/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import { linkOn, walkIn } from "../../../../test/builders/walk-builder.js";
import { ECHO_REQUEST, firstTo, type Header, SOURCE_PORT } from "../walk/header.js";
import type { Held, Inspection, Station } from "../walk/held.js";
import { applyRule, type Ruling } from "./apply-rule.js";
import { findCandidates } from "./candidates.js";
import { track } from "./conntrack.js";
import { findElement } from "./elements.js";
import { readValue, readValues } from "./expression.js";
import { readAddressType, readRouteLink } from "./fib.js";
import { type FieldReading, readField, UNKNOWN } from "./fields.js";
import { hold } from "./hold.js";
import { readIpv6Type } from "./ipv6-fib.js";
import { ownAddressAt } from "./nat.js";
import { evaluateTest, type MatchTruth } from "./truth.js";

const [FOUR, SIX] = ["e0 10.0.0.1/24; e1 10.1.0.1/24", "e0 fd00::1/64; e1 fd01::1/64"];
const TCP = firstTo({ protocol: "tcp", number: 80 });

/** A packet `SOURCE DESTINATION` on its way from `e0` to `e1`. Each choice takes its last option. */
function inspect(
  more: Partial<Held> = {},
  packet = "10.0.0.5 10.1.0.5",
  text = "",
  header = ECHO_REQUEST,
): Inspection {
  const [source, destination] = packet.split(" ").map(ip);
  const walk = walkIn(fleet(packet.includes(":") ? SIX : FOUR, "chain ip input accept", text));
  const held = {
    ...sure(hold(walk, 0, { source: sure(source), destination: sure(destination), isError: false, header })),
    ...more,
  };
  return {
    held,
    station: {
      family: "ip",
      hook: "forward",
      incoming: linkOn(held.state),
      outgoing: linkOn(held.state, "e1"),
    },
    choose: (options) => options - 1,
    marks: { mark: 1, connectionMark: 0, writtenSets: 0, tracked: 1 },
    unclear: "",
    hasGuessed: false,
    hasFailedReversePath: false,
  };
}

const constant = (value: FilterValue): FilterExpression => ({ kind: "constant", value });
const concat = (...parts: FilterExpression[]): FilterExpression => ({ kind: "concat", parts });
const only = (value: number) => ({ from: value, to: value });
const mapped = (key: FilterExpression): FilterExpression => ({
  kind: "map",
  key,
  elements: [{ key: [only(1)], value: [7, 8] }],
});
const ABSENT: FilterExpression = { kind: "field", field: "tcp-flags" };
const OPEN: FilterExpression = { kind: "unknown", what: "a quota" };

it.each<[PacketField, Partial<Held>, FieldReading, FieldReading]>([
  ["protocol", {}, 1, 58],
  ["ether-type", {}, 0x800, 0x86dd],
  ["icmp-type", { type: "too-long" }, 3, 2],
  ["icmp-code", { type: "too-long" }, 4, 0],
  ["icmp-code", { type: "syn" }, null, null],
  ["source-port", { type: "too-long" }, 0x304, 0x200],
  ["destination-port", {}, SOURCE_PORT, SOURCE_PORT],
  ["hop-limit", {}, UNKNOWN, UNKNOWN],
  ["is-balanced", {}, 0, 0],
  ["direction", {}, null, null],
  ["connection-mark", {}, null, null],
  ["original-source", {}, null, null],
  ["original-destination", {}, null, null],
  ["reply-source", {}, null, null],
  ["reply-destination", {}, null, null],
])("The field %s of a packet with %j has its family's value", (field, more, ...expected) => {
  expect([readField(inspect(more), field), readField(inspect(more, "fd00::5 fd01::5"), field)]).toEqual(
    expected,
  );
});

it.each<[PacketField, Partial<Held>, string, number]>([
  ["hop-limit", { type: "redirect" }, "fd00::1", 255],
  ["hop-limit", { type: "neighbour-solicitation" }, "fd00::1", 255],
  ["packet-type", { sourceMac: "unknown" }, "ff02::1", 2],
  ["packet-type", { sourceMac: "unknown" }, "fd00::1", 0],
  ["packet-type", {}, "ff02::1", 0],
])("The field %s of a packet with %j to %s is %i", (field, more, to, expected) => {
  expect(readField(inspect(more, `fd00::5 ${to}`), field)).toEqual(expected);
});

it("An ARP frame has only the fields of a frame", () => {
  const inspection = inspect({ type: "arp", sourceMac: macOf(1) });
  const fields = [
    "ether-type",
    "source-mac",
    "incoming",
    "outgoing",
    "mark",
    "length",
    "written-sets",
    "source",
  ] as const;
  expect(fields.map((field) => readField(inspection, field))).toEqual([
    0x806,
    macOf(1),
    "e0",
    "e1",
    1,
    84,
    0,
    null,
  ]);
});

it.each(["unknown" as const, macOf(0)])("The source MAC address %s is in doubt", (sourceMac) => {
  const inspection = inspect({ sourceMac });
  expect([readField(inspection, "source-mac"), inspection.held.isMacInDoubt]).toEqual([UNKNOWN, true]);
});

function tracked(): Inspection {
  const inspection = inspect({}, undefined, "", TCP);
  track(walkIn(fleet("e0")), inspection.held);
  return inspection;
}

it("A connection shows both of its directions, and whether IPVS has it", () => {
  const inspection = tracked();
  sure(inspection.held.connection).isBalanced = true;
  const fields = [
    "original-source",
    "original-destination",
    "reply-source",
    "reply-destination",
    "direction",
    "is-balanced",
  ] as const;
  expect(fields.map((field) => readField(inspection, field))).toEqual([
    0x0a000005, 0x0a010005, 0x0a010005, 0x0a000005, 0, 1,
  ]);
});

it.each<[string, FilterExpression, ReturnType<typeof readValues>]>([
  ["an absent field", ABSENT, null],
  ["an unknown", OPEN, UNKNOWN],
  ["two constants", concat(constant(1), constant(2)), [1, 2]],
  ["a constant and an absent field", concat(constant(1), ABSENT), null],
  ["a constant and an unknown", concat(constant(1), OPEN), UNKNOWN],
  ["an unknown and an absent field", concat(OPEN, ABSENT), null],
  ["a map with the key", mapped(constant(1)), [7, 8]],
  ["a map without the key", mapped(constant(2)), null],
  ["a map of an absent field", mapped(ABSENT), null],
  ["a map of an unknown", mapped(OPEN), UNKNOWN],
  ["the last of 4,096 choices", { kind: "choice", from: 1, to: 4096 }, [4096]],
  ["more choices", { kind: "choice", from: 1, to: 4097 }, UNKNOWN],
  ["a choice of wide values", { kind: "choice", from: 5n, to: 7n }, [7n]],
  ["wide bits", { kind: "bits", operator: "&", left: constant(6n), right: constant(3n) }, [2n]],
  [
    "wide bits shifted left",
    { kind: "bits", operator: "<<", left: constant(6n), right: constant(1n) },
    UNKNOWN,
  ],
  [
    "wide bits shifted right",
    { kind: "bits", operator: ">>", left: constant(6n), right: constant(1n) },
    UNKNOWN,
  ],
  ["wide and narrow bits", { kind: "bits", operator: "|", left: constant(6n), right: constant(1) }, UNKNOWN],
  ["narrow and wide bits", { kind: "bits", operator: "|", left: constant(6), right: constant(1n) }, UNKNOWN],
  ["bits with an absent mask", { kind: "bits", operator: "&", left: constant(6), right: ABSENT }, null],
  ["bits of an absent field", { kind: "bits", operator: "&", left: ABSENT, right: constant(6) }, null],
])("An expression reads %s", (_, expression, expected) => {
  expect(readValues(inspect(), expression)).toEqual(expected);
  expect(readValue(inspect(), expression)).toEqual(Array.isArray(expected) ? expected[0] : expected);
});

const among = (key: FilterExpression, ...keys: number[][]) =>
  ({
    kind: "in",
    key,
    isNegated: false,
    elements: keys.map((parts) => ({ key: parts.map(only), value: true })),
  }) as const;
const [YES, NO, MAYBE] = [among(constant(1), [1]), among(constant(2), [1]), among(OPEN, [1])];

it.each<[string, Test, MatchTruth]>([
  ["not an unknown", { kind: "not", test: MAYBE }, UNKNOWN],
  ["an unknown and true", { kind: "all", tests: [MAYBE, YES] }, UNKNOWN],
  ["an unknown and false", { kind: "all", tests: [MAYBE, NO] }, false],
  ["an unknown or true", { kind: "any", tests: [MAYBE, YES] }, true],
  ["an absent field against one value", { ...among(ABSENT, [1]), isNegated: true }, false],
  ["an absent field against two values", { ...among(ABSENT, [1], [2]), isNegated: true }, false],
  ["an unknown against two values", among(OPEN, [1], [2]), UNKNOWN],
  ["a pair whose second part differs", among(concat(constant(1), constant(2)), [1, 3]), false],
  ["an exception", { ...YES, elements: [{ key: [only(1)], value: false }] }, false],
])("A test evaluates %s", (_, test, expected) => {
  expect(evaluateTest(inspect(), test)).toEqual(expected);
});

it.each<[Record<string, IpSet> | null, MatchTruth, string]>([
  [null, UNKNOWN, "`ipset.txt` is missing"],
  [{}, UNKNOWN, "`ipset.txt` has no set `s`"],
  [{ s: { kind: "list", members: ["s"] } }, false, ""],
])("A test of a set among %j says what it lacks", (sets, ...expected) => {
  const inspection = inspect({
    firewall: { ...inspect().held.firewall, ipsets: sets && new Map(Object.entries(sets)) },
  });
  expect([
    evaluateTest(inspection, { kind: "ipset", name: "s", sides: ["source"] }),
    inspection.unclear,
  ]).toEqual(expected);
});

it.each([
  ["eth7", 0],
  ["lo", 1],
  ["lo2", undefined],
  [5, 5],
  ["5", undefined],
  [undefined, undefined],
])("In a long set, %j is element %s", (value, expected) => {
  const patterns = [
    { name: "eth", isPrefix: true },
    { name: "lo", isPrefix: false },
  ];
  const elements = Array.from({ length: 20 }, (_, place) => ({
    key: [patterns[place] ?? only(place)],
    value: place,
  }));
  expect(findElement(elements, value === undefined ? [] : [value])?.value).toEqual(expected);
});

const snat = (address: FilterExpression | null, from = 7, to = 9) =>
  ({ kind: "translate", side: "source", address, ports: { from, to } }) as const;
const verdicts = (key: FilterExpression): Statement => ({
  kind: "verdict-map",
  key,
  elements: [{ key: [only(1)], value: { kind: "accept" } }],
});

it.each<[string, Statement, Partial<Ruling>]>([
  ["a mark from an absent field", { kind: "set", field: "mark", value: ABSENT }, { kind: "continue" }],
  ["an unknown mark", { kind: "set", field: "mark", value: OPEN }, OPEN],
  [
    "a connection mark without a connection",
    { kind: "set", field: "connection-mark", value: constant(5) },
    { kind: "drop" },
  ],
  ["a verdict map with the key", verdicts(constant(1)), { kind: "accept" }],
  ["a verdict map of an absent field", verdicts(ABSENT), { kind: "continue" }],
  ["an unknown statement", OPEN, OPEN],
  ["one that concerns neighbour discovery", { ...OPEN, isOfDiscovery: true }, { kind: "drop" }],
  ["NAT to an absent field", snat(ABSENT), { kind: "continue" }],
  ["NAT to an unknown", snat(OPEN), OPEN],
  ["NAT to too many ports", { ...snat(null, 1, 5000), side: "destination" }, { kind: "unknown" }],
  ["NAT with ports", snat(constant(5)), { kind: "translate", address: ipv4(5), port: null }],
])("A rule applies %s to a ping, and leaves its marks alone", (_, statement, expected) => {
  const inspection = inspect();
  const { marks } = inspection;
  expect(applyRule(inspection, { text: "", statements: [statement, { kind: "drop" }] })).toMatchObject(
    expected,
  );
  expect(inspection.marks).toEqual(marks);
});

it.each([
  [7, 9, 7],
  [SOURCE_PORT, SOURCE_PORT, null],
  [50_000, 50_009, 50_000],
])("SNAT to the ports %i to %i sets the port %s", (from, to, port) => {
  expect(applyRule(tracked(), { text: "", statements: [snat(null, from, to)] })).toEqual({
    kind: "translate",
    side: "source",
    address: null,
    port,
  });
});

it("`notrack` comes too late for a packet that has a connection", () => {
  const inspection = tracked();
  applyRule(inspection, { text: "", statements: [{ kind: "notrack" }] });
  expect(inspection.marks.tracked).toBe(1);
});

it("A rule's candidates leave out only those that need another address", () => {
  const field = (name: PacketField): FilterExpression => ({ kind: "field", field: name });
  const to = field("destination");
  const tests: Test[] = [
    among(to, [9]),
    among(field("source"), [9]),
    among(to, [9], [2]),
    among(to, [2]),
    among(field("source"), [1]),
    { ...among(to, [9]), isNegated: true },
    among(field("mark"), [9]),
    { ...among(to), elements: [{ key: [{ from: 0, to: 9 }], value: true }] },
    { kind: "not", test: YES },
  ];
  const rules: FilterRule[] = tests.map((test) => ({ text: "", statements: [{ kind: "test", test }] }));
  const between = (source: number, destination: number) =>
    findCandidates(rules, { ...TCP, source: ipv4(source), destination: ipv4(destination) });
  expect([between(1, 2), between(2, 2), between(5, 6)]).toEqual([
    [2, 3, 4, 5, 6, 7, 8],
    [2, 3, 5, 6, 7, 8],
    [5, 6, 7, 8],
  ]);
});

it.each<[string, string, RouteQuestion["link"], FieldReading]>([
  ["0.0.0.0", "", null, "broadcast"],
  ["255.255.255.255", "", null, "broadcast"],
  ["224.0.0.1", "", null, "multicast"],
  ["8.8.8.8", "", null, "unicast"],
  ["10.0.0.1", "", null, "local"],
  ["10.0.0.1", "", "incoming", "local"],
  ["10.0.0.1", "", "outgoing", "unicast"],
  ["fd00::1", "", null, "local"],
  ["fd00::1", "", "incoming", "local"],
  ["fd00::1", "", "outgoing", "unicast"],
  ["fd00::", "sysctl conf.e0.forwarding=1", "outgoing", "anycast"],
  ["fd09::1", "", null, "unreachable"],
  ["fd09::1", "rule 5 blackhole", null, "blackhole"],
  ["fd09::1", "rule 5 unmodelled", null, UNKNOWN],
])("The type of %s with `%s`, on the link %s, is the kernel's", (address, text, link, expected) => {
  expect(
    readAddressType(inspect({}, `${address} ${address}`, text), { kind: "address-type", of: "source", link }),
  ).toEqual(expected);
});

it("nft looks up the type of an IPv6 address from the packet's other address, and iptables from none", () => {
  const inspection = inspect({}, "fd00::5 fd01::5", "rule 5 from=fd01::/64 blackhole");
  const asked = [{ of: "source" }, { of: "destination" }, { of: "source", isOfIptables: true }] as const;
  expect(asked.map((each) => readIpv6Type(inspection, each, null))).toEqual([
    "blackhole",
    "unicast",
    "unicast",
  ]);
});

const REVERSE: RouteQuestion = {
  kind: "route-link",
  of: "source",
  link: "incoming",
  usesMark: false,
  acceptsLocal: false,
};

it.each<[string, string, Partial<RouteQuestion>, FieldReading]>([
  ["10.0.0.5 10.1.0.5", "", {}, "e0"],
  ["10.1.0.6 10.1.0.5", "", {}, ""],
  ["10.1.0.6 10.1.0.5", "", { link: null }, "e1"],
  ["10.0.0.5 10.1.0.5", "", { of: "destination" }, ""],
  ["10.0.0.1 10.1.0.5", "", {}, ""],
  ["10.0.0.1 10.1.0.5", "", { acceptsLocal: true }, "e0"],
  ["10.1.0.1 10.1.0.5", "", { acceptsLocal: true }, ""],
  ["10.0.0.255 10.1.0.5", "", { acceptsLocal: true }, ""],
  ["10.0.0.5 10.1.0.5", "rule 5 unmodelled", {}, UNKNOWN],
  ["10.0.0.5 10.1.0.5", "rule 5 mark=1 blackhole", {}, "e0"],
  ["10.0.0.5 10.1.0.5", "rule 5 mark=1 blackhole", { usesMark: true }, ""],
  ["10.0.0.5 10.1.0.5", "rule 5 iif=e1 from=10.1.0.5/32 blackhole", {}, ""],
  ["10.0.0.5 10.1.0.5", "rule 5 iif=e1 blackhole", { link: null }, "e0"],
  [
    "10.1.0.5 10.0.0.5",
    "rule 5 iif=e1 blackhole; rule 6 from=10.0.0.5/32 blackhole",
    { of: "destination" },
    "e0",
  ],
  ["fd01::1 fd01::5", "", { acceptsLocal: true }, "e1"],
  ["fd00::5 ff02::1", "", { of: "destination" }, UNKNOWN],
  ["fd00::5 ff02::1", "rule 5 from=ff00::/8 blackhole", {}, "e0"],
  ["fd00::5 fd01::5", "rule 5 from=fd01::/64 blackhole", { isOfIptables: true }, ""],
  ["fe80::5 fd01::5", "", {}, "e0"],
  ["fd01::6 fd01::5", "", { isOfIptables: true }, ""],
  ["fd01::6 fd01::5", "route default dev e0", { isOfIptables: true }, ""],
  ["fd01::6 fd01::5", "route fd01::/64 dev e0 metric 999", { isOfIptables: true }, "e0"],
  ["fd01::6 fd01::5", "route fd01::/64 dev e0 metric 999", {}, ""],
])("A route test of `%s` with `%s` and %j finds the kernel's link", (packet, text, more, expected) => {
  const inspection = inspect({}, packet, text);
  expect(readRouteLink(inspection, { ...REVERSE, ...more })).toEqual(expected);
  expect(inspection.hasFailedReversePath).toBe(expected === "" && more.of === undefined);
});

it("A route test passes on the loopback, and uses the outgoing link only in FORWARD", () => {
  const inspection = inspect({}, undefined, "rule 5 iif=e1 blackhole");
  const linkAt = (more: Partial<Station>) =>
    readRouteLink({ ...inspection, station: { ...inspection.station, ...more } }, REVERSE);
  expect([
    linkAt({ incoming: linkOn(inspection.held.state, "lo") }),
    linkAt({ hook: "postrouting" }),
  ]).toEqual(["lo", "e0"]);
});

it.each<[Station["hook"], string, string, string]>([
  ["output", "8.8.8.8", "", "127.0.0.1"],
  ["prerouting", "169.254.0.9", "", "10.0.0.1"],
  ["prerouting", "fd09::9", "", "fd00::1"],
  ["prerouting", "fe80::9", "e0 mac=none fe80::1/64", "fe80::1"],
  ["postrouting", "10.1.0.9", "e1 10.5.0.1/24", "10.5.0.1"],
  ["postrouting", "fd05::9", "e1 fd05::1/64", "fd05::1"],
])("In %s, the host's own address for a packet to %s with `%s` is %s", (hook, to, text, expected) => {
  const { held, station } = inspect({}, `${to} ${to}`, text);
  const nextHop = ip(to.includes(":") ? "fd01::9" : "10.5.0.9");
  expect(
    ownAddressAt(held, { ...station, hook, nextHop, ...(hook === "prerouting" && { outgoing: null }) }),
  ).toEqual(ip(expected));
});

it.each<
  [
    Extract<IpSet, { kind: "elements" }>["dimensions"][number],
    "source" | "destination",
    Header,
    FilterValue[],
    boolean,
  ]
>([
  ["link", "source", TCP, ["e0"], true],
  ["link", "destination", TCP, ["e1"], true],
  ["port", "destination", TCP, [6, 80], true],
  ["port", "destination", ECHO_REQUEST, [1, 0x800], true],
  ["bare-port", "destination", TCP, [80], true],
  ["bare-port", "destination", ECHO_REQUEST, [1], false],
])("A set of %s reads the %s of a packet (%#)", (dimension, side, header, ...[values, expected]) => {
  const key = values.map((value) =>
    typeof value === "string" ? { name: value, isPrefix: false } : { from: value, to: value },
  );
  const tested = (isWritten: boolean, writtenSets: number, sides = [side]) => {
    const set: IpSet = {
      kind: "elements",
      dimensions: [dimension],
      isWritten,
      elements: () => [{ key, value: true }],
    };
    const inspection = inspect(
      { firewall: { ...inspect().held.firewall, ipsets: new Map([["s", set]]) } },
      undefined,
      "",
      header,
    );
    return evaluateTest(
      { ...inspection, marks: { ...inspection.marks, writtenSets } },
      { kind: "ipset", name: "s", sides },
    );
  };
  expect([
    tested(true, 1),
    tested(false, WRITTEN_IPSETS),
    tested(true, WRITTEN_IPSETS),
    tested(false, 0, []),
  ]).toEqual([expected, expected, UNKNOWN, false]);
});

it("A statement that concerns neighbour discovery is unknown for a solicitation", () => {
  const rule: FilterRule = { text: "", statements: [{ kind: "unknown", what: "", isOfDiscovery: true }] };
  expect(applyRule(inspect({ type: "neighbour-solicitation" }), rule).kind).toBe("unknown");
});

it("A link-local source is looked up on its incoming link", () => {
  const inspection = inspect({}, "fe80::5 fd01::5");
  const links = ["e0", "e1"].map((name) =>
    readRouteLink(
      {
        ...inspection,
        station: { ...inspection.station, incoming: linkOn(inspection.held.state, name), outgoing: null },
      },
      REVERSE,
    ),
  );
  expect(links).toEqual(["e0", "e1"]);
});

it("Among IPv6 next hops, nft's route test takes any, and that of iptables the incoming link", () => {
  const inspection = inspect(
    {},
    "fd09::5 fd01::5",
    "route default via fd00::9 dev e0; route default via fd01::9 dev e1",
  );
  expect([
    readRouteLink(inspection, REVERSE),
    readRouteLink(inspection, { ...REVERSE, isOfIptables: true }),
  ]).toEqual(["", "e0"]);
});

it("A rule guesses once for an unknown test, and not at all if a later test fails", () => {
  const guessesOf = (...statements: Statement[]) => {
    const asked: number[] = [];
    applyRule(
      { ...inspect(), choose: (options) => Math.sign(asked.push(options)) },
      { text: "", statements },
    );
    return asked;
  };
  const tests = (...all: Test[]) => all.map((test): Statement => ({ kind: "test", test }));
  expect([
    guessesOf(...tests(MAYBE, YES), { kind: "notrack" }, { kind: "drop" }),
    guessesOf(...tests(MAYBE, NO), { kind: "drop" }),
    guessesOf(verdicts(OPEN)),
  ]).toEqual([[2], [], [2]]);
});

it("A rule that acts before it tests an address is always a candidate", () => {
  const rule: FilterRule = {
    text: "",
    statements: [{ kind: "notrack" }, { kind: "test", test: among({ kind: "field", field: "source" }, [9]) }],
  };
  expect(
    findCandidates([rule, rule, rule, rule, rule], { ...TCP, source: ipv4(1), destination: ipv4(2) }),
  ).toHaveLength(5);
});

it.each([
  ["&", 2],
  ["|", 7],
  ["^", 5],
  ["<<", 48],
  [">>", 0],
] as const)("6 %s 3 is %i", (operator, expected) => {
  expect(readValue(inspect(), { kind: "bits", operator, left: constant(6), right: constant(3) })).toBe(
    expected,
  );
});
