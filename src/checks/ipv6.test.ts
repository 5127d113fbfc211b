import { describe, expect, it } from "vitest";
import {
  emptyConfiguration,
  hostId,
  linkName,
  mapHosts,
  parseResolvConf,
  type Snapshot,
} from "#model/index.js";
import { mac } from "#model/ip/index.js";
import { buildSnapshot, ip } from "../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../test/builders/ipv6-builder.js";
import { buildCase } from "../../test/builders/rule-case.js";
import { runChecks } from "./index.js";

const WIRED = buildSnapshot({
  a: { links: { e0: { on: "lan" } } },
  b: { links: { e0: { on: "lan" } } },
  c: { links: { e0: { on: "dmz" } } },
  r: { links: { e0: { on: "lan" }, e1: { on: "dmz" } } },
});

const FORWARDS = "sysctl conf.all.forwarding 1";
const DEFAULT = "route default via fe80::1 dev e0";

/** Two IPv6-only subnets, whose router is `fe80::1` in both. */
function site({
  a = [],
  b = [],
  c = [],
  r = [],
}: Readonly<Record<string, readonly string[]>> = {}): Snapshot {
  return withIpv6(WIRED, {
    a: ["addr fd00:1::a/64 dev e0", DEFAULT, ...a],
    b: ["addr fd00:1::b/64 dev e0", DEFAULT, ...b],
    c: ["addr fd00:2::c/64 dev e0", DEFAULT, ...c],
    r: [
      "addr fd00:1::1/64 dev e0",
      "addr fd00:2::1/64 dev e1",
      "addr fe80::1/64 dev e0",
      "addr fe80::1/64 dev e1",
      FORWARDS,
      ...r,
    ],
  });
}

function check(snapshot: Snapshot): readonly string[] {
  return runChecks(buildCase({ snapshot })).map(
    ({ rule, host, message, wayOut }) => `${rule} ${host}: ${message} ${wayOut}`,
  );
}

describe("The checks on IPv6", () => {
  it.each([
    ["a healthy site", {}],
    [
      "a link-local address on two segments",
      { a: ["addr fe80::7/64 dev e0"], c: ["addr fe80::7/64 dev e0"] },
    ],
    [
      "an unlisted router",
      {
        a: ["route default via fe80::99 dev e0 metric 100 proto ra"],
        r: ["route default via fe80::99 dev e0"],
      },
    ],
    ["the /60 of an OpenWrt router", { r: ["addr fd00:1::2/60 dev e0 noprefixroute"] }],
    ["an address from DHCPv6", { a: ["addr fd00:1::77/128 dev e0 dynamic"] }],
  ])("find nothing in %s", (_, lines) => {
    expect(check(site(lines))).toEqual([]);
  });

  it.each([
    [
      /^duplicate-address a: `fd00:1::b` is assigned .* neighbour caches/,
      { a: ["addr fd00:1::b/64 dev e0 failed"] },
    ],
    [/^duplicate-address a: .* detection failed/, { a: ["addr fd00:1::99/64 dev e0 failed"] }],
    [/^duplicate-address b: `fe80::7`/, { a: ["addr fe80::7/64 dev e0"], b: ["addr fe80::7/64 dev e0"] }],
    [/^next-hop-unowned a: .*fd00:1::99/, { a: ["route fd00:9::/48 via fd00:1::99"] }],
    [/^next-hop-does-not-forward .*net.ipv6.conf.all.forwarding=1/, { r: ["sysctl conf.all.forwarding 0"] }],
    [/^prefix-length-differs a/, { a: ["addr fd00:1::aa/56 dev e0"] }],
    [
      /^prefix-length-differs b/,
      { b: ["addr fd00:1::bb/56 dev e0 noprefixroute", "route fd00:1::/56 dev e0"] },
    ],
    [/^overlapping-connected-prefixes r/, { r: ["addr fd00:1::2/56 dev e1", "addr fd00:1::3/56 dev e1"] }],
    [/^loop .*unused address `fd00:9:/, { r: ["route fd00:9::/48 via fd00:1::a"], a: [FORWARDS] }],
    [/^black-hole a: Packets from `a` to `fd00:2::c`/, { a: ["route fd00:2::c/128 dev e0"] }],
    [/^route-refuses-host a/, { a: ["route fd00:2::/64 blackhole"] }],
  ])("report %s once", (expected, lines) => {
    expect(check(site(lines)).filter((line) => expected.test(line))).toHaveLength(1);
  });

  it("give the command that flushes a wrong neighbour entry", () => {
    const entry = {
      link: linkName("e0"),
      ip: ip("fe80::1"),
      mac: mac([2, 9, 9, 9, 9, 9]),
      state: "stale",
      isProxy: false,
    } as const;
    const snapshot = mapHosts(site(), (host) =>
      host.id === "a" && host.ipv6 ? { ...host, ipv6: { ...host.ipv6, neighbours: [entry] } } : host,
    );
    expect(check(snapshot).join()).toMatch(/wrong neighbour entry .*`ip -6 neigh flush dev e0 to fe80::1`/);
  });

  it("blame no host for a router whose IPv6 was not read", () => {
    const snapshot = mapHosts(site({ a: ["route fd00:2::/64 via fd00:1::1"] }), (host) =>
      host.id === "r" ? (WIRED.hosts.get(host.id) ?? host) : host,
    );
    expect(check(snapshot)).toEqual([]);
  });

  it("do not call a DNS server dead for lack of a route that may be advertised", () => {
    const dns = [parseResolvConf("nameserver fd00:53::53")];
    const configurations = new Map([[hostId("r"), { ...emptyConfiguration(), dns }]]);
    expect(runChecks(buildCase({ snapshot: site(), configurations }))).toEqual([]);
  });

  it("do not run if hosts have only link-local addresses", () => {
    expect(buildCase({ snapshot: withIpv6(WIRED, {}) }).ipv6).toBeUndefined();
  });
});
