import { expect, it } from "vitest";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { compiled, linkOn } from "../../../../test/builders/walk-builder.js";
import { answerArp, arpSender, mayClaim } from "./arp-answer.js";
import { type PacketArrival, routeInput } from "./input-route.js";
import { isRedirecting } from "./redirect-rules.js";

const ROUTER = "e0 10.0.0.1/24; e1 10.1.0.1/24; e2; sysctl ip_forward=1";
const [STRICT, LOOSE] = ["sysctl conf.all.rp_filter=1", "sysctl conf.all.rp_filter=2"];
const [FULL, OFF] = ["rule 9 table=9", "sysctl ip_forward=0"];
const UPLINK = "lease wan way-out 0.0.0.0/0";
const NO_GATEWAY = `metric=${2 ** 32}`;

/** The packet is `SOURCE DESTINATION [LINK]`. */
function routed(text: string, packet: string, more: Partial<PacketArrival> = {}): string {
  const [host, [source = "", destination = "", link]] = [compiled(text), packet.split(" ")];
  const found = routeInput(host, {
    incoming: linkOn(host, link),
    source: ip(source),
    destination: ip(destination),
    isArp: false,
    ...more,
  });
  if (found.kind === "forward") return `${found.out.name}${found.isDirectSource ? ", from a neighbour" : ""}`;
  if (found.kind === "unknown") return `unknown ${found.cause ?? "rule"}`;
  return found.kind === "drop" ? found.rule : found.kind;
}

it.each([
  ["", "255.255.255.255 10.0.0.1", "martian source"],
  ["", "10.0.0.5 0.0.0.0", "martian destination"],
  ["", "10.0.0.5 224.0.0.1", "martian destination"],
  ["", "10.0.0.5 255.255.255.255", "martian destination"],
  ["", "10.0.0.5 127.0.0.1", "martian loopback"],
  ["sysctl conf.e0.route_localnet=1", "10.0.0.5 127.0.0.1", "local"],
  ["", "10.0.0.5 8.8.8.8", "no route"],
  ["route prohibit 8.0.0.0/8", "10.0.0.5 8.8.8.8", "prohibit"],
  ["route 8.0.0.0/8 dev gone", "10.0.0.5 8.8.8.8", "martian destination"],
  ["rule 5 unmodelled", "10.0.0.5 8.8.8.8", "unknown rule"],
  [`${OFF}; issue sysctl forwarding`, "10.0.0.5 10.1.0.5", "unknown sysctl"],
  [`${OFF}; ${UPLINK}`, "10.0.0.5 10.1.0.5", "not local"],
  [UPLINK, "10.0.0.5 8.8.8.8", "wan"],
  [UPLINK, "10.1.0.1 8.8.8.8", "martian source"],
  [`${UPLINK} ${NO_GATEWAY}`, "10.0.0.5 8.8.8.8", "no route"],
  [`${UPLINK} ${NO_GATEWAY}; lease e2 wired 0.0.0.0/0 ${NO_GATEWAY}`, "10.0.0.5 8.8.8.8", "unknown lease"],
  [`${UPLINK} uplink ${NO_GATEWAY}`, "10.0.0.5 8.8.8.8", "unknown lease"],
  [`${UPLINK} uplink; ${OFF}`, "10.0.0.5 8.8.8.8", "not local"],
  [`${UPLINK} wired; ${OFF}`, "10.0.0.5 8.8.8.8", "unknown lease"],
  ["", "10.0.0.5 10.0.0.6", "e0, from a neighbour"],
  ["", "10.0.0.5 10.1.0.6", "e1"],
  ["sysctl conf.all.send_redirects=0 conf.e0.send_redirects=0", "10.0.0.5 10.0.0.6", "e0"],
  ["sysctl conf.e0.accept_local=1", "10.1.0.1 10.1.0.6", "e1"],
  [FULL, "8.8.8.8 10.1.0.6", "e1"],
  [FULL, "10.1.0.1 10.1.0.6", "martian source"],
  [`${LOOSE} conf.e0.accept_local=1`, "10.1.0.1 10.0.0.1", "local"],
  [`${LOOSE} conf.e0.accept_local=1`, "10.1.0.255 10.0.0.1", "martian source"],
  [LOOSE, "10.1.0.5 10.0.0.1 e2", "rp_filter 2"],
  [`${LOOSE}; lease e2 wired 0.0.0.0/0`, "10.1.0.5 10.0.0.1 e2", "local"],
  [`${LOOSE}; lease e2 wired 0.0.0.0/0`, "10.1.0.5 10.0.0.6 e2", "unknown lease"],
  [`${LOOSE}; rule 5 oif=e0 unmodelled`, "10.1.0.5 10.0.0.1", "unknown rule"],
  ["rule 5 unmodelled", "10.0.0.5 10.0.0.1", "unknown rule"],
  ["", "10.1.0.5 10.0.0.6", "e0"],
  ["route 10.0.0.0/8 dev e0", "10.1.0.5 10.0.0.6", "e0, from a neighbour"],
  ["route 10.0.0.0/8 via 10.0.0.9", "10.1.0.5 10.0.0.6", "e0"],
  ["route local 10.0.0.0/8 dev e0 table main", "10.1.0.5 10.0.0.6", "e0"],
  [`${STRICT}; ${UPLINK}`, "8.8.8.8 10.0.0.1", "rp_filter 1"],
  [`${LOOSE}; ${UPLINK}`, "8.8.8.8 10.1.0.6", "e1"],
  [`${LOOSE}; ${UPLINK}`, "8.8.8.8 10.0.0.1 e2", "rp_filter 2"],
  [`${LOOSE}; ${UPLINK} ${NO_GATEWAY}`, "8.8.8.8 10.0.0.1", "unknown lease"],
  [`${FULL}; ${UPLINK} ${NO_GATEWAY}`, "8.8.8.8 10.0.0.1", "local"],
  [`${LOOSE}; ${UPLINK}; lease e0 wired`, "8.8.8.8 10.0.0.1", "unknown lease"],
  [`${FULL}; lease e0 wired 0.0.0.0/0`, "8.8.8.8 10.0.0.1", "unknown lease"],
  [`${STRICT}; ${UPLINK}; route default via 10.0.0.9 metric 100`, "8.8.8.8 10.0.0.1", "unknown lease"],
])("A router with `%s` routes `%s`: %s", (text, packet, expected) => {
  expect(routed(`${ROUTER}; ${text}`, packet)).toEqual(expected);
});

