import { describe, expect, it } from "vitest";
import {
  fixedIpv6,
  IPV6_NOT_READ,
  mapHosts,
  type Operation,
  type Snapshot,
  tryOperation,
  viewOf,
  withView,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { operationsToReach } from "#simulate/boot/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { ipv6Operation, withIpv6 } from "../../../test/builders/ipv6-builder.js";
import {
  changeBy,
  hostIn,
  lanOf,
  partOf,
  plannedPhase,
  RESTART,
  readyFrom,
} from "../../../test/run/run-parts.js";
import { findIpv6Obstacles, withComparedIpv6 } from "./compared-ipv6.js";
import { findMisfits } from "./live-fit.js";

const OWN = ["addr fd00::2/64 dev e0", "route default via fd00::1 dev e0"];

function networkWith(...lines: readonly string[]): Snapshot {
  return withIpv6(buildSnapshot({ a: { links: { e0: { on: "lan" } } } }), { a: lines });
}

function linesOf(live: Snapshot, planned = networkWith(...OWN)): readonly string[] {
  return findMisfits(live, planned, new Set()).flatMap(({ lines }) => lines);
}

describe("Live IPv6 compared with a plan", () => {
  it("may have more from routers, virtual addresses and a daemon's sysctls", () => {
    const more = [
      "addr fd05::2/64 dev e0 dynamic",
      "route fd07::/64 via fe80::1 dev e0 proto ra",
      "addr fd00::99/128 dev e0",
      "sysctl conf.e0.accept_ra 0",
    ];
    expect(linesOf(networkWith(...OWN, ...more))).toEqual([]);
  });

  it("fits on a replica, which no router advertises to", () => {
    const planned = networkWith(
      "addr fd05::2/64 dev e0 dynamic",
      "route default via fe80::1 dev e0 proto ra",
    );
    const commands = operationsToReach([...planned.hosts.values()]);
    const ofIpv6 = commands.ok ? commands.value.filter(({ kind }) => kind === "ipv6") : [];
    const replica = mapHosts(networkWith(), (host) => ofIpv6.reduce(tryOperation, host));
    expect([...replica.hosts.values()].flatMap(fixedIpv6)).toMatchObject([{ ip: "fd05::2" }]);
    expect(linesOf(replica, planned)).toEqual([]);
  });

  it("does not fit with other static addresses or routes", () => {
    expect(linesOf(networkWith("addr fd00::2/64 dev e0", "addr fd09::2/64 dev e0"))).toEqual([
      expect.stringMatching(/^ip -6 route add .* via fd00::1 /),
      "ip -6 addr del fd09::2/64 dev e0",
    ]);
  });

  it("needs only the known addresses if the plan did not read it", () => {
    const unread = mapHosts(networkWith(...OWN), (host) =>
      withView(host, { ...viewOf(host, IPV6), unmodelled: [IPV6_NOT_READ] }),
    );
    expect(linesOf(networkWith("addr fd00::2/64 dev e0", "addr fd09::2/64 dev e0"), unread)).toEqual([]);
    expect(linesOf(networkWith(), unread)).toEqual(["ip -6 addr add fd00::2/64 dev e0 nodad"]);
  });
});

it.each<[string, string[], string[], RegExp]>([
  ["a router that does not forward", [], ["sysctl conf.all.forwarding 1"], /forwarding=1/],
  ["no host that does", ["sysctl conf.all.forwarding 1"], ["sysctl conf.all.forwarding 0"], /^$/],
  ["no link-local address of a daemon", ["addr fe80::99/64 dev e0"], [], /^$/],
  ["no single address that the plan has", ["addr fd00::9/128 dev e0"], ["addr fd00::9/128 dev e0"], /^$/],
])("The comparison of IPv6 reports %s", (_, live, planned, expected) => {
  expect(linesOf(networkWith(...OWN, ...live), networkWith(...OWN, ...planned)).join()).toMatch(expected);
});

it.each([
  [{}, ["a"]],
  [{ expectedIpv6: [] }, ["a", "b"]],
])("With the proof %j, the IPv6 of %j is compared", (phase, expected) => {
  const lan = lanOf({ a: "fd00::1/64", b: "fd00::2/64" });
  const mtu = "link set e0 mtu 1400";
  const ready = readyFrom(lan, { phases: [plannedPhase(phase)] }, [
    partOf(changeBy(hostIn(lan, "a"), mtu, "-6 addr add fd01::1/64 dev e0")),
    partOf(changeBy(hostIn(lan, "b"), mtu, RESTART)),
  ]);
  expect(
    [...withComparedIpv6(ready, lan).hosts.values()].flatMap(({ id, ipv6 }) => (ipv6 ? id : [])),
  ).toEqual(expected);
});

const adding = (words: string): Operation => ({
  kind: "ipv6",
  operation: ipv6Operation(`addr fd01::2/64 dev e0 ${words}`),
});

it.each<[string, Operation | string, boolean, string[]]>([
  ["loses an unplanned subnet with its link", "link set e0 down", false, ["remove `fd09::2/64` from `e0`"]],
  ["cannot deprecate an address with busybox", adding("deprecated"), true, ["busybox"]],
  [
    "cannot invert a rule with busybox",
    "rule add not from 10.0.0.0/8 priority 5 lookup 7",
    true,
    ["busybox"],
  ],
  ["can with iproute2", adding("deprecated"), false, []],
  ["can add one with busybox", adding(""), true, []],
])("A host %s", (_, step, isBusybox, expected) => {
  const planned = networkWith(...OWN);
  const live = {
    ...hostIn(networkWith(...OWN, "addr fd09::2/64 dev e0", "addr fd09::9/128 dev e0"), "a"),
    ...(isBusybox && { hasGuessedProtocols: true as const }),
  };
  const ready = readyFrom(planned, {}, [
    partOf(changeBy(hostIn(planned, "a"), "link set e0 mtu 1400", step)),
  ]);
  expect(findIpv6Obstacles(live, ready)).toEqual(expected.map((text) => expect.stringContaining(text)));
});

it("A host whose IPv6 was not read in full needs only the known addresses", () => {
  const live = mapHosts(networkWith("addr fd00::2/64 dev e0"), (host) =>
    withView(host, { ...viewOf(host, IPV6), unmodelled: [IPV6_NOT_READ] }),
  );
  expect(linesOf(live)).toEqual([]);
});
