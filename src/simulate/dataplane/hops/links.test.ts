import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { formatIp, type Mac, UNSPECIFIED } from "#model/ip/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { changeHost, fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import {
  compiled,
  ending,
  everyWalk,
  hopText,
  linkOn,
  PAIR,
  PAIR6,
  trace,
  walkIn,
} from "../../../../test/builders/walk-builder.js";
import { answerTo, ECHO_REQUEST, firstTo } from "../walk/header.js";
import type { Sending } from "../walk/packet.js";
import { stateOf, type Walk } from "../walk/walk.js";
import { departPacket, routeOwnPacket } from "./depart.js";
import { choosePath } from "./next-hop.js";
import { resolveNeighbour } from "./resolve-neighbour.js";
import { walkPacket } from "./walk-packet.js";

const CACHED = "neigh 10.0.0.2 lladdr 2 dev e0";
const BRIDGED = "b: e0 on=far; s: br0 bridge; p0 on=lan master=br0; p1 on=far master=br0";
const ISOLATED = `${BRIDGED}; p0 bridge_slave.isolated=on; p1 bridge_slave.isolated=on`;
const LOOP = `${BRIDGED}; p2 on=lan master=br0`;
const MESH = `${BRIDGED}; t other=batadv master=br0`;

it.each([
  ["e0 dummy", "lost at a e0: `e0` cannot send packets"],
  ["e0 down; route default dev e0", "lost at a e0: `e0` cannot send packets"],
  ["route 10.0.0.2 dev lo", "lost at a lo: `lo` cannot send packets"],
  ["e0 no-carrier", "lost at a e0: `e0` is down or has no carrier"],
  [`e0 no-carrier; ${CACHED}`, "lost at a e0: `e0` is down or has no carrier"],
  ["e0 other=tun", "unknown at a e0: interface `e0` is not modelled"],
  ["e0 other=ipip", "unknown at a e0: interface `e0` is not modelled"],
  ["e0 vrf=7", "unknown at a e0: a route into the VRF `e0` is not modelled"],
  [
    "e0 other=not_stated",
    "unknown at a: this device has no known route to `10.0.0.2`: if it has an uplink, add `wan: []` to its `links` and `routes: { default: wan }` below its `device` in the fleet file",
  ],
  ["e0 noarp", "unknown at a e0: `e0` does not use ARP"],
  [`e0 noarp; ${CACHED}; b: neigh 10.0.0.1 lladdr 1 dev e0`, "delivered"],
  [
    "e0 master=br0; br0 bridge",
    "lost at a e0: `e0` is a port of `br0`, which takes all frames that arrive on it",
  ],
  ["e0 master=br0 no-carrier; br0 bridge", "lost at a e0: `e0` is down or has no carrier"],
  ["e0 on= vlan=5 lower=p; p down", "lost at a e0: `e0` is down or has no carrier"],
  ["e0 on= vlan=5 lower=p master=v; p down; v vrf=7", "lost at a e0: `e0` is down or has no carrier"],
  ["e0 mtu=84", "delivered"],
  [
    "e0 mtu=83",
    "unknown at a e0: a packet of 84 bytes does not fit the MTU of 83 on `e0`: fragments are not modelled",
  ],
  [
    "b: e0 mtu=83",
    "unknown at a e0: a packet of 84 bytes does not fit the MTU of 83 on `e0`: fragments are not modelled",
  ],
  [
    "neigh 10.0.0.2 lladdr 255 dev e0",
    "unknown at a e0: a unicast packet in a broadcast frame is not modelled",
  ],
  ["neigh 10.0.0.2 lladdr 9 dev e0", "lost at a e0: no interface on the segment has 52:00:00:00:00:09"],
  [`neigh 10.0.0.2 lladdr 9 dev e0; ${MESH}`, "unknown at a e0: port `t` of `br0` is not modelled"],
  [MESH, "delivered"],
  [`${MESH}; b: e0 on=nowhere`, "unknown at a e0: port `t` of `br0` is not modelled"],
  [LOOP, "unknown at a e0: frames can loop through `p2`: spanning tree is not modelled"],
  [`${LOOP}; b: e0 down`, "unknown at a e0: frames can loop through `p2`: spanning tree is not modelled"],
  [`${CACHED}; ${LOOP}`, "unknown at a e0: frames can loop through `p2`: spanning tree is not modelled"],
  [ISOLATED, "lost at s p1: the bridge forwards nothing from `p0` to `p1`: both ports are isolated"],
  [
    `${ISOLATED}; b: e1 on=lan; sysctl conf.e1.arp_ignore=1`,
    "lost at s p1: the bridge forwards nothing from `p0` to `p1`: both ports are isolated",
  ],
  [
    `${CACHED}; ${ISOLATED}`,
    "lost at s p1: the bridge forwards nothing from `p0` to `p1`: both ports are isolated",
  ],
  [
    `${CACHED}; ${BRIDGED}; fdb 2 dev=p0 master=br0`,
    "lost at a e0: frames for 52:00:00:00:00:02 are misdirected by a bridge FDB entry or a duplicate MAC address",
  ],
  ["chain netdev egress drop dev=e0", "lost at a e0: `icmp 10.0.0.1 > 10.0.0.2` is dropped (echo-request)"],
  ["chain ip output drop", "lost at a e0: `icmp 10.0.0.1 > 10.0.0.2` is dropped (echo-request)"],
  ["chain ip postrouting drop", "lost at a e0: `icmp 10.0.0.1 > 10.0.0.2` is dropped (echo-request)"],
  [
    "-t mangle -A OUTPUT -j MARK --set-mark 1; rule 5 mark=1 blackhole",
    "lost at a: a route or rule of type blackhole matches the destination",
  ],
  [
    "-t mangle -A OUTPUT -j MARK --set-mark 1; rule 5 mark=1 from=10.0.0.1/32 unmodelled",
    "unknown at a: rule 5 is not modelled: `goto 9`",
  ],
  ["chain ip output mark; b: -A INPUT -m mark --mark 1 -j DROP", "delivered"],
  [
    `b: -A INPUT -m mac --mac-source ${macOf(1)} -j DROP`,
    "lost at b e0: `icmp 10.0.0.1 > 10.0.0.2` is dropped (echo-request)",
  ],
  ["issue script", "unknown at a: script"],
  ["b: issue script", "unknown at a e0: it is unknown whether `b` answers ARP for `10.0.0.2`: script"],
  ["b: issue script; sysctl conf.e0.arp_ignore=0", "unknown at b e0: script"],
  [
    "b: issue script; sysctl conf.e0.arp_ignore=8",
    "unknown at a e0: it is unknown whether `b` answers ARP for `10.0.0.2`: script",
  ],
  ["b: rule 5 unmodelled", "unknown at a e0: it is unknown whether `b` answers ARP for `10.0.0.2`"],
  ["c: e0 on=lan; issue nixos/missing-import", "delivered"],
  ["v vrf=7 down; e0 master=v", "lost at a: the VRF `v` is down"],
  ["b: sysctl icmp_echo_ignore_all=1", "lost-reply at b: the host ignores pings"],
])("A ping between neighbours, with `%s`", (text, expected) => {
  expect(ending(trace(fleet(PAIR, text), "a 10.0.0.2"))).toEqual(expected);
});

