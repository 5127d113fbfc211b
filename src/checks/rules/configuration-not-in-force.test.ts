import { describe, expect, it } from "vitest";
import { EMPTY_IPV6, IPV6_NOT_READ, mapHosts, type Snapshot } from "#model/index.js";
import { buildSnapshot, type HostSketch } from "../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../test/builders/ipv6-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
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
  const ADDRESS = "addr fd00::5/64 dev eth0";
  const GATEWAY = "route default via fe80::1 dev eth0";
  const BARE = buildSnapshot({ a: { links: { eth0: {} } } });
  const having = (...a: readonly string[]): Snapshot => withIpv6(BARE, { a });

  function evidenceOf(stated: string, snapshot: Snapshot): readonly string[] {
    const input = buildCheckInput({
      snapshot,
      booted: having(stated),
      configurations: new Map(),
      fleet: null,
      issues: [],
    });
    return configurationNotInForce.check(input).flatMap(({ evidence }) => evidence);
  }

  it.each([
    [[ADDRESS], []],
    [[], ["the host has no IPv6 address on that interface"]],
    [["addr fd00::5/48 dev eth0"], ["the host has `fd00::5/48`"]],
    [[`${ADDRESS} failed`], ["it is `dadfailed`: another host had it first"]],
  ])("compares a stated address with %j", (held, evidence) => {
    expect(evidenceOf(ADDRESS, having(...held))).toEqual(evidence);
  });

  it("finds a gateway that is missing or another one", () => {
    const other = "route default via fe80::9 dev eth0 proto ra";
    expect(
      [having(), having(other), having(other, GATEWAY)].map((live) => evidenceOf(GATEWAY, live)),
    ).toEqual([
      ["the host has no route to that network"],
      ["the host has `::/0 via fe80::9 dev eth0 metric 1024`"],
      [],
    ]);
  });

  it("misses an address in an older snapshot that has none of IPv6", () => {
    expect(evidenceOf(ADDRESS, BARE)).toEqual(["the host has no IPv6 address on that interface"]);
  });

  it("reports nothing of what was not read, or of a link without a carrier", () => {
    const ipv6 = { ...EMPTY_IPV6, unmodelled: [IPV6_NOT_READ] };
    expect(evidenceOf(GATEWAY, BARE)).toEqual([]);
    expect(
      evidenceOf(
        GATEWAY,
        mapHosts(BARE, (own) => ({ ...own, ipv6 })),
      ),
    ).toEqual([]);
    expect(
      evidenceOf(ADDRESS, buildSnapshot({ a: { links: { eth0: { hasCarrier: false, ipv6: [] } } } })),
    ).toEqual([]);
  });
});
