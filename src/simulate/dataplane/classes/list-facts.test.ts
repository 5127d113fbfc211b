import { describe, expect, it } from "vitest";
import { compareRoutes } from "#model/index.js";
import { IPV4 } from "#model/ip/index.js";
import { buildHost, ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import { compiled, PAIR, stagesOf } from "../../../../test/builders/walk-builder.js";
import { SOURCE_PORT } from "../walk/header.js";
import { classifyHosts } from "./classes.js";
import { buildNumbers, type FactsContext, FactWords, NOBODY } from "./fact-words.js";
import { findFixedNetworks } from "./fixed-networks.js";
import { findHomes } from "./homes.js";
import { buildRouteReader } from "./list-facts.js";
import type { Name } from "./names.js";
import { findOverlayTables } from "./overlay-facts.js";
import { refineClasses } from "./refine.js";
import { findRuleFacts } from "./rule-facts.js";
import { buildReach } from "./rule-reach.js";

const HOSTS = stagesOf(fleet(PAIR, "c: e0 10.0.0.3/24"));

/** The words of host `a`, and the hosts that they have frozen. */
function speaking(constants: ReadonlySet<number> | null = null) {
  const [homes, frozen] = [findHomes(HOSTS), new Set<number>()];
  const context: FactsContext = {
    family: IPV4,
    homes,
    fixed: findFixedNetworks(HOSTS, homes, []),
    overlays: findOverlayTables(HOSTS),
    rules: new Map(),
    constants,
    freeze: (host) => frozen.add(host),
    numberOf: buildNumbers(),
  };
  return { words: new FactWords(context, 0), frozen };
}

const routesOf = (...texts: readonly string[]) =>
  buildHost("a", { routes: texts.map((text) => `${text} dev e0`) }).routes.slice(-texts.length);

it.each<[Name, string, string, number[]]>([
  [macOf(1), "@0", "@0", []],
  [macOf(2), "?0", macOf(2), [1]],
  [macOf(9), macOf(9), macOf(9), []],
  [ip("fd00::1"), "foreign", "foreign", []],
])("The name %s is `%s` in a fact, and `%s` in an ordered list, which freezes %j", (name, ...expected) => {
  const { words, frozen } = speaking();
  expect([words.name(name), words.ordered(name), [...frozen]]).toEqual(expected);
  expect([words.takeOther(), words.takeOther(), words.name(null)]).toEqual([
    expected[2][0] ?? NOBODY,
    NOBODY,
    "-",
  ]);
});

it("A fact about two hosts freezes both, and counts only once the unique hosts are known", () => {
  const read = (constants: ReadonlySet<number> | null) => {
    const { words, frozen } = speaking(constants);
    const { own, mentions } = buildRouteReader()(
      words,
      routesOf("10.0.0.2 via 10.0.0.3", "10.0.0.2 via 10.0.0.3 table 7"),
    );
    return [own !== "", [...mentions.values()].flat(), [...frozen]];
  };
  expect([read(null), read(new Set()), read(new Set([2]))]).toEqual([
    [false, [], [1, 2]],
    [true, [], [1, 2]],
    [false, [1, 1], []],
  ]);
});

describe("The facts of routes", () => {
  const ROUTES = routesOf(
    "8.0.0.0/8 via 10.0.0.7",
    "8.0.0.0/8 via 10.0.0.8",
    "8.0.0.0/8 via 10.0.0.9",
    "9.0.0.0/8",
    "9.0.0.0/8 metric 5",
  );

  it.each([
    ["0123", "3012", true],
    ["0123", "0312", true],
    ["0123", "0213", false],
    ["01", "10", false],
    ["031", "130", false],
    ["3", "4", false],
    ["1", "01", false],
  ])("in the orders %s and %s are equal: %s", (one, other, expected) => {
    const [{ words }, read] = [speaking(), buildRouteReader()];
    const [first, second, again] = [one, other, one].map(
      (order) =>
        read(
          words,
          [...order].map((place) => sure(ROUTES[Number(place)])),
        ).own,
    );
    expect([first === second, again]).toEqual([expected, first]);
  });

  it("do not depend on the lines that they come from, but on the host that has them", () => {
    const [{ words }, read, routes] = [speaking(), buildRouteReader(), routesOf("default via 10.0.0.2")];
    expect(
      read(
        words,
        routes.map((route) => ({ ...route, source: { file: "f", line: 1, column: 1 } })),
      ),
    ).toEqual(read(words, routes));
    expect(read(new FactWords(words.context, 1), routes).mentions.size).toBe(0);
  });

  it.each([
    [15, true, [[1], [2]]],
    [16, true, [[1], [1]]],
    [16, false, [[1], [2]]],
  ])("after one change among %i (on the same host: %s) mention %j", (length, isSame, expected) => {
    const kept = routesOf(
      "8.0.0.0/8 via 10.0.0.3",
      ...Array.from({ length: length - 2 }, (_, index) => `${20 + index}.0.0.0/8`),
    );
    const tableWith = (metric: number) =>
      [...kept, ...routesOf(`9.0.0.0/8 via 10.0.0.2 metric ${metric}`)].sort(compareRoutes);
    const [{ words }, read] = [speaking(), buildRouteReader()];
    read(words, tableWith(1));
    const { mentions } = read(isSame ? words : new FactWords(words.context, 0), tableWith(2));
    expect([...mentions.values()].sort()).toEqual(expected);
  });
});

it.each<[string, number[][], string]>([
  ["aaaa", [], "0000"],
  [
    "aaa",
    [
      [1, 2],
      [0, 2],
      [0, 1],
    ],
    "000",
  ],
  ["aaa", [[1], [2], [0]], "012"],
  ["abbb", [[1, 2]], "0112"],
  ["aabc", [[2], [3]], "0123"],
  [
    "aabc",
    [
      [2, 3],
      [3, 2],
    ],
    "0012",
  ],
  ["abbbbb", [[1, 2, 3], [4], [4], [4]], "011123"],
  ["aabbcc", [[2, 3], [2, 3], [4, 5], [4]], "001234"],
])("Hosts with the texts %s that mention %j have the classes %s", (texts, mentioned, expected) => {
  expect(
    refineClasses(
      [...texts],
      mentioned.map((hosts) => [{ fact: 0, hosts }]),
    ).join(""),
  ).toEqual(expected);
});

it("Hosts with different numbers of links are told apart without reading their facts", () => {
  const site = fleet(PAIR, "e1");
  expect(classifyHosts(stagesOf(site), site.segments)).toMatchObject({
    names: ["c0", "c1"],
    named: new Set([0, 1]),
  });
});

it("Rules may meet the addresses and ports of local routes and tunnels", () => {
  const { host } = compiled(
    "t vxlan=1 local=0.0.0.1 port=7; fdb 9 dev=t dst=0.0.0.2; route local 0.0.0.3 dev t; route 0.0.0.4 dev t",
  );
  const { addresses, ports } = buildReach([host], [8]);
  expect([1, 2, 3, 4].map((address) => addresses.has(address))).toEqual([true, true, true, false]);
  expect([7, 8, SOURCE_PORT + 3, SOURCE_PORT - 1].map((port) => ports.has(port))).toEqual([
    true,
    true,
    true,
    false,
  ]);
  expect([...ports].every(Number.isInteger)).toBe(true);
});

it.each([
  ["-t nat -A OUTPUT -j DNAT --to-destination 8.8.8.8; -A INPUT -s 8.8.8.8 -j DROP", 2],
  ["-A INPUT -s 8.8.8.8 -j DROP; -t nat -A POSTROUTING -j SNAT --to-source 8.8.8.8", 2],
  ["-A INPUT -s 10.0.0.1 -p tcp -m tcp --dport 9 -j DROP", 0],
  ["-A INPUT -s 10.0.0.1 -p tcp -m tcp ! --dport 9 -j DROP", 1],
  [
    "-A INPUT -s 10.0.0.1 -p tcp -m tcp --dport 9 -j DROP; -t nat -A OUTPUT -p tcp -j REDIRECT --to-ports 9",
    1,
  ],
  ["-t nat -A OUTPUT -p tcp -j DNAT --to-destination :9", 0],
  ["-t nat -A POSTROUTING -p tcp -j MASQUERADE --to-ports 9-10", 0],
  ["-t nat -A OUTPUT -p tcp -j REDIRECT --to-ports 9-10", undefined],
  ["-t nat -A OUTPUT -j DNAT --to-destination 8.8.8.8-8.8.8.9", undefined],
  ["-A INPUT -m iprange --src-range 8.0.0.1-8.0.0.6 -j DROP", 4],
])("The rules `%s` name %s addresses that flows between hosts may meet", (text, count) => {
  const { host } = compiled(PAIR, text);
  expect(findRuleFacts([host])?.get(sure(host.firewall))?.names.length).toEqual(count);
});