it.each([
  [0, "local"],
  [1, "rp_filter 1"],
])("With src_valid_mark %i, a mark that has no way back gives: %s", (value, expected) => {
  const text = `${ROUTER}; ${STRICT} conf.e0.src_valid_mark=${value}; rule 5 mark=1 blackhole`;
  expect(routed(text, "10.0.0.5 10.0.0.1", { mark: 1 })).toEqual(expected);
});

const ROUTER6 = "e0 fd00::1/64; e1 fd01::1/64; sysctl conf.all.forwarding=1 conf.default.forwarding=1";

it.each([
  ["sysctl conf.e0.disable_ipv6=1", "fd00::5 fd00::1", "disable_ipv6"],
  ["", "fd00::5 fd00::", "local"],
  ["", "fe80::5 fd00::1", "local"],
  ["", "fe80::5 fd01::5", "beyond scope"],
  ["", "fd00::5 fd01::5", "e1"],
  ["", "fd00::5 fd00::6", "e0, from a neighbour"],
  ["", "fd09::5 fd00::6", "e0"],
  ["e0 mac=none", "fd00::5 fd00::6", "e0"],
  ["route default via fd00::9 dev e0", "fd09::5 fd00::6", "e0"],
  ["sysctl conf.all.forwarding=0", "fd00::5 fd00::6", "not local"],
  ["sysctl conf.all.forwarding=0 conf.e0.force_forwarding=1", "fd00::5 fd01::5", "e1"],
])("An IPv6 router with `%s` routes `%s`: %s", (text, packet, expected) => {
  expect(routed(`${ROUTER6}; ${text}`, packet)).toEqual(expected);
});

it("Without forwarding, only IPv6 sends a diverted packet on, and only into its own bridge", () => {
  const [six, more] = [`${ROUTER6} conf.all.forwarding=0`, { isDiverted: true }];
  expect(routed(six, "fd09::5 fd00::6", more)).toBe("e0");
  expect(routed(six, "fd09::5 fd01::6", more)).toBe("not local");
  expect(routed(`${ROUTER}; ${OFF}`, "10.0.0.5 10.0.0.6", more)).toBe("not local");
});

it.each([
  ["e0 10.0.0.1/24", "127.0.0.1", "route_localnet"],
  ["e0 10.0.0.1/24", "10.0.0.5", "disabled on `e0`"],
  ["e0 fd00::1/64", "::1", "from another host"],
  ["e0 fd00::1/64", "fd00::5", "net.ipv6.conf.all.forwarding"],
])("A host with `%s` explains a drop for %s in its family's terms", (text, address, words) => {
  const host = compiled(text);
  const arrival = { incoming: linkOn(host), source: ip(address), destination: ip(address), isArp: false };
  expect(routeInput(host, arrival)).toMatchObject({ why: expect.stringContaining(words) });
});

const PROXY = "sysctl conf.e0.proxy_arp=1";