it.each([
  ["e0 other=not_stated", "lost at a: no known host has `10.0.0.9`"],
  ["lease wan way-out 10.0.0.8/29", "lost at a wan: the packet leaves through the uplink `wan`"],
  ["b: lease e0 wired", "unknown at a e0: `b` may have `10.0.0.9` from DHCP"],
  ["b: e1 on=lan; lease e7 wired; lease e1 wired", "unknown at a e0: `b` may have `10.0.0.9` from DHCP"],
  [
    "b: issue nixos/missing-import",
    "unknown at a e0: it is unknown whether `b` answers ARP for `10.0.0.9`: nixos/missing-import",
  ],
])("A ping to an address that no host is known to have, with `%s`", (text, expected) => {
  expect(ending(trace(fleet(PAIR, text), "a 10.0.0.9"))).toEqual(expected);
});

const ROUTER6 = "b: e0 mac=0; sysctl conf.all.forwarding=1";
const via = (gateway: string) => `a: route default via ${gateway} dev e0`;

it.each([
  ["lease e0 wired", "10.0.0.9", "lost"],
  ["b: lease e0 wired tried", "10.0.0.9", "lost"],
  ["b: lease e1 wired", "10.0.0.9", "lost"],
  ["b: lease e0 wired; c: e0 10.0.0.9/24", "10.0.0.9", "lost"],
  ["route default dev e0; b: lease e0 wired 0.0.0.0/0", "169.254.0.9", "unknown"],
  ["b: lease e0 wired ::/0", "fd00::1:0:0", "unknown"],
  ["b: lease e0 wired ::/0", "fd00::8000:0", "lost"],
  ["b: lease e0 wired fd00::/64 ::/0", "fd00::9", "lost"],
  ["b: lease e0 wired fd00::/64 fd09::/64", "fd00::9", "unknown"],
  [`b: lease e0 wired fd09::/64 ::/0 metric=${2 ** 32}`, "fd00::9", "lost"],
  [`${ROUTER6}; ${via("fe80::1:0:0")}`, "fd09::9", "unknown"],
  [`${ROUTER6}; ${via("fe80::8000:0")}`, "fd09::9", "lost"],
  [`${ROUTER6}; e0 mac=2; ${via("fe80::1:0:0")}`, "fd09::9", "lost"],
  [`b: e0 mac=0; ${via("fe80::1:0:0")}`, "fd09::9", "lost"],
  [`e0 mac=0; sysctl conf.all.forwarding=1; ${via("fe80::1:0:0")}`, "fd09::9", "lost"],
])("With `%s`, an unanswered request on the way to %s is %s", (text, to, expected) => {
  expect(trace(fleet(to.includes(":") ? PAIR6 : PAIR, text), `a ${to}`).verdict).toEqual(expected);
});

