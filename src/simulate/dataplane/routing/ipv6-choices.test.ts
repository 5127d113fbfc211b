import { expect, it } from "vitest";
import { linkName, operation, type Route, viewOf } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { buildHost, ip, net } from "../../../../test/builders/fleet-builder.js";
import { runIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { compileHost } from "./compiled-host.js";
import { listBySource, selectIpv6Routes } from "./ipv6-select.js";
import { selectIpv6Source } from "./ipv6-source.js";

const [E0, E1, DARK] = [linkName("e0"), linkName("e1"), linkName("dark")];

it.each([
  ["the destination itself", "fd00::1", "fd00::1/64 dev e1 deprecated", "fd00::2/64 dev e0"],
  ["a scope that reaches", "2001:db8::9", "fd00::1/64 dev e1 deprecated", "fe80::2/64 dev e0"],
  ["an address that is not deprecated", "fd00::9", "fd01::1/64 dev e1", "fd00::2/64 dev e0 deprecated"],
  ["the outgoing link", "fd00::9", "2001:db8::1/64 dev e0", "fd00::2/64 dev e1"],
  ["the label over a nearer 6to4 address", "2003::9", "2a00::1/64 dev e0", "2002::2/64 dev e0"],
  ["the label over a nearer Teredo address", "2001:db8::9", "2a00::1/64 dev e0", "2001::2/64 dev e0"],
  ["the label over a nearer ORCHID address", "2001:db8::9", "2a00::1/64 dev e0", "2001:10::2/64 dev e0"],
  ["the label over a nearer 6bone address", "3fff::9", "2a00::1/64 dev e0", "3ffe::2/64 dev e0"],
  ["the label over a stable address", "fd00::9", "fd01::1/64 dev e0 temporary", "2a00::2/64 dev e0"],
  ["a stable address", "fd00::9", "fd01::1/64 dev e0", "fd00::2/64 dev e0 temporary"],
  [
    "a temporary address on request",
    "fd00::9",
    "fd01::1/64 dev e0 temporary",
    "fd00::2/64 dev e0",
    "use_tempaddr 2",
  ],
  [
    "only the outgoing link on request",
    "fd00::9",
    "fd01::1/64 dev e0 deprecated",
    "fd00::2/64 dev e1",
    "use_oif_addrs_only 1",
  ],
  ["the longest common prefix", "fd00::9", "fd00:1::1/64 dev e0", "fd01::2/64 dev e0"],
  ["no bits beyond the prefix length", "fd00::9", "fd00::ff/64 dev e0", "fd00::8/48 dev e0"],
])("An IPv6 source is chosen by %s, in either order", (_, to, ...[winner, loser, sysctl]: string[]) => {
  for (const order of [
    [winner, loser],
    [loser, winner],
  ]) {
    const lines = [
      ...order.map((address) => `addr ${address}`),
      ...(sysctl ? [`sysctl conf.e0.${sysctl}`] : []),
    ];
    const host = compileHost(viewOf(runIpv6(buildHost("a", { links: { e0: {}, e1: {} } }), ...lines), IPV6));
    expect(selectIpv6Source(host, host.linkByName.get(E0) ?? null, ip(to))).toBe(
      ip(winner?.split("/")[0] ?? ""),
    );
  }
});

const route = (part: Partial<Route>): Route =>
  operation.route({ destination: net("fd09::/64"), gateway: ip("fe80::1"), link: E0, metric: 1, ...part });
const advertised = (pref = "medium"): Partial<Route> => ({ protocol: "ra", options: { pref } });
const [FAILED, DIRECT] = [{ gateway: ip("fe80::f") }, { gateway: null }];

it.each<[string, readonly Partial<Route>[], string, readonly number[]]>([
  ["the lowest metric", [advertised(), { ...advertised("high"), metric: 2 }], "", [0]],
  [
    "all static gateways of that metric",
    [{}, { options: { pref: "low" } }, DIRECT, advertised(), { metric: 2 }],
    "",
    [0, 1],
  ],
  [
    "the advertised routers with the best preference",
    [advertised("low"), advertised(), DIRECT, advertised()],
    "",
    [1, 3],
  ],
  ["the first direct route", [DIRECT, { ...DIRECT, link: E1 }, {}], "", [0]],
  ["the preferred link", [DIRECT, { ...DIRECT, link: E1 }], "preferred", [1]],
  [
    "the preference before the preferred link",
    [{ ...advertised(), link: E1 }, advertised("high")],
    "preferred",
    [1],
  ],
  ["only the bound link", [{}, { link: E1, metric: 2 }], "outgoing", [1]],
  [
    "any metric if the lowest is dead",
    [{ isDead: true }, { ...advertised(), metric: 2 }, { ...advertised("high"), metric: 3 }],
    "",
    [2],
  ],
  ["no link that is ignored without carrier", [{ link: DARK }, { link: E1 }, {}], "", [1, 2]],
  ["a local route even there", [{ ...DIRECT, link: DARK, type: "local" }], "", [0]],
  ["a failed router too", [FAILED, {}], "", [0, 1]],
  ["no failed router on request", [FAILED, {}, { ...FAILED, link: E1 }], "avoids", [1, 2]],
  [
    "any link of an anycast address",
    [
      { ...DIRECT, type: "anycast" },
      { ...DIRECT, type: "anycast", link: E1 },
    ],
    "",
    [0, 1],
  ],
  [
    "the preferred link of an anycast address",
    [
      { ...DIRECT, type: "anycast" },
      { ...DIRECT, type: "anycast", link: E1 },
    ],
    "preferred",
    [1],
  ],
])("Among the IPv6 routes of a prefix, a packet takes %s", (_, parts, wish, expected) => {
  const host = compileHost(
    buildHost("a", {
      links: { e0: {}, e1: { hasCarrier: false }, dark: { hasCarrier: false } },
      sysctls: { "conf.dark.ignore_routes_with_linkdown": 1, "conf.e0.ignore_routes_with_linkdown": 1 },
      neighbours: ["fe80::f dev e0", "fe80::1 lladdr 02:00:00:00:00:09 dev e0"],
    }),
  );
  const linkIf = (word: string) => (wish === word ? (host.linkByName.get(E1) ?? null) : null);
  const routes = parts.map(route);
  const wanted = {
    outgoing: linkIf("outgoing"),
    preferred: linkIf("preferred"),
    avoidsFailed: wish === "avoids",
  };
  expect(selectIpv6Routes(host, routes, wanted).map((each) => routes.indexOf(each))).toEqual(expected);
});

it.each([
  ["fd09::/64", "fd00::1", false, "2 1 0"],
  ["fd09::/64", "fd00:1::1", false, "1 0"],
  ["fd09::/64", "fd01::1", false, ""],
  ["fd09::/64", "fd01::1", true, "0"],
  ["::/0", "fd01::1", false, "0"],
])(
  "Routes to %s with `from` are tried for %s (on the way back: %s) in the order `%s`",
  (to, source, isBack, order) => {
    const routes = [{}, { from: net("fd00::/16") }, { from: net("fd00::/64") }].map((part) =>
      route({ ...part, destination: net(to) }),
    );
    expect(
      listBySource(routes, ip(source), isBack)
        .map((list) => list.map((each) => routes.indexOf(each)))
        .join(" "),
    ).toBe(order);
  },
);
