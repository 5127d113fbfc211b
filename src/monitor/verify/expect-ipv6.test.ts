import { expect, it } from "vitest";
import { EMPTY_IPV6, hostId, IPV6_NOT_READ, mapHosts } from "#model/index.js";
import { buildIpv6, buildSnapshot, type LinkSketch } from "../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../test/builders/ipv6-builder.js";
import { expectIpv6, type Ipv6Scope, withDuplicatesLost } from "./expect-ipv6.js";

const link = (number: number, ...ipv6: readonly string[]): LinkSketch => ({
  on: "lan",
  addresses: [`10.0.0.${number}/24`],
  ipv6,
});

/** What `a` expects, by destination, where only the addresses were read. */
function expectedOf(links: Readonly<Record<string, LinkSketch>>, more: Partial<Ipv6Scope> = {}): object {
  const snapshot = buildSnapshot(
    Object.fromEntries(Object.entries(links).map(([host, eth0]) => [host, { links: { eth0 } }])),
  );
  const pairs = expectIpv6({
    snapshot: mapHosts(snapshot, (host) => ({
      ...host,
      ipv6: { ...EMPTY_IPV6, ...host.ipv6, unmodelled: [IPV6_NOT_READ] },
    })),
    ...{ clusters: [], hasPorts: false, nodeAddressOf: () => null },
    senders: [hostId("a")],
    targets: [...snapshot.hosts.keys()],
    reaches: () => true,
    ...more,
  });
  return Object.fromEntries(pairs.map(({ to, expected }) => [to, expected]));
}

const A = link(1, "fd00::1/64");

it("expects replies within a subnet, and only measures beyond it", () => {
  expect(
    expectedOf({ a: A, b: link(2, "fd00::2/64", "fd01::2/64"), c: link(3, "fd00::3/128 dynamic") }),
  ).toEqual({
    "fd00::1": "delivered",
    "fd00::2": "delivered",
    "fd00::3": "delivered",
    "fd01::2": "any",
  });
});

it("expects nothing where IPv4 gets no reply, unless an interface has no IPv4", () => {
  const links = { a: A, b: link(2, "fd00::2/64"), c: { on: "lan", ipv6: ["fd00::3/64"] } };
  expect(expectedOf(links, { reaches: () => false })).toEqual({
    "fd00::1": "delivered",
    "fd00::2": "any",
    "fd00::3": "delivered",
  });
});

it("leaves out passing addresses, dead links, and senders without IPv6", () => {
  const b = link(2, "fe80::2/64", "fd00::a/64 temporary", "fd00::b/64 deprecated", "fd00::c/64 tentative");
  const c = { ...link(3, "fd00::3/64"), hasCarrier: false };
  expect(expectedOf({ a: A, b, c })).toEqual({ "fd00::1": "delivered" });
  expect(expectedOf({ a: link(1, "fe80::1/64"), b: link(2, "fd00::2/64") })).toEqual({});
});

it("misses a static address that is gone, and a dynamic one only if none has replaced it", () => {
  const links = { a: A, b: link(2, "fd00::2/64", "fd00::b/64 dynamic"), c: link(3, "fd00::c/64 dynamic") };
  const now = new Map([
    [hostId("b"), buildIpv6({ eth0: ["fd09::b/64 dynamic"] })],
    [hostId("c"), []],
  ]);
  expect(Object.keys(expectedOf(links, { now }))).toEqual(["fd00::1", "fd09::b", "fd00::2", "fd00::c"]);
});

it("takes routed pairs from the simulator, unless a router has given a host an address since", () => {
  const wired = buildSnapshot({
    a: { links: { eth0: A } },
    r: { links: { eth0: link(9, "fd00::9/64"), eth1: { on: "far", ipv6: ["fd01::9/64"] } } },
    b: { links: { eth0: { on: "far", ipv6: ["fd01::2/64"] } } },
    c: { links: { eth0: { on: "far", ipv6: ["fd01::3/64"] } } },
  });
  const snapshot = withIpv6(wired, {
    a: ["route default via fd00::9"],
    r: ["sysctl conf.all.forwarding 1"],
    b: ["route default via fd01::9"],
  });
  const hosts = { a: {}, b: {}, c: {} };
  expect(expectedOf(hosts, { snapshot })).toMatchObject({ "fd01::2": "delivered", "fd01::3": "lost" });
  const now = new Map([[hostId("c"), buildIpv6({ eth0: ["fd01::c/64 dynamic"] })]]);
  expect(expectedOf(hosts, { snapshot, now })).toMatchObject({
    "fd01::2": "delivered",
    "fd01::3": "any",
    "fd01::c": "any",
  });
});

it("does not count the reply to a host's own address if another host had that first", () => {
  const addresses = buildIpv6({ eth0: ["fd00::1/64 failed", "fd00::2/64"] });
  const pairs = addresses.map(
    ({ ip }) =>
      ({ from: hostId("a"), to: ip, probe: { kind: "echo" }, observed: "delivered", why: "" }) as const,
  );
  const seen = withDuplicatesLost(pairs, new Map([[hostId("a"), addresses]]));
  expect(seen.map(({ observed }) => observed)).toEqual(["lost", "delivered"]);
});