const PROXY6 =
  "c: e0 on=lan mac=3 fd00::3/64; neigh proxy fd00::2 dev e0; sysctl conf.e0.forwarding=1 conf.e0.proxy_ndp=1";
const MISDIRECTED = "b: neigh fd00::1 lladdr 3 dev e0 nud permanent; c: e0 on=lan mac=3";

it.each([
  [
    "e0 other=not_stated",
    "unknown at a: this device has no known route to `fd00::2`: if it has an uplink, add `wan: []` to its `links` and `routes: { ::/0: wan }` below its `device` in the fleet file",
  ],
  ["tunl0 other=ipip; route fd00::2/128 dev tunl0", "unknown at a tunl0: interface `tunl0` is not modelled"],
  ["e0 other=wireguard", "unknown at a e0: IPv6 through WireGuard is not modelled"],
  [
    "e0 fd00::2/64,tentative",
    "lost at a e0: no neighbour advertisement for `fd00::2` (requested by `fd00::1`)",
  ],
  ["e1 fd00::2/128,tentative; route fd00::2/128 dev e0 metric 1", "delivered"],
  [
    "b: sysctl conf.e0.disable_ipv6=1",
    "lost at a e0: no neighbour advertisement for `fd00::2` (requested by `fd00::1`)",
  ],
  ["b: neigh fd00::1 lladdr 3 dev e0", "delivered"],
  [MISDIRECTED, "lost at a e0: no neighbour advertisement for `fd00::2` (requested by `fd00::1`)"],
  [
    `${MISDIRECTED}; sysctl conf.all.forwarding=1`,
    "unknown,lost at a e0: no neighbour advertisement for `fd00::2` (requested by `fd00::1`)",
  ],
  ["sysctl conf.all.forwarding=1", "delivered"],
  [
    "-A INPUT -p ipv6-icmp -m icmp6 --icmpv6-type 136 -j DROP",
    "lost at a e0: `icmpv6 fd00::2 > fd00::1` is dropped (neighbour-advertisement)",
  ],
  [
    `-A INPUT -j DROP; b: e0 on=far; ${PROXY6}`,
    "lost at a e0: `icmpv6 fd00::3 > fd00::1` is dropped (neighbour-advertisement)",
  ],
  [
    `${BRIDGED}; chain bridge forward drop`,
    "lost at s p1: `icmpv6 fd00::1 > ff02::1:ff00:2` is dropped (neighbour-solicitation)",
  ],
  [
    "-t mangle -A OUTPUT -j MARK --set-mark 1; rule 5 mark=1 from=fd00::1/128 blackhole",
    "lost at a: a route or rule of type blackhole matches the destination",
  ],
])("An IPv6 ping between neighbours, with `%s`", (text, expected) => {
  expect(ending(trace(fleet(PAIR6, text), "a fd00::2"))).toEqual(expected);
});

