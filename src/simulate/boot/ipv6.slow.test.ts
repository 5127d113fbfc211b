import { describe, expect, it } from "vitest";
import { hostId, leasesOf } from "#model/index.js";
import { openNetwork } from "#workspace/index.js";
import { type AdvertisedSite, advertisedSite } from "../../../test/builders/advertised-site.js";
import { type Files, planFiles, withFiles } from "../../../test/builders/plan-files.js";

const STATIC = {
  a: "Address=fd77::2/64|Gateway=fd77::1",
  b: "iface e0 inet6 static|address fd77::3/64|gateway fd77::1",
};

function open(files: Files) {
  const opened = withFiles(files, (folder) =>
    openNetwork({ kind: "fleet", file: `${folder}/pointsman.yaml`, tree: null, nix: "never" }),
  );
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

function hostsOf(site: AdvertisedSite) {
  return [...open(advertisedSite(site)).snapshot.hosts.values()];
}

function between(before: AdvertisedSite, after: AdvertisedSite) {
  const { outcome, file, unmodelledLines } = planFiles({
    ...advertisedSite(before, "before/"),
    ...advertisedSite(after, "after/"),
  });
  return {
    kind: outcome.kind,
    provesIpv6: file?.phases[0]?.expectedIpv6 !== undefined,
    commands: file?.phases.flatMap(({ steps }) =>
      steps.flatMap(({ operations }) => operations.map(({ command }) => command)),
    ),
    lines: unmodelledLines.map(({ key }) => key),
  };
}

describe("IPv6 at boot", () => {
  it("is left out of a fleet with only stock settings, clients and sysctls", () => {
    expect(
      hostsOf({ a: "DHCP=ipv6", sysctls: "net.ipv6.conf.all.disable_ipv6=1" }).filter(({ ipv6 }) => ipv6),
    ).toEqual([]);
  });

  it("raises no doubt about forwarding in a fleet without it", () => {
    const doubts = (a: string) => {
      const files = advertisedSite({ a: `IPForward=yes|IPv4Forwarding=yes|${a}` });
      const fleet = files["pointsman.yaml"]?.replace("systemd: 257", "") ?? "";
      return open({ ...files, "pointsman.yaml": fleet }).issues.filter(
        ({ concerns }) => concerns === "forwarding",
      ).length;
    };
    expect([doubts(""), doubts(STATIC.a)]).toEqual([0, 1]);
  });

  it.each([
    [{}, []],
    [{ b: "" }, ["b"]],
    [{ a: "Address=fd77::2/64" }, ["a"]],
    [{ a: `${STATIC.a}|IPv6AcceptRA=yes` }, ["a"]],
    [{ a: "IPv6AcceptRA=no" }, []],
    [{ b: "", sysctls: "net.ipv6.conf.all.forwarding=1" }, []],
    [{ b: "", sysctls: "net.ipv6.conf.e0.disable_ipv6=1" }, []],
    [{ b: "iface e0 inet6 auto", sysctls: "net.ipv6.conf.all.forwarding=1" }, ["b"]],
  ])("has leases with %j on the router's two sides and on %j", (site, expected) => {
    const leased = hostsOf({ ...STATIC, ...site }).flatMap(({ id, ipv6 }) =>
      ipv6 ? leasesOf(ipv6).map(() => id) : [],
    );
    expect(leased).toEqual(["gw", "gw", ...expected]);
  });

  it("comes from the fleet file for a device", () => {
    const network = open({
      "pointsman.yaml": `version: 1
name: site
hosts:
  r:
    sysctls: { net.ipv6.conf.all.proxy_ndp: 1 }
    device: { links: { lan: ["fd00::1/64"], wan: [] }, routes: { default: "fe80::1%wan", "fd01::/48": "fd00::2" } }
zones: { lan: { prefix: "fd00::/64", roles: [other] } }
invariants: [{ flow: { from: r, to: "fd00::1" }, expect: delivered, why: own }]
`,
    });
    const ipv6 = network.snapshot.hosts.get(hostId("r"))?.ipv6;
    expect(ipv6?.routes.flatMap(({ gateway, link }) => (gateway ? `${gateway} ${link}` : [])).sort()).toEqual(
      ["fd00::2 lan", "fe80::1 wan"],
    );
    expect(ipv6?.sysctls.get("conf.all.proxy_ndp")).toBe(1);
  });
});

describe("A plan behind a router that advertises", () => {
  const PROVED = { kind: "proved", provesIpv6: true, lines: [] };

  it.each([STATIC, { a: STATIC.a }])("proves a change of static IPv6 in %j", (site) => {
    expect(
      between(site, { ...site, a: `${site.a}|[Route]|Destination=fd09::/64|Type=unreachable` }),
    ).toMatchObject(PROVED);
  });

  it("adds the first address without setting what the tools have set all along", () => {
    const { commands, ...rest } = between({ a: "IPv6AcceptRA=no" }, { a: `IPv6AcceptRA=no|${STATIC.a}` });
    expect(rest).toEqual(PROVED);
    expect(commands?.filter((line) => !/fd77::2|default via fd77::1/.test(line))).toEqual([]);
  });

  it("proves a new static prefix, also next to a host that listens", () => {
    const site = (net: string) => ({
      gw: `list ip6addr ${net}::1/64`,
      a: `Address=${net}::2/64|Gateway=${net}::1`,
    });
    expect(between(site("fd01"), site("fd02"))).toMatchObject(PROVED);
  });

  it("is unknown if a host stops listening and has no other default route", () => {
    const sysctls = "net.ipv6.conf.all.forwarding=1";
    expect(between({ a: STATIC.a }, { a: STATIC.a, sysctls })).toMatchObject({ kind: "unknown", lines: [] });
    expect(between(STATIC, { ...STATIC, sysctls })).toMatchObject(PROVED);
  });

  it("gives static addresses to hosts that have listened to it", () => {
    expect(between({}, STATIC)).toMatchObject({ kind: "proved", lines: [] });
  });

  it.each([
    [STATIC, { ap: "option ra server" }, "dhcp.lan.ra"],
    [STATIC, { a: `${STATIC.a}|IPv6SendRA=yes` }, "Network.IPv6SendRA"],
    [STATIC, { b: `${STATIC.b}|privext 2` }, "iface e0 privext"],
    [{}, { sysctls: "net.ipv6.conf.all.forwarding=1" }, "net.ipv6.conf.all.forwarding"],
    [{}, { gw: "option ip6hint 10" }, "network.lan.ip6hint"],
  ])("reports a line that it does not carry out: %j and %j", (site, change, key) => {
    const kind = "sysctls" in change ? "guarded" : "unknown";
    expect(between(site, { ...site, ...change })).toMatchObject({ kind, lines: [key] });
  });
});
