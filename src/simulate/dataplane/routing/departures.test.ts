import { describe, expect, it } from "vitest";
import { hostId, linkName, operation } from "#model/index.js";
import { formatIp, UNSPECIFIED } from "#model/ip/index.js";
import { ip, net } from "../../../../test/builders/fleet-builder.js";
import { compiled, linkOn } from "../../../../test/builders/walk-builder.js";
import { type CompiledHost, compileHost } from "./compiled-host.js";
import { routeInput } from "./input-route.js";
import { selectIpv6Source } from "./ipv6-source.js";
import { lookupOwnRoute, routeOutput } from "./output-route.js";
import { findPeerRoute } from "./peer-route.js";
import { type Lookup, type LookupKey, lookupRoute, preferLink } from "./route-lookup.js";
import { isOnlink, selectAddress } from "./source-address.js";

const [FOUR, SIX] = ["e0 10.0.0.1/24; e1 10.1.0.1/24", "e0 fd00::1/64; e1 fd01::1/64"];
const UNNUMBERED = "e0 mac=none fe80::1/64; route default via fe80::9 dev e0";

/** The packet is `DESTINATION [SOURCE]`. */
function sent(host: CompiledHost, packet: string, choices: Parameters<typeof routeOutput>[3] = {}): string {
  const [to = "", from] = packet.split(" ");
  const found = routeOutput(host, from === undefined ? null : ip(from), ip(to), choices);
  if (found.kind === "drop") return found.rule;
  if (found.kind === "unknown") return found.cause ?? "unknown";
  return `${found.kind} ${found.route.link} ${formatIp(found.source)}`;
}

it.each([
  [`${FOUR}; lease wan way-out 0.0.0.0/0`, "8.8.8.8", "out wan 10.0.0.1"],
  [`${FOUR}; lease wan way-out 0.0.0.0/0 metric=${2 ** 32}`, "8.8.8.8", "no route"],
  [`${FOUR}; lease wan uplink 0.0.0.0/0`, "8.8.8.8", "lease"],
  [`${FOUR}; lease wan uplink 0.0.0.0/0; rule 5 suppress=0; rule 6 blackhole`, "8.8.8.8", "blackhole"],
  [`${FOUR}; rule 5 unmodelled`, "8.8.8.8", "unknown"],
  [`${FOUR}; route 8.0.0.0/8 dev gone`, "8.8.8.8", "unknown"],
  [`${FOUR}; route prohibit default; rule 5 suppress=0; rule 6 blackhole`, "8.8.8.8", "prohibit"],
  [`${FOUR}; route 169.254.0.0/16 dev e0`, "169.254.0.9", "out e0 10.0.0.1"],
  [`${FOUR}; rule 5 from=10.0.0.1/32 table=7; route default dev e0 table 7`, "8.8.8.8", "no route"],
  [FOUR, "10.0.0.5 127.0.0.1", "martian loopback"],
  [`${FOUR}; sysctl conf.e0.route_localnet=1`, "10.0.0.5 127.0.0.1", "out e0 127.0.0.1"],
  ["e0; route default dev e0", "8.8.8.8", "out e0 0.0.0.0"],
  ["e0; e1 10.1.0.1/24,link; e2 10.2.0.1/24; route default dev e0", "8.8.8.8", "out e0 10.2.0.1"],
  [
    "e0; e1 master=v 10.1.0.1/24; v vrf=7; e2 10.2.0.1/24; route default dev e0",
    "8.8.8.8",
    "out e0 10.2.0.1",
  ],
  [
    "e0 master=v; e1 master=v 10.1.0.1/24; v vrf=7 10.7.0.1/32; route default dev e0",
    "8.8.8.8",
    "out e0 10.7.0.1",
  ],
  [
    "e0 10.0.0.1/24,host; route default dev e0; sysctl conf.e0.route_localnet=1",
    "8.8.8.8",
    "out e0 10.0.0.1",
  ],
  [SIX, "fe80::9", "unknown"],
  [SIX, "fd00::1", "local e0 fd00::1"],
  [SIX, "fd00::5 fd09::9", "out e0 fd09::9"],
  [`${SIX}; sysctl conf.e0.forwarding=1`, "fd00::", "local e0 fd00::1"],
  [`${SIX}; route default dev gone`, "fd09::9", "unknown"],
  [`${SIX}; rule 5 from=::/0 blackhole`, "fd00::5", "blackhole"],
  [`${SIX}; rule 5 from=::/1 table=7; route default dev e1 table 7`, "fd00::5", "out e0 fd00::1"],
  [`${SIX}; route default from fd00::/64 dev e0`, "fd00:9::9", "out e0 fd00::1"],
  [`${SIX}; route default from fd00::/64 dev e0`, "fd00:9::9 fd01::1", "no route"],
  [`${SIX}; lease e0 wired`, "fd00::5", "out e0 fd00::1"],
  [`${UNNUMBERED}; lease e1 wired; lease e0 wired`, "fd09::9", "lease"],
  [`${UNNUMBERED}; lease e0 wired`, "fd09::9 fe80::1", "out e0 fe80::1"],
  [`${UNNUMBERED}; lease e0 way-out`, "fd09::9", "out e0 fe80::1"],
  [`${UNNUMBERED}; lease e1 wired`, "fd09::9", "out e0 fe80::1"],
  [`${UNNUMBERED}; e1 fd01::1/64`, "fd09::9", "out e0 fd01::1"],
  [`${UNNUMBERED}; e1 fd01::1/64 master=v; v vrf=7`, "fd09::9", "out e0 fe80::1"],
  [`${UNNUMBERED}; e1 fd01::1/64; sysctl conf.e0.use_oif_addrs_only=1`, "fd09::9", "out e0 fe80::1"],
  ["e0 mac=none fd00::1/64,tentative; sysctl conf.e0.use_oif_addrs_only=1", "fd00::5", "no source address"],
])("A host with `%s` sends to `%s`: %s", (text, packet, expected) => {
  expect(sent(compiled(text), packet)).toEqual(expected);
});