it("An ARP reply ignores a permanent entry that the ping's reply follows", () => {
  const site = fleet(PAIR, "b: neigh 10.0.0.1 lladdr 3 dev e0 nud permanent");
  expect(trace(site, "a 10.0.0.2").verdicts).toEqual(["lost-reply"]);
});

function resolve(walk: Walk, to: string, source = walk.world.family.unspecified): Mac | string {
  const found = resolveNeighbour(walk, {
    host: 0,
    link: linkOn(stateOf(walk, 0)),
    nextHop: ip(to),
    packetSource: source,
  });
  return found.kind === "resolved" ? found.mac : found.kind;
}

it("An owner's advertisement may override a proxy's before any later packet, but not the reverse", () => {
  const seen = everyWalk(fleet(PAIR6, PROXY6), (walk) =>
    [1, 2, 3].map(() => resolve(walk, "fd00::2").at(-1)).join(""),
  );
  expect(seen).toEqual(["222", "333", "332", "322"]);
});

it("Of two ARP replies, the first stays", () => {
  const seen = everyWalk(fleet(PAIR, "c: e0 on=lan mac=3 10.0.0.2/24"), (walk) =>
    [1, 2].map(() => resolve(walk, "10.0.0.2").at(-1)).join(""),
  );
  expect(seen).toEqual(["22", "33"]);
});

it("A link without a link-local address cannot solicit for a forwarded packet", () => {
  const site = changeHost(fleet(PAIR6), "a", ({ addresses }) => ({
    addresses: addresses.filter(({ scope }) => scope !== "link"),
  }));
  expect(resolve(walkIn(site), "fd00::2")).toBe("failed");
});

it.each([
  [PAIR, "10.0.0.2", [{ isRepeated: false, withheldBy: [] }], 2],
  [
    `${PAIR}; b: sysctl conf.e0.arp_ignore=8`,
    "10.0.0.2",
    [{ isRepeated: true, withheldBy: [{ host: 1 }] }],
    0,
  ],
  ["e0 on=lan; b: e0 on=lan 10.0.0.2/24", "10.0.0.2", [], 1],
  [PAIR6, "fd00::2", [], 2],
])("In `%s`, a request for %s announces %j, and fills %i caches", (text, to, announcements, size) => {
  const walk = walkIn(fleet(text));
  resolve(walk, to);
  expect([walk.announcements, walk.learnt.size]).toMatchObject([announcements, size]);
});