it.each([
  ["e0 noarp", "10.0.0.5", "10.0.0.1", "silent"],
  ["e0 224.0.0.9/32", "0.0.0.0", "224.0.0.9", "silent"],
  ["", "0.0.0.0", "127.0.0.1", "silent"],
  ["sysctl conf.e0.route_localnet=1", "0.0.0.0", "127.0.0.1", "own"],
  ["sysctl conf.e0.arp_ignore=1", "0.0.0.0", "10.1.0.1", "silent"],
  ["sysctl conf.e0.arp_ignore=2", "0.0.0.0", "10.0.0.1", "own"],
  ["sysctl conf.e0.arp_ignore=2; e0 10.5.0.1/24", "10.5.0.5", "10.0.0.1", "withheld"],
  ["sysctl conf.e0.arp_ignore=2; e0 10.5.0.1/24", "10.5.0.5", "10.5.0.1", "own"],
  ["sysctl conf.e0.arp_ignore=1; e1 10.0.0.7/32", "10.0.0.5", "10.0.0.7", "withheld"],
  ["sysctl conf.e0.arp_ignore=3; e1 10.0.0.7/32,link", "10.0.0.5", "10.0.0.7", "own"],
  ["sysctl conf.e0.arp_filter=1", "8.8.8.8", "10.0.0.1", "withheld"],
  [`sysctl conf.e0.arp_filter=1`, "10.0.0.255", "10.0.0.1", "own"],
  ["e1 other=macvlan", "10.0.0.5", "10.1.0.1", "own"],
  ["e1 other=macvlan", "10.0.0.5", "10.1.0.7", "silent"],
  ["e1 other=macvlan 10.5.0.1/24; sysctl conf.e0.arp_ignore=1", "10.0.0.5", "10.1.0.1", "unknown"],
  ["e1 other=tun; sysctl conf.e0.arp_ignore=1", "10.0.0.5", "10.1.0.1", "withheld"],
  ["sysctl conf.e0.proxy_arp_pvlan=1", "10.0.0.5", "10.0.0.6", "proxy"],
  ["sysctl conf.e0.proxy_arp_pvlan=1", "10.0.0.5", "10.0.0.5", "silent"],
  [`${PROXY} conf.e0.medium_id=-1`, "10.0.0.5", "10.1.0.5", "silent"],
  [`${PROXY} conf.e0.medium_id=1 conf.e1.medium_id=-1`, "10.0.0.5", "10.1.0.5", "silent"],
  [`${PROXY} conf.e0.medium_id=1 conf.e1.medium_id=2`, "10.0.0.5", "10.1.0.5", "proxy"],
])("With `%s`, ARP from %s for %s is answered as: %s", (text, sender, target, expected) => {
  const host = compiled(ROUTER, text);
  expect(answerArp(host, { link: linkOn(host), sender: ip(sender), target: ip(target) })).toEqual(expected);
});

it.each([
  ["", "10.1.0.1", true],
  ["", "10.1.0.2", false],
  ["e0 noarp", "10.0.0.1", false],
  ["e0 mac=none", "10.0.0.1", false],
  ["sysctl conf.e0.arp_ignore=1", "10.1.0.1", true],
  ["sysctl conf.e0.arp_announce=2", "10.1.0.1", true],
  ["sysctl conf.e0.arp_ignore=1 conf.e0.arp_announce=2", "10.1.0.1", false],
  ["sysctl conf.e0.arp_ignore=8 conf.e0.arp_announce=2; e0 10.5.0.1/24", "10.0.0.1", true],
  ["v vrf=7; e0 master=v; route local 10.7.0.1 dev e0 table 7", "10.7.0.1", true],
  ["v vrf=7; e0 master=v", "10.7.0.1", false],
  ["v vrf=7; e0 master=v", "10.1.0.1", true],
  [ROUTER6, "fd00::1", true],
  [ROUTER6, "fd01::1", false],
])("With `%s`, neighbours may learn %s from the host: %s", (text, address, expected) => {
  const host = compiled(ROUTER, text);
  expect(mayClaim(host, linkOn(host), ip(address))).toEqual(expected);
});

it.each([
  [1, "10.0.0.2", "10.0.0.2"],
  [1, "10.0.0.7", "10.0.0.1"],
  [2, "10.0.0.2", "10.0.0.1"],
])("With arp_announce %i, a packet from %s asks as %s", (mode, source, expected) => {
  const host = compiled(ROUTER, `e0 10.0.0.2/24; sysctl conf.e0.arp_announce=${mode}`);
  expect(arpSender(host, linkOn(host), ip("10.0.0.5"), ip(source))).toEqual(ip(expected));
});

it("No redirect is sent for a packet that leaves by another link", () => {
  const host = compiled(ROUTER);
  const sends = (source: string) => isRedirecting(linkOn(host), linkOn(host, "e1"), ip(source), null);
  expect([sends("10.0.0.5"), sends("fd00::5")]).toEqual([false, false]);
});
