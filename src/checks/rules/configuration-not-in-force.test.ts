import { describe, expect, it } from "vitest";
import { emptyConfiguration, hostId, type Ipv6State, linkName, mapHosts } from "#model/index.js";
import { parseIPv6 } from "#model/ip/index.js";
import {
  at,
  buildIpv6,
  buildSnapshot,
  type HostSketch,
  type LinkSketch,
} from "../../../test/fleet-builder.js";
import { ipv6Steps } from "../../../test/ipv6-builder.js";
import { lines, runRule } from "../../../test/rule-case.js";
import { buildCheckInput } from "../check-input.js";
import { configurationNotInForce } from "./configuration-not-in-force.js";

const host = (address: string, routes: readonly string[]): HostSketch => ({
  links: { eth0: { on: "lan", addresses: [address] } },
  routes,
});

function check(live: HostSketch, files: HostSketch): readonly string[] {
  const booted = buildSnapshot({ a: files });
  return lines(runRule(configurationNotInForce, { snapshot: { a: live }, booted }));
}

const GATEWAY = "default via 10.0.0.1";

describe("configuration-not-in-force", () => {
  it("finds an address that is only in the file", () => {
    expect(check(host("10.0.0.5/24", [GATEWAY]), host("10.0.0.5/22", [GATEWAY]))).toEqual([
      "warning a: The config files of `a` set `10.0.0.5/22` on `eth0`, but it is not active.",
    ]);
  });

  it("finds a route that is only in the file, and skips one that was replaced", () => {
    const files = host("10.0.0.5/24", [GATEWAY, "10.9.0.0/16 via 10.0.0.2"]);
    expect(check(host("10.0.0.5/24", ["default via 10.0.0.7"]), files)).toEqual([
      "warning a: The config files of `a` set the route `10.9.0.0/16 via 10.0.0.2 dev eth0`, but it is not active.",
    ]);
  });

  it("reports nothing if the host has extra state, or no files are known", () => {
    const live = host("10.0.0.5/24", [GATEWAY, "10.9.0.0/16 via 10.0.0.2"]);
    expect(check(live, host("10.0.0.5/24", [GATEWAY]))).toEqual([]);
    expect(runRule(configurationNotInForce, { snapshot: { a: live } })).toEqual([]);
  });
});

describe("configuration-not-in-force with IPv6", () => {
  const place = { link: linkName("eth0"), source: at("a", 1) };
  const ADDRESS = "addr add FD00:0::5/64 dev eth0";
  const ROUTE = "route add default via fd00::1 dev eth0";

  function evidenceOf(ipv6: string, live: Ipv6State | undefined, eth0: LinkSketch = {}): readonly string[] {
    const booted = buildSnapshot({ a: { links: { eth0: {} } } });
    const snapshot = mapHosts(buildSnapshot({ a: { links: { eth0 } } }), (own) => ({
      ...own,
      ...(live && { measuredIpv6: live }),
    }));
    const configurations = new Map([[hostId("a"), { ...emptyConfiguration(), steps: ipv6Steps(ipv6) }]]);
    const input = buildCheckInput({ snapshot, booted, configurations, fleet: null, issues: [] });
    // No command has changed the IPv6 of a change's target.
    expect(configurationNotInForce.check({ ...input, today: snapshot })).toEqual([]);
    return configurationNotInForce.check(input).flatMap(({ evidence }) => evidence);
  }

  it.each([
    ["fd00::5/64", []],
    ["fe80::5/64", ["the host has no IPv6 address on that interface"]],
    ["fd00::5/48", ["the host has `fd00::5/48`"]],
    ["fd00::5/64 duplicate", ["it is `dadfailed`: another host had it first"]],
  ])("compares a stated address with %s", (held, evidence) => {
    expect(evidenceOf(ADDRESS, buildIpv6({ eth0: [held] }))).toEqual(evidence);
  });

  it("finds a gateway that is missing or another one", () => {
    const via = (...gateways: readonly string[]): Ipv6State => ({
      addresses: [],
      routes: gateways.map((text) => ({
        ...place,
        table: "main",
        destination: "default",
        gateway: parseIPv6(text),
        protocol: "ra",
      })),
    });
    expect([via(), via("fe80::9"), via("fe80::9", "fd00::1")].map((live) => evidenceOf(ROUTE, live))).toEqual(
      [["the host has no route to that network"], ["the host has `default via fe80::9 dev eth0`"], []],
    );
  });

  it("expects no link-local route", () => {
    expect(evidenceOf("route add fe80::1 dev eth0", buildIpv6({}))).toEqual([]);
  });

  it("reports nothing of what was not read, or of a link without a carrier", () => {
    expect(evidenceOf(ADDRESS, undefined)).toEqual([]);
    expect(evidenceOf(ROUTE, { addresses: [], routes: null })).toEqual([]);
    expect(evidenceOf(ADDRESS, buildIpv6({}), { hasCarrier: false })).toEqual([]);
  });
});
