import { describe, expect, it } from "vitest";
import { emptyConfiguration, hostId, linkName, mapHosts } from "#model/index.js";
import { type AdvertisedSite, advertisedSite } from "../../../test/builders/advertised-site.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { runIpv6, withIpv6 } from "../../../test/builders/ipv6-builder.js";
import { checkFiles } from "../../../test/builders/plan-files.js";
import { buildCase, lines, runRule } from "../../../test/builders/rule-case.js";
import type { CheckRule } from "../findings/rule.js";
import { forwardingIgnoresRouters } from "./forwarding-ignores-routers.js";
import { secondAdvertisingRouter } from "./second-advertising-router.js";

function inFiles({ name }: CheckRule, site: AdvertisedSite): readonly string[] {
  return checkFiles(advertisedSite(site)).findings.flatMap(({ rule, severity, host }) =>
    rule === name ? `${severity} ${host}` : [],
  );
}

function inSnapshot(rule: CheckRule, a: readonly string[]): readonly string[] {
  const host = { links: { e0: { on: "lan" } } };
  const snapshot = withIpv6(buildSnapshot({ a: host, b: host, r: host }), {
    a,
    b: [learnt("fe80::1")],
    r: ["addr fe80::1/64 dev e0"],
  });
  return lines(runRule(rule, { snapshot }));
}

function learnt(gateway: string, to = "default"): string {
  return `route ${to} via ${gateway} dev e0 proto ra`;
}

describe("second-advertising-router", () => {
  it.each([
    [{ ap: "option ra hybrid" }, ["warning ap"]],
    [{ ap: "option ra server|option ra_lifetime 0" }, ["note ap"]],
    [{ a: "IPv6SendRA=yes" }, ["warning a"]],
    [{ ap: "option ra disabled" }, []],
    [{ ap: "option ra relay" }, []],
    [{ ap: "option ra hybrid|option master 1" }, []],
  ])("finds in %j: %j", (site, expected) => {
    expect(inFiles(secondAdvertisingRouter, site)).toEqual(expected);
  });

  it.each([
    [["fe80::1"], 0],
    [["fe80::1", "fe80::9"], 1],
  ])("takes one of %j for a router that is known only from its files", (gateways, count) => {
    const wired = { links: { e0: { on: "lan" } } };
    const snapshot = mapHosts(buildSnapshot({ a: wired, r: wired }), (host) =>
      host.id === "a" ? runIpv6(host, ...gateways.map((ip) => learnt(ip))) : host,
    );
    const source = { file: "dhcp", line: 1, column: 1 };
    const ipv6Daemons = [{ link: linkName("e0"), role: "advertises", protocol: "ra", source }] as const;
    const configurations = new Map([[hostId("r"), { ...emptyConfiguration(), ipv6Daemons }]]);
    expect(secondAdvertisingRouter.check({ ...buildCase({ snapshot }), configurations })).toHaveLength(count);
  });

  it("finds routers by the default routes that hosts have learnt", () => {
    expect(inSnapshot(secondAdvertisingRouter, [learnt("fe80::9")])).toEqual([
      "warning r: `fe80::9` and `r` send IPv6 router advertisements on the same segment.",
    ]);
    expect(inSnapshot(secondAdvertisingRouter, [learnt("fe80::1"), learnt("fe80::9", "fd09::/64")])).toEqual(
      [],
    );
  });
});

describe("forwarding-ignores-routers", () => {
  const sysctls = "net.ipv6.conf.all.forwarding=1";

  it.each([
    [{ sysctls }, ["warning b"]],
    [{ sysctls, b: "iface e0 inet6 dhcp" }, ["warning b"]],
    [{ a: "DHCP=ipv6|IPv6Forwarding=yes" }, ["warning a"]],
    [{ a: "DHCP=ipv6|IPv6Forwarding=yes|IPv6AcceptRA=yes" }, []],
    [{ sysctls: `${sysctls}|net.ipv6.conf.e0.accept_ra=2` }, []],
    [{ sysctls, b: "iface e0 inet6 auto" }, []],
    [{ sysctls, b: "iface e0 inet6 static|address fd77::3/64|gateway fd77::1" }, []],
  ])("finds in %j: %j", (site, expected) => {
    expect(inFiles(forwardingIgnoresRouters, site)).toEqual(expected);
  });

  it("finds a host that lacks the default route that its neighbour has learnt", () => {
    const deaf = ["addr fd00::2/64 dev e0", "sysctl conf.all.forwarding 1"];
    expect(inSnapshot(forwardingIgnoresRouters, deaf)).toEqual([
      "warning a: `a` ignores router advertisements on `e0`, because IPv6 forwarding is on.",
    ]);
    expect(inSnapshot(forwardingIgnoresRouters, [...deaf, "sysctl conf.e0.accept_ra 0"])).toEqual([]);
  });
});