it.each([
  [2, macOf(2), 1],
  [1, "failed", 0],
])("A silent neighbour with MAC %i that keeps asking for another host gives: %s", (last, ...expected) => {
  const walk = walkIn(fleet(PAIR, `b: e0 mac=${last}; sysctl conf.e0.arp_ignore=8`));
  resolveNeighbour(walk, {
    host: 1,
    link: linkOn(stateOf(walk, 1)),
    nextHop: ip("10.0.0.9"),
    packetSource: UNSPECIFIED,
  });
  expect([resolve(walk, "10.0.0.2"), walk.learnt.size]).toEqual(expected);
  expect(walk.announcements.map(({ isRepeated }) => isRepeated)).toEqual([true, false]);
});

it.each([
  ["", "ARP: `b` answers for `10.0.0.2` as its owner with 52:00:00:00:00:02"],
  [CACHED, "neighbour cache: `10.0.0.2` is at 52:00:00:00:00:02"],
  [
    "c: e0 on=lan mac=3 10.0.0.2/24",
    "ARP: `b` answers for `10.0.0.2` as its owner with 52:00:00:00:00:02, one of 2 competing replies; 2 hosts answer ARP for `10.0.0.2`",
  ],
  [
    "b: e0 on=far; c: e0 on=lan mac=3; e1; route default dev e1; sysctl ip_forward=1 conf.e0.proxy_arp=1",
    "proxy ARP: `c` answers for `10.0.0.2` as a proxy with 52:00:00:00:00:03; `c` answers ARP for `10.0.0.2` as a proxy",
  ],
])("With `%s`, the trace and the findings say how a neighbour was found", (text, expected) => {
  const walk = walkIn(fleet(PAIR, text));
  resolve(walk, "10.0.0.2");
  expect([...sure(walk.hops).map(({ rule, why }) => `${rule}: ${why}`), ...walk.findings].join("; ")).toEqual(
    expected,
  );
});

describe("A packet to the host itself", () => {
  it.each([
    "ip output",
    "ip postrouting",
    "netdev egress dev=lo",
    "netdev ingress dev=lo",
    "ip prerouting",
    "ip input",
  ])("passes %s on the loopback", (hook) => {
    const endWith = (action: string) => ending(trace(fleet(PAIR, `chain ${hook} ${action}`), "a 10.0.0.1"));
    expect([endWith("accept"), endWith("drop")]).toEqual([
      "delivered",
      expect.stringContaining("lost at a lo"),
    ]);
  });

  it("arrives as NAT left it", () => {
    const walk = walkIn(fleet(PAIR, "-t nat -A POSTROUTING -j SNAT --to-source 10.0.0.7; unread-filter"));
    const way = walkPacket(walk, { host: 0, source: null, destination: ip("10.0.0.1") });
    expect(way).toMatchObject({ isLocal: true, source: ip("10.0.0.1"), packet: { source: ip("10.0.0.7") } });
    expect([walk.questions.map(({ hook }) => hook), walk.hops?.at(-1)?.decision]).toEqual([
      ["own"],
      "accept",
    ]);
  });

  it("is dropped without a loopback", () => {
    const site = changeHost(fleet(PAIR), "a", ({ links }) => ({ links: links.slice(1) }));
    expect(ending(trace(site, "a 10.0.0.1"))).toEqual(
      "lost at a: the destination is a local address, but the loopback interface is down",
    );
  });
});

it.each<[string, Partial<Sending>, string]>([
  ["10.0.0.2", {}, "out"],
  ["10.0.0.2", { header: firstTo({ protocol: "udp", number: 53 }) }, "drop"],
  ["fd00::2", { header: firstTo({ protocol: "udp", number: 53 }) }, "out"],
  ["fd00::2", { answering: linkName("e1") }, "out"],
  ["fd00::2", { answering: linkName("e1"), header: answerTo(ECHO_REQUEST) }, "drop"],
  ["fd00::2", { answering: linkName("e1"), header: { ...ECHO_REQUEST, type: "redirect" } }, "drop"],
  ["fd00::2", { answering: linkName("e1"), tunnel: linkOn(compiled("e0")) }, "drop"],
  ["fe80::2", { answering: linkName("e1") }, "out"],
  ["10.0.0.2", { answering: linkName("e1"), header: answerTo(ECHO_REQUEST) }, "out"],
])("The lookup for %s names a source or a link only where the kernel does (%#)", (to, more, expected) => {
  const site = to.includes(":")
    ? fleet(PAIR6, "e1; rule 5 from=fd00::1/128 blackhole")
    : fleet(PAIR, "e1; rule 5 from=10.0.0.1/32 blackhole");
  expect(routeOwnPacket(walkIn(site), { host: 0, source: null, destination: ip(to), ...more }).kind).toEqual(
    expected,
  );
});