it.each([
  ["", "fd00::5", "no route"],
  ["", "fd00::5 fd01::1", "out e0 fd01::1"],
  ["e1 mac=none fe80::1/64", "fe80::9", "out e1 fe80::1"],
  ["", "fe80::9 fd00::1", "out e1 fd00::1"],
  ["route default dev e0; route default dev e1", "fd09::9 fd00::1", "out e1 fd00::1"],
  ["rule 5 oif=e1 blackhole", "fd00::5 fd01::1", "blackhole"],
  ["rule 5 oif=e0 blackhole", "fd00::5 fd01::1", "out e0 fd01::1"],
])("With `%s`, an IPv6 answer for `e1` goes to `%s`: %s", (text, packet, expected) => {
  const host = compiled(SIX, text);
  expect(sent(host, packet, { preferred: linkOn(host, "e1") })).toEqual(expected);
});

it.each([
  ["", "8.8.8.8", "out e0 10.0.0.1"],
  ["v down", "8.8.8.8", "no route"],
  ["v other=vrf", "8.8.8.8", "unknown"],
  ["v other=vrf; rule 5 blackhole", "8.8.8.8", "blackhole"],
  ["rule 5 iif=e1 blackhole", "8.8.8.8", "out e0 10.0.0.1"],
  ["rule 5 oif=e0 blackhole", "8.8.8.8", "unknown"],
  [SIX, "fd00::5", "unknown"],
])("With `%s`, a packet in a VRF goes to %s: %s", (text, packet, expected) => {
  const host = compiled(FOUR, "v vrf=7; e0 master=v; rule 1000 l3mdev; route default dev e0 table 7", text);
  expect(sent(host, packet, { vrf: linkOn(host).vrf })).toEqual(expected);
});

it.each([
  [0, "out e0 10.0.0.1"],
  [1, "blackhole"],
  [0x101, "blackhole"],
])("A rule for 0x1/0xff treats mark %i as: %s", (mark, expected) => {
  expect(sent(compiled(FOUR, "rule 5 mark=1 blackhole"), "10.0.0.5", { mark })).toEqual(expected);
});

it.each([
  ["", "fd00::5", "found"],
  ["rule 5 from=fd00::/64 blackhole", "fd00::5", "found"],
  ["rule 5 from=fd00::/64 blackhole; rule 6 unmodelled", "fd00::5", "unknown"],
  ["rule 5 from=fd00::/64 blackhole", "fd00:9::5", "refused"],
])("With `%s`, the host's own lookup of %s is: %s", (text, to, expected) => {
  expect(lookupOwnRoute(compiled(SIX, text), ip(to)).kind).toEqual(expected);
});

function lookUp(host: CompiledHost, to: string, more: Partial<LookupKey> = {}): Lookup {
  return lookupRoute(host, {
    source: host.family.unspecified,
    destination: ip(to),
    incoming: null,
    outgoing: null,
    ...more,
  });
}

function linkTo(...asked: Parameters<typeof lookUp>): string | null {
  const found = lookUp(...asked);
  return found.kind === "found" ? found.route.link : found.kind;
}

