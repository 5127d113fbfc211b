import { describe, expect, it } from "vitest";
import {
  fixedIpv6,
  IPV6_NOT_READ,
  mapHosts,
  type Snapshot,
  tryOperation,
  viewOf,
  withView,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { operationsToReach } from "#simulate/boot/index.js";
import { buildSnapshot } from "../../../test/fleet-builder.js";
import { withIpv6 } from "../../../test/ipv6-builder.js";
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