it.each<[Partial<Sending>, boolean, string]>([
  [{}, true, ""],
  [{ isError: true }, false, ""],
  [{ header: answerTo(ECHO_REQUEST), mark: 26 }, false, " with mark 0x1a"],
])("A packet with %j has a socket: %s", (more, hasOwner, marked) => {
  const walk = walkIn(fleet(PAIR, "chain ip output accept"));
  expect(departPacket(walk, { host: 0, source: null, destination: ip("10.0.0.2"), ...more })).toHaveProperty(
    "egress.held.hasOwner",
    hasOwner,
  );
  expect(walk.hops?.map(hopText)).toEqual([`a e0: \`10.0.0.2\` from \`10.0.0.1\`${marked}`]);
});

it.each([
  ["10.0.0.2", 2],
  ["fd00::2", 4],
])("Own and forwarded packets to %s choose between two next hops in %i ways", (to, count) => {
  const [key, paths] = [
    { host: 0, source: ip(to), destination: ip(to) },
    compiled(PAIR).host.routes.slice(0, 2),
  ];
  expect(
    everyWalk(fleet(PAIR), (walk) => [choosePath(walk, key, paths, true), choosePath(walk, key, paths)]),
  ).toHaveLength(count);
});

describe("A packet whose next hop is a broadcast address", () => {
  const sent = (text: string) => {
    const walk = walkIn(fleet(PAIR, "route 10.0.0.2 via 10.0.0.255", text));
    let broadcasts = 0;
    const measured = { sender: 0, bytes: 1500, replyBytes: 1500, mayFragment: false };
    const world = { ...walk.world, onBroadcast: () => broadcasts++ };
    const { end, packet, path } = walkPacket(
      { ...walk, world, measured, packetBytes: 1500 },
      { host: 0, source: null, destination: ip("10.0.0.2") },
    );
    return [packet ? `${path} from ${formatIp(packet.source)}` : end, broadcasts];
  };

  it.each([
    ["", "1 from 10.0.0.1", 1],
    ["e1 on=lan", "1 from 10.0.0.1", 1],
    ["b: -t nat -A INPUT -j SNAT --to-source 10.0.0.7", "1 from 10.0.0.7", 1],
    ["b: chain ip input drop", "lost", 1],
    ["b: e0 mtu=1400", "lost", 1],
    ["e0 no-carrier", "lost", 1],
    [ISOLATED, "lost", 1],
    ["neigh 10.0.0.255 lladdr 9 dev e0 nud permanent", "lost", 0],
  ])("with `%s` ends as `%s`", (text, ...expected) => {
    expect(sent(text)).toEqual(expected);
  });
});