it.each([
  [["default via 10.0.0.8", "default via 10.0.0.9"], 2],
  [["default via 10.0.0.8"], 0],
  [["8.0.0.0/8 via 10.0.0.8", "8.0.0.0/8 via 10.0.0.9"], 0],
  [["default via 10.0.0.8", "default via 10.0.0.9 metric 5"], 1],
  [["default via 10.0.0.8", "default via 10.0.0.9 scope site"], 1],
  [["default via 10.0.0.8", "default dev e0 scope global"], 1],
  [["default dev e0 scope global", "default via 10.0.0.8", "default via 10.0.0.9"], 0],
])("Of the routes %j, %i compete as default routes", (routes, count) => {
  expect(lookUp(compiled(FOUR, ...routes.map((route) => `route ${route}`)), "8.8.8.8")).toHaveProperty(
    "rivals.length",
    count,
  );
});

describe("A route with two next hops", () => {
  const nextHops = ["e0", "e1"].map((name) => ({ link: linkName(name), gateway: null, isOnlink: false }));
  const route = { ...operation.route({ destination: net("8.0.0.0/8") }), nextHops };
  const hostWith = (text: string) => {
    const { host } = compiled(FOUR, "e2; route default dev e2", text);
    return compileHost({ ...host, routes: [...host.routes, route] });
  };

  it.each([
    ["", "e0"],
    ["e0 down", "e1"],
    ["e0 down; e1 down", "e2"],
  ])("with `%s` leads to %s first", (text, expected) => {
    expect(linkTo(hostWith(text), "8.8.8.8", { pick: preferLink(null) })).toEqual(expected);
  });

  it("uses the link that is preferred or required", () => {
    const host = hostWith("");
    expect(linkTo(host, "8.8.8.8", { pick: preferLink(linkOn(host, "e1")) })).toBe("e1");
    expect(linkTo(host, "8.8.8.8", { pick: preferLink(null), outgoing: linkOn(host, "e1") })).toBe("e1");
  });

  it("is unknown by itself, whatever a lease may add", () => {
    expect(lookUp(hostWith("lease e2 wired 0.0.0.0/0"), "8.8.8.8")).toEqual({
      kind: "unknown",
      why: expect.stringContaining("several next hops"),
    });
  });
});

it.each([
  ["", "e0"],
  ["route default via fd01::9 dev e1", "e1"],
  ["route default via fd01::9 dev e1; sysctl conf.all.forwarding=1", "e0"],
])("With `%s`, an IPv6 route through a failed router leads to %s", (text, expected) => {
  const host = compiled(
    SIX,
    "route fd09::/64 via fd00::9 dev e0; neigh fd00::9 dev e0; neigh fd01::9 lladdr 9 dev e1",
    text,
  );
  expect(linkTo(host, "fd09::9")).toEqual(expected);
});

describe("The route to an overlay peer's pods", () => {
  const nodes = [{ host: hostId("b"), subnet: net("10.42.2.0/24"), mac: null, address: ip("10.0.0.2") }];
  const hostWith = (text: string, backend: "vxlan" | "host-gw" = "host-gw") =>
    compileHost({
      ...compiled(FOUR, text).host,
      overlay: { table: { backend, nodes }, link: linkName("e0"), apart: [], source: null },
    });

  it.each([
    ["route 10.42.0.0/16 dev e1", "e0"],
    ["route 10.42.2.0/24 dev e1 metric 1", "e0"],
    ["route 10.42.2.0/24 dev e1", "e1"],
    ["route 10.42.2.0/25 dev e1 metric 1", "e1"],
    ["rule 5 table=7; route default dev e1 table 7", "e1"],
  ])("competes with `%s`, and %s wins", (text, expected) => {
    expect(linkTo(hostWith(text), "10.42.2.5")).toEqual(expected);
  });

  it("exists only on its link, and for its network", () => {
    const host = hostWith("");
    expect([linkTo(host, "10.42.2.5", { outgoing: linkOn(host, "e1") }), linkTo(host, "10.42.3.5")]).toEqual([
      "none",
      "none",
    ]);
    expect(findPeerRoute(compiled(FOUR).host, ip("10.42.2.5"))).toBeNull();
  });

  it("follows what the host has heard only under host-gw", () => {
    expect(lookUp(hostWith(""), "10.42.2.5", { hear: () => ip("10.0.0.7") })).toHaveProperty(
      "route.gateway",
      ip("10.0.0.7"),
    );
    expect(linkTo(hostWith(""), "10.42.2.5", { hear: () => null })).toBe("none");
    expect(linkTo(hostWith("", "vxlan"), "10.42.2.5", { hear: () => null })).toBe("e0");
  });
});

