import { describe, expect, it } from "vitest";
import { buildWorld, evaluateFlow } from "#simulate/dataplane/index.js";
import { buildStaged } from "../../../../test/builders/random-network.js";
import { A_TO_B, namesOf, present, vary } from "../../../../test/builders/routed-variants.js";
import { Graphs } from "./graphs.js";
import { findOverApproximation, isShownByEnds } from "./over-approximation.js";

function find(text: string, { isFullSize = false, remembers = false } = {}) {
  const graphs = new Graphs(vary(text, { remembers }));
  return findOverApproximation(graphs, { from: present(graphs.routers[0]), to: A_TO_B.to, isFullSize });
}

it.each([
  ["a: route blackhole B", "lost", "a"],
  ["b: icmp_echo_ignore_all 1", "lost-reply", "b"],
  ["b: - | icmp_echo_ignore_all 1", "delivered,lost-reply", "b"],
  ["r: - | addresses e9 A", "delivered,lost-reply,lost", "arb"],
  ["s: - | addresses e9 A", "delivered,lost-reply,lost", "sb"],
  ["s: route B via 10.0.2.1", "delivered,lost-reply,lost,loop", "s"],
  ["r: route A via 10.0.2.2", "delivered,lost-reply,lost,loop", "b"],
  ["b: addresses e3 10.0.3.7/24 B", "delivered", "b"],
  [
    "a: - | addresses e1 10.0.1.1/24 10.0.1.7/24, route B via 10.0.1.9 src 10.0.1.7; s: route blackhole 10.0.1.7/32",
    "delivered,lost",
    "ab",
  ],
  ["a: route B via 10.0.1.3", "delivered", "b"],
  ["x: -P INPUT DROP", "delivered", "b"],
  ["s: mtu e2 1400", "delivered", "b"],
  ["r: route A via 10.0.1.3; x: addresses e9 A", "lost-reply", "b"],
  ["r: route B via 10.0.1.1; x: -P INPUT DROP", undefined, "a"],
])("A small ping in `%s` may be %s, and its request may end at %s", (text, ...expected) => {
  const { verdicts, exits } = find(text);
  expect([verdicts?.join(), namesOf(exits)]).toEqual(expected);
});

it.each([
  ["a: addresses e9 B", "delivered"],
  ["r: mtu e1 1400", "lost"],
  ["s: mtu e3 1400", "delivered"],
  ["r: mtu e2 1400", "delivered"],
  // In the graphs, a request may meet the wide stage and its reply the narrow one.
  ["r: mtu e2 1400 | mtu e2 1300", "delivered,lost-reply"],
  ["r: mtu e2 1400 | mtu e2 1400, route blackhole A", "delivered,lost-reply,lost"],
  ["s: mtu e3 1400; r: - | route blackhole A", "delivered,lost-reply,lost"],
  ["r: - | route blackhole A", "delivered,lost-reply"],
  ["a: mtu e1 9000; r: mtu e1 1500", "delivered"],
  ["r: mtu e2 575", undefined],
])("A full-size ping in `%s` may be %s", (text, expected) => {
  expect(find(text, { isFullSize: true }).verdicts?.join()).toBe(expected);
});

describe("If requests pass a narrow router and replies take another way", () => {
  const leg = (network: number, host: number, mtu = 1500) => ({
    on: `n${network}`,
    addresses: [`10.0.${network}.${host}/24`],
    mtu,
  });
  const sysctls = { ip_forward: 1 };
  const [DIRECT, NOWHERE, THIEF] = [
    "10.0.1.1/32 dev e1",
    "10.0.1.1/32 via 10.0.4.9",
    "10.0.1.1/32 via 10.0.4.2",
  ];

  function verdictsOf(routes: readonly string[], { there = 1400, back = 1500 } = {}) {
    const { hosts, segments } = buildStaged([
      [{ links: { e1: leg(1, 1) }, routes: ["default via 10.0.1.2"] }],
      routes.map((route) => ({
        links: { e1: leg(1, 2), e3: leg(3, 1, there), e4: leg(4, 1) },
        routes: [route],
        sysctls,
      })),
      [{ links: { e1: leg(1, 3, back), e3: leg(3, 3) }, sysctls }],
      [{ links: { e3: leg(3, 2) }, routes: ["default via 10.0.3.3"] }],
      [{ links: { e4: leg(4, 2), e9: { addresses: ["10.0.1.1/32"] } } }],
    ]);
    const world = buildWorld(hosts, segments);
    const graphs = new Graphs({ hosts, world });
    const { verdicts } = findOverApproximation(graphs, {
      from: present(graphs.routers[0]),
      to: A_TO_B.to,
      isFullSize: true,
    });
    expect(verdicts).toEqual(evaluateFlow(world, { ...A_TO_B, size: "full" }, false).verdicts);
    return verdicts?.join();
  }

  it.each([
    [[DIRECT], "delivered"],
    [["blackhole 10.0.1.1/32"], "lost"],
    [[NOWHERE], "lost"],
    [[THIEF], "lost"],
    [[DIRECT, NOWHERE], "delivered,lost"],
    [[DIRECT, `${THIEF} src 10.0.1.2`], "delivered,lost"],
  ])("its ICMP error by the routes %j makes the ping %s", (routes, expected) => {
    expect(verdictsOf(routes)).toBe(expected);
  });

  it("a reply is fragmented, and needs no ICMP error", () => {
    expect(verdictsOf([NOWHERE], { there: 1500, back: 1000 })).toBe("delivered");
  });
});

it.each([
  ["r: - | route blackhole B", true],
  ["r: route blackhole A | -", true],
  ["r: - | -", false],
  ["r: - | route blackhole A | route blackhole B", false],
  ["r: route blackhole B | - | route blackhole B", false],
  ["r: - | route blackhole B; s: conf.e2.arp_ignore 8", false],
  ["r: route blackhole B | -; s: conf.e2.arp_ignore 8", false],
])("The first and last state of `%s` show one of its two verdicts each: %s", (text, expected) => {
  expect(isShownByEnds(find(text))).toBe(expected);
});

it("The first and last state show nothing if an old redirect may choose the way", () => {
  const text = "a: route B via 10.0.1.3; x: - | route blackhole B";
  expect([false, true].map((remembers) => isShownByEnds(find(text, { remembers })))).toEqual([true, false]);
});
