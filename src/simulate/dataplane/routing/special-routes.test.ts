import { expect, it } from "vitest";
import { type Host, type Lease, linkName, viewOf } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { buildHost, ip, net } from "../../../../test/builders/fleet-builder.js";
import { runIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { compileHost } from "./compiled-host.js";
import { routeInput } from "./input-route.js";
import { answerSolicitation } from "./ipv6-neighbours.js";
import { lookupOwnRoute, routeOutput } from "./output-route.js";
import { takesGateway } from "./peer-route.js";
import { acceptsRedirect, isRedirecting } from "./redirect-rules.js";

const LINKS = { e0: { addresses: ["10.0.0.1/24"] }, e1: { addresses: ["10.1.0.1/24"] }, bare: {}, wan: {} };

/** A router. Each setting is `SYSCTL=VALUE` for all links, `lease LINK KIND NETWORK`, or a route. */
function router(text: string): Host {
  const settings = text.split("; ").filter(Boolean);
  const sysctls = settings
    .filter((each) => each.includes("="))
    .flatMap((each) => {
      const [name, value] = each.split("=");
      return ["all", ...Object.keys(LINKS)].map((link) => [`conf.${link}.${name}`, Number(value)]);
    });
  const unmodelled = settings
    .filter((each) => each.startsWith("lease"))
    .map((each) => {
      const [, link = "", kind, to = "0.0.0.0/0"] = each.split(" ");
      const lease = {
        link: linkName(link),
        kind: kind as Lease["kind"],
        routes: [{ table: 254, metric: 5, destination: net(to) }],
      };
      return {
        code: "a",
        severity: "unmodelled",
        message: "",
        source: null,
        hint: "",
        concerns: "lease",
        lease,
      } as const;
    });
  const routes = settings.filter((each) => !/=|^lease/.test(each));
  return buildHost("a", {
    links: LINKS,
    routes,
    unmodelled,
    sysctls: { ip_forward: 1, ...Object.fromEntries(sysctls) },
  });
}

function ipv6Router(text: string): Host {
  const usual = ["addr fd00::1/64 dev e0", "addr fd01::1/64 dev e1", "sysctl conf.all.forwarding 1"];
  return viewOf(
    runIpv6(buildHost("a", { links: LINKS }), ...usual, ...text.split("; ").filter(Boolean)),
    IPV6,
  );
}

function linkOn(host: Host, name: string) {
  const link = compileHost(host).linkByName.get(linkName(name));
  if (link === undefined) throw new RangeError(`no link ${name}`);
  return link;
}

/** `LINK SOURCE DESTINATION`; the link `-` is for the host's own packet, and the source `-` leaves the choice to it. */
it.each([
  ["", "e0 255.255.255.255 10.0.0.1", "martian source"],
  ["", "e0 10.0.0.5 0.0.0.0", "martian destination"],
  ["", "e0 10.0.0.5 224.0.0.1", "martian destination"],
  ["", "e0 10.0.0.5 255.255.255.255", "martian destination"],
  ["", "e0 10.0.0.5 127.0.0.1", "martian loopback"],
  ["route_localnet=1", "e0 10.0.0.5 127.0.0.1", "local"],
  ["", "- 127.0.0.1 10.0.0.5", "martian loopback"],
  ["route_localnet=1", "- 127.0.0.1 10.0.0.5", "e0"],
  ["", "e0 10.0.0.5 10.9.0.1", "no route"],
  ["prohibit 10.9.0.0/16", "e0 10.0.0.5 10.9.0.1", "prohibit"],
  ["send_redirects=0", "e0 10.0.0.5 10.0.0.6", "e0"],
  ["accept_local=1", "e0 10.0.0.255 10.1.0.5", "e1"],
  ["accept_local=1; rp_filter=2", "e0 10.0.0.255 10.1.0.5", "martian source"],
  ["accept_local=1; rp_filter=2", "e0 10.1.0.1 10.0.0.1", "local"],
  ["rp_filter=2", "bare 10.0.0.5 10.0.0.1", "rp_filter 2"],
  ["", "e0 10.9.0.5 10.0.0.6", "e0"],
  ["10.1.0.0/16 dev e0", "e0 10.1.0.5 10.0.0.6", "e0 direct"],
  ["10.1.0.0/16 via 10.0.0.9", "e0 10.1.0.5 10.0.0.6", "e0"],
  ["lease wan way-out", "e0 10.0.0.5 10.9.0.1", "wan"],
  ["lease wan way-out", "e0 10.0.0.1 10.9.0.1", "martian source"],
  ["lease wan way-out", "- - 10.9.0.1", "wan"],
  ["lease wan uplink", "- - 10.9.0.1", "unknown"],
  ["lease wan uplink", "e0 10.0.0.5 10.9.0.1", "unknown"],
  ["lease wan uplink; forwarding=0", "e0 10.0.0.5 10.9.0.1", "not local"],
  ["lease wan wired; forwarding=0", "e0 10.0.0.5 10.9.0.1", "unknown"],
  ["lease wan wired; rp_filter=1", "e0 10.9.0.1 10.0.0.1", "rp_filter 1"],
  ["lease wan wired; rp_filter=2", "e0 10.9.0.1 10.0.0.1", "local"],
  ["lease wan wired; rp_filter=2", "bare 10.9.0.1 10.0.0.1", "rp_filter 2"],
  ["lease wan wired; rp_filter=2", "wan 10.0.0.5 10.0.0.1", "local"],
  ["lease wan wired; rp_filter=2", "wan 10.0.0.5 10.1.0.5", "unknown"],
  ["lease wan wired; rp_filter=1; default dev e0 metric 5", "e0 10.9.0.1 10.0.0.1", "unknown"],
  ["lease wan wired; lease e0 wired 10.7.0.0/16; rp_filter=1", "e0 10.9.0.1 10.0.0.1", "unknown"],
  ["lease wan wired 10.9.0.0/16; rp_filter=1", "e0 10.9.0.1 10.0.0.1", "unknown"],
  ["lease wan wired 10.9.0.0/16", "e0 10.9.0.1 10.0.0.6", "e0"],
  ["lease e0 wired", "e0 10.9.0.1 10.0.0.6", "unknown"],
  ["", "e0 fd00::5 fd01::", "local"],
  ["", "- - fd01::", "local"],
  ["", "e0 fe80::5 fd00::1", "local"],
  ["", "e0 fe80::5 fd01::5", "beyond scope"],
  ["", "e0 fd00::1 fd01::5", "e1"],
  ["", "e0 fd00::5 fd00::6", "e0 direct"],
  ["", "e0 fd09::5 fd00::6", "e0"],
  ["route default via fd00::9", "e0 fd09::5 fd00::6", "e0"],
  ["sysctl conf.e0.disable_ipv6 1", "e0 fd00::5 fd01::1", "disable_ipv6"],
  ["", "- - fe80::5", "unknown"],
  ["", "- fd09::1 fd00::5", "e0"],
  ["route default from fd01::/64 dev e1", "- - fd01:1::5", "e1"],
  ["route default from fd01::/64 dev e1", "- fd00::1 fd01:1::5", "no route"],
])("A router with `%s` routes `%s`: %s", (settings, packet, expected) => {
  const [link = "", from = "", to = ""] = packet.split(" ");
  const host = (to.includes(":") ? ipv6Router : router)(settings);
  const found =
    link === "-"
      ? routeOutput(compileHost(host), from === "-" ? null : ip(from), ip(to))
      : routeInput(compileHost(host), {
          incoming: linkOn(host, link),
          source: ip(from),
          destination: ip(to),
          isArp: false,
        });
  const direct = found.kind === "forward" && found.isDirectSource ? " direct" : "";
  expect("out" in found ? found.out.name + direct : found.kind === "drop" ? found.rule : found.kind).toBe(
    expected,
  );
});

it("The host's own IPv6 lookup tries again with a source", () => {
  const host = compileHost(ipv6Router("route default from fd01::/64 dev e1"));
  expect(["fd01:1::5", "fd00:1::5"].map((to) => lookupOwnRoute(host, ip(to)).kind)).toEqual([
    "found",
    "none",
  ]);
});

it.each([
  ["", "10.9.0.9", "sends accepts"],
  ["", "10.1.0.1", "sends"],
  ["", "10.0.0.255", "sends"],
  ["send_redirects=0; accept_redirects=0", "10.0.0.9", ""],
  ["shared_media=0; secure_redirects=0", "10.9.0.9", ""],
  ["shared_media=0; secure_redirects=0", "10.0.0.9", "sends accepts"],
  ["shared_media=0; default via 10.0.0.9 dev e1 onlink", "10.0.0.9", "sends"],
  ["shared_media=0; default via 10.0.0.9", "10.0.0.9", "sends accepts"],
])("With `%s`, for a redirect to %s, a host: %s", (settings, gateway, expected) => {
  const [host, other] = [router(settings), ip("10.0.0.5")];
  const e0 = linkOn(host, "e0");
  const words = [
    isRedirecting(e0, e0, other, ip(gateway)) && "sends",
    acceptsRedirect(compileHost(host), e0, ip(gateway), other) && "accepts",
  ];
  expect(words.filter(Boolean).join(" ")).toBe(expected);
  expect(isRedirecting(linkOn(host, "e1"), e0, other, ip(gateway))).toBe(false);
});

it("A gateway must be a unicast address on the link itself", () => {
  const gateways = ["10.0.0.9", "10.1.0.9", "10.9.0.9", "10.7.0.9"];
  const host = router("default via 10.0.0.9; broadcast 10.7.0.9/32 dev e0 scope link");
  expect(gateways.filter((gateway) => takesGateway(host, linkName("e0"), ip(gateway)))).toEqual(["10.0.0.9"]);
});

it.each([
  ["", "fd00::1", "own"],
  ["", "fd00::", "own"],
  ["", "fd01::1", "silent"],
  ["", "fd01::", "silent"],
  ["addr fd00::2/64 dev e0 tentative", "fd00::2", "silent"],
  ["", "fd00::9", "silent"],
  ["sysctl conf.e0.proxy_ndp 1", "fd00::9", "proxy"],
  ["sysctl conf.e0.proxy_ndp 1", "fd00::8", "silent"],
  ["sysctl conf.e0.proxy_ndp 1; sysctl conf.e0.forwarding 0", "fd00::9", "silent"],
])("With `%s`, a solicitation for %s is answered as: %s", (settings, target, expected) => {
  const host = {
    ...ipv6Router(settings),
    neighbours: buildHost("a", { neighbours: ["proxy fd00::9 dev e0"] }).neighbours,
  };
  expect(answerSolicitation(compileHost(host), linkOn(host, "e0"), ip(target))).toBe(expected);
});