it.each([
  ["anycast", "e0"],
  ["multicast", "e0"],
  ["unicast", null],
] as const)("An IPv4 route of type %s on %s carries nothing", (type, link) => {
  const { host } = compiled(FOUR, "sysctl ip_forward=1");
  const state = compileHost({
    ...host,
    routes: [operation.route({ destination: net("8.0.0.0/8"), type, link: link && linkName(link) })],
  });
  expect(sent(state, "8.8.8.8")).toBe("unknown");
  expect(
    routeInput(state, {
      incoming: linkOn(state),
      source: ip("10.0.0.5"),
      destination: ip("8.8.8.8"),
      isArp: false,
    }),
  ).toHaveProperty("rule", "martian destination");
});

it("IPv4 does not repeat its own lookup with a source", () => {
  expect(lookupOwnRoute(compiled(FOUR, "rule 5 not from=0.0.0.0/32 blackhole"), ip("8.8.8.8")).kind).toBe(
    "none",
  );
});

it("A dead IPv6 route with the lowest metric lets the others compete regardless of theirs", () => {
  const { host } = compiled(
    SIX,
    "route default dev e0 metric 1; route default dev e0 metric 2; route default dev e1 metric 3",
  );
  const state = compileHost({
    ...host,
    routes: host.routes.map((route) => ({ ...route, isDead: route.metric === 1 })),
  });
  expect(linkTo(state, "fd09::9", { preferred: linkOn(state, "e1") })).toBe("e1");
});

it.each([
  ["route fd09::/64 from fd05::/64 dev e0; route fd09::/64 dev e1", "none"],
  ["route default from fd05::/64 dev e0; route default dev e1", "e1"],
  ["route fd09::/64 from fd05::/64 dev e0; route fd09::/64 dev e1; route fd09::/96 dev e2", "e1"],
  [
    "route fd09::/64 dev e0; route fd09::/64 from fd00::/16 dev e0; route fd09::/64 from fd00::/64 dev e1",
    "e1",
  ],
  ["route fd09::/64 from fd00::/64 dev e2; route fd09::/64 dev e1; route default dev e0", "e1"],
  ["route fd09::/64 dev e2 unreachable; route default dev e0", "refused"],
  ["route fd09::/64 dev e2; sysctl conf.e2.ignore_routes_with_linkdown=0", "e2"],
])("With `%s`, where `e2` has no carrier, a packet from fd00::1 takes: %s", (text, expected) => {
  expect(
    linkTo(
      compiled(SIX, "e2 no-carrier; sysctl conf.default.ignore_routes_with_linkdown=1", text),
      "fd09::9",
      { source: ip("fd00::1") },
    ),
  ).toEqual(expected);
});

it.each([
  ["e0 2001:db8::1/64 fec0::1/64,deprecated", "fec0::9", "fec0::1"],
  ["e0 2001:db8::1/64 fe80::1/64,deprecated", "fe80::9", "fe80::1"],
  ["e0 2001:db8::1/64; e1 fe80::1/64", "fe80::9", "2001:db8::1"],
  ["e0 fe80::1/64 fec0::1/64,deprecated", "2001:db8::9", "fec0::1"],
  ["e0 fd00::1/64 fd00::8/64", "fd00::9", "fd00::1"],
])("With `%s`, the source for %s on `e0` is %s", (text, to, expected) => {
  const host = compiled("e0 mac=none", text);
  expect(selectIpv6Source(host, linkOn(host), ip(to))).toEqual(ip(expected));
});

it.each([
  ["e0 10.0.0.1/24,link 10.0.0.2/24", "0.0.0.0"],
  ["e0 10.0.0.1/24 0.0.0.1/8", "10.0.0.1"],
])("With `%s`, the global source without a gateway is %s", (text, expected) => {
  const host = compiled(text);
  expect(selectAddress(host, linkOn(host), UNSPECIFIED, "global")).toEqual(ip(expected));
});

it.each([
  ["10.0.0.5", null, true],
  ["10.0.0.5", "0.0.0.0", true],
  ["10.0.0.5", "10.0.0.200", true],
  ["10.0.0.5", "10.5.0.5", false],
  ["10.0.1.5", null, false],
])("%s and %s are in one network of a link: %s", (one, other, expected) => {
  expect(
    isOnlink(linkOn(compiled(FOUR, "e0 10.5.0.1/24")), ip(one), other === null ? null : ip(other)),
  ).toEqual(expected);
});

it("A host's own route wins over a lease's shorter one", () => {
  const host = compiled(FOUR, "route blackhole 8.0.0.0/8; lease wan uplink 0.0.0.0/0");
  expect([linkTo(host, "8.8.8.8"), linkTo(host, "10.1.0.5")]).toEqual(["refused", "e1"]);
});