it.each([
  [
    "v vrf=7; e0 master=v; chain ip input accept",
    "10.0.0.2",
    "unknown at a: firewall rules in the VRF `v` are not modelled",
  ],
  [
    "v vrf=7; e0 master=v",
    "10.0.0.1",
    "unknown at a: traffic from a host to itself in the VRF `v` is not modelled",
  ],
  [
    "b: v vrf=7; e0 master=v; chain ip input accept",
    "10.0.0.2",
    "unknown at b e0: firewall rules in the VRF `v` are not modelled",
  ],
  [
    "b: v vrf=7; e0 master=v",
    "10.0.0.2 tcp",
    "unknown at b e0: it is not known whether the socket is bound to the VRF `v`",
  ],
  ["", "8.8.8.8 tcp", "lost at a: no route to the destination"],
  ["b: e0 mac=1", "10.0.0.2", "lost at a e0: no ARP reply for `10.0.0.2` (requested by `10.0.0.1`)"],
  ["b: e0 master=br0 mac=7; br0 bridge mac=2 10.0.0.3/25", "10.0.0.3", "delivered"],
  [
    "e0 master=br0 mac=7; br0 bridge mac=1 10.0.0.3/25; b: -A INPUT -m mac --mac-source 52:00:00:00:00:07 -j DROP",
    "10.0.0.2",
    "delivered",
  ],
])("With `%s`, a flow to %s ends as the trace says", (text, to, expected) => {
  expect(ending(trace(fleet(PAIR, text), `a ${to}`))).toEqual(expected);
});

it("A bridge answers once, and learns as itself, whatever addresses its ports have", () => {
  const walk = walkIn(fleet(PAIR, "e0 on= bridge; p on=lan master=e0; b: e0 master=br0; br0 bridge mac=7"));
  expect([resolve(walk, "10.0.0.2"), [...walk.learnt.values()], walk.findings.size]).toEqual([
    macOf(7),
    [macOf(1), macOf(7)],
    0,
  ]);
});

it("A request corrects the bridges that its reply has to cross, unless their entry is sticky", () => {
  const resolved = (words: string) =>
    resolve(walkIn(fleet(PAIR, BRIDGED, `fdb 1 dev=p1 master=br0 ${words}`)), "10.0.0.2");
  expect([resolved(""), resolved("sticky")]).toEqual([macOf(2), "failed"]);
});

it("A link does not answer its own request, but another link of its host may", () => {
  const walks = ["", "e1 on=lan mac=7"].map((text) =>
    walkIn(fleet(PAIR, "sysctl conf.all.accept_local=1", text)),
  );
  expect(walks.map((walk) => [resolve(walk, "10.0.0.1"), walk.learnt.size])).toEqual([
    ["failed", 0],
    [macOf(7), 2],
  ]);
});

it("Each unanswered ARP request is in the trace", () => {
  const walk = walkIn(fleet(PAIR));
  for (const to of ["10.0.0.8", "10.0.0.9"]) resolve(walk, to);
  expect(walk.hops?.map(({ unanswered }) => unanswered)).toEqual(["10.0.0.8", "10.0.0.9"]);
});

it("Any other owner's advertisement may override the first", () => {
  const seen = everyWalk(
    fleet(PAIR6, PROXY6, "b: e0 on=far; d: e0 on=lan mac=4 fd00::2/64; e: e0 on=lan mac=5 fd00::2/64"),
    (walk) => [1, 2].map(() => resolve(walk, "fd00::2").at(-1)).join(""),
  );
  expect(seen).toEqual(["44", "45", "55", "54", "33", "34", "33", "35"]);
});

it.each(["fd00::1", "fe80::2"])("A marked IPv6 reply to %s finds its way again", (to) => {
  const walk = walkIn(fleet(PAIR6, "-t mangle -A OUTPUT -j MARK --set-mark 1; b: e0 fe80::2/64"));
  const reply = { host: 0, source: ip("fd00::1"), destination: ip(to), answering: linkName("e0") };
  expect(walkPacket(walk, reply).end).toBe("accepted");
});

it.each([
  ["permanent", "unknown"],
  ["stale", "lost"],
  [`stale; ${MESH}`, "unknown"],
])("A ping from an address on a bridge's port, with a %s neighbour entry, is %s", (state, expected) => {
  expect(trace(fleet(PAIR, `e0 master=br0; br0 bridge; ${CACHED} nud ${state}`), "a 10.0.0.2").verdict).toBe(
    expected,
  );
});
