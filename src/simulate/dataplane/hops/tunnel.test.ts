import { describe, expect, it } from "vitest";
import { type Host, hostId, linkName, mapHosts, type Snapshot, type WireguardPeer } from "#model/index.js";
import { formatIp, ipv4 } from "#model/ip/index.js";
import { ip, net } from "../../../../test/builders/fleet-builder.js";
import { changeHost, fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import {
  compiled,
  ending,
  everyWalk,
  linkOn,
  PAIR,
  PAIR6,
  ROUTED,
  ROUTED6,
  trace,
  walkIn,
  worldOf,
} from "../../../../test/builders/walk-builder.js";
import { firstTo } from "../walk/header.js";
import { noteTunnelMtu, passOnTooBig } from "./mtu.js";
import { receiveGateways } from "./receive-peer.js";
import { type SendUnderlay, sendOuter } from "./tunnel.js";
import { doubtSocket, doubtTunnel } from "./vrf-doubts.js";

const ENDS =
  "a: t vxlan=1 local=10.0.1.2 mac=11 10.9.0.1/24; b: t vxlan=1 local=10.0.2.2 mac=12 10.9.0.2/24; neigh 10.9.0.1 lladdr 11 dev t; fdb 11 dev=t dst=10.0.1.2; a:";
const NEIGHBOUR = "neigh 10.9.0.2 lladdr 12 dev t";
const KNOWN = `${NEIGHBOUR}; fdb 12 dev=t dst=10.0.2.2`;
const SIX = `${ROUTED6}; a: t vxlan=1 local=fd01::2 mac=11 mtu=1430 fd09::1/64; neigh fd09::2 lladdr 12 dev t; fdb 12 dev=t dst=fd02::2;
  b: t vxlan=1 local=fd02::2 mac=12 mtu=1430 fd09::2/64; neigh fd09::1 lladdr 11 dev t; fdb 11 dev=t dst=fd01::2`;

it.each([
  [KNOWN, "delivered"],
  ["", "lost at a t: there is no ARP entry for `10.9.0.2`, and ARP requests on `t` reach no host"],
  ["t learning", "unknown at a t: peer learning on `t` is not modelled"],
  [NEIGHBOUR, "lost at a t: `t` has no FDB entry for 52:00:00:00:00:0c"],
  [`fdb 12 dev=t; fdb 12 dev=u dst=10.0.2.9; fdb 13 dev=t dst=10.0.2.9; ${KNOWN}`, "delivered"],
  [`${KNOWN}; t local=`, "unknown at a t: `t` has no fixed local address"],
  [`${KNOWN}; b: t local=`, "unknown at b t: `t` has no fixed local address"],
  [
    `${NEIGHBOUR}; fdb 12 dev=t dst=10.0.1.2`,
    "lost at a t: forwarding is disabled on `t`, and the destination is not local",
  ],
  [
    `${NEIGHBOUR}; fdb 12 dev=t dst=fd00::2`,
    "unknown at a t: a tunnel that carries IPv4 over IPv6 is not modelled",
  ],
  [`${NEIGHBOUR}; fdb 12 dev=t dst=10.9.0.2`, "loop"],
  [`${KNOWN}; r: issue script; sysctl ip_forward=1`, "unknown at r e0: script"],
  [
    `${KNOWN}; route blackhole 10.0.2.2`,
    "lost at a: a route or rule of type blackhole matches the destination",
  ],
  [`${KNOWN}; b: t vxlan=2; u other=tun`, "lost at b t: no VXLAN interface has this VNI and port"],
  [`${KNOWN}; b: t port=4789`, "lost at b t: no VXLAN interface has this VNI and port"],
  [`${KNOWN}; b: t down`, "lost at b t: no VXLAN interface has this VNI and port"],
  [`${KNOWN}; b: t local=fd00::2`, "lost at b t: no VXLAN interface has this VNI and port"],
  [`${KNOWN}; b: t other=vxlan`, "unknown at a t: interface `t` is not modelled"],
  [`${KNOWN}; b: t mac=11`, "lost at b t: the frame has the receiver's own address as its source"],
  [
    `${KNOWN}; b: t mac=13`,
    "lost at b t: the frame is addressed to 52:00:00:00:00:0c, but the interface has 52:00:00:00:00:0d",
  ],
  [`${KNOWN}; -t nat -A OUTPUT -p udp -j REDIRECT`, "lost"],
  [
    `${KNOWN}; -t mangle -A POSTROUTING -i t -j DROP`,
    "lost at a e0: `udp 10.0.1.2:45678 > 10.0.2.2:8472` is dropped (datagram)",
  ],
  [
    `${KNOWN}; b: -t mangle -A INPUT -p udp -j MARK --set-mark 1; -A INPUT -i t -m mark --mark 1 -j DROP`,
    "lost at b t: `icmp 10.9.0.1 > 10.9.0.2` is dropped (echo-request)",
  ],
])("A ping through VXLAN, with `%s`", (text, expected) => {
  expect(ending(trace(fleet(ROUTED, ENDS, text), "a 10.9.0.2"))).toEqual(expected);
});

it("The trace of a tunnel has the inner hop, and then the outer ones", () => {
  const { hops } = trace(fleet(ROUTED, ENDS, KNOWN), "a 10.9.0.2");
  expect(
    hops
      .slice(0, 8)
      .map(({ host, link, decision }) => `${host} ${link} ${decision}`)
      .join(", "),
  ).toBe("a t send, a t send, a e0 send, a e0 resolve, r e1 forward, r e1 resolve, b e0 accept, b t accept");
});

it.each([
  ["10.0.0.2", 134, true],
  ["fd00::2", 154, false],
])("An outer packet to %s has %i bytes, and may be fragmented: %s", (to, packetBytes, mayFragment) => {
  const inner = { packetBytes: 84, mayFragment: !mayFragment, isCut: true, carrying: "reply" } as const;
  const walk = { ...walkIn(fleet(mayFragment ? PAIR : PAIR6)), ...inner };
  const send: SendUnderlay = (outer) => {
    expect(outer).toMatchObject({
      packetBytes,
      mayFragment,
      isCut: false,
      carrying: "tunnel",
      tunnels: [packetBytes - 84],
    });
    return { kind: "lost" };
  };
  expect(sendOuter(walk, send, { host: 0, source: null, destination: ip(to) }, 50)).toEqual({ kind: "lost" });
  expect(walk).toMatchObject({ ...inner, tunnels: [] });
});

it.each([
  [7, "lost"],
  [8, "loop"],
])("Inside %i tunnels, one more that drops the packet gives: %s", (length, kind) => {
  const walk = { ...walkIn(fleet(PAIR)), tunnels: Array.from({ length }, () => 50) };
  expect(
    sendOuter(walk, () => ({ kind: "lost" }), { host: 0, source: null, destination: ip("10.0.0.2") }, 50),
  ).toEqual({ kind });
});

it.each([
  ["", "delivered"],
  ["a: e0 mtu=1400", "delivered,lost"],
  ["r: e1 mtu=1400; b: e0 mtu=1400", "delivered,lost"],
  ["a: e0 mtu=1349", "lost"],
])("Full-size packets through VXLAN over IPv6, with `%s`: %s", (text, expected) => {
  const site = fleet(SIX, text);
  expect(trace(site, "a fd09::2", { size: "full" }).verdicts.join()).toEqual(expected);
});

it.each([
  [1349, false, [[null, null]]],
  [
    1350,
    false,
    [
      [null, null],
      [null, 1280],
    ],
  ],
  [
    1350,
    true,
    [
      [null, null],
      [1280, null],
    ],
  ],
])(
  "An outer MTU of %i may reach the inner sender (which may fragment: %s)",
  (tooBig, mayFragment, expected) => {
    const seen = everyWalk(fleet(PAIR6), (walk) => {
      passOnTooBig(Object.assign(walk, { tooBig, mayFragment }), 70);
      return [walk.tooBig, walk.pathMtu];
    });
    expect(seen).toEqual(expected);
  },
);

it.each([
  [0, 1401, null, 1350],
  [0, 1401, 1300, 1300],
  [0, 1400, null, null],
  [1, 1401, null, null],
])(
  "Host %i with an outer packet of %i bytes changes the sender's path MTU from %s to %s",
  (host, outerBytes, pathMtu, expected) => {
    const walk = {
      ...walkIn(fleet(PAIR)),
      pathMtu,
      tunnels: [50],
      measured: { sender: 0, bytes: 1, replyBytes: 1, mayFragment: false },
    };
    noteTunnelMtu(walk, host, { outerBytes, mtu: 1400 });
    expect([walk.pathMtu, walk.tooBig]).toEqual([expected, null]);
  },
);

describe("An overlay's table", () => {
  const nodes = ["a", "b", "gone"].map((name, index) => ({
    host: hostId(name),
    subnet: net(`10.42.${index + 1}.0/24`),
    mac: macOf(11 + index),
    address: ip(`10.0.0.${index + 1}`),
  }));
  const NODES =
    "t vxlan=1 local=10.0.0.1 mac=11 10.42.1.0/32; b: t vxlan=1 local=10.0.0.2 mac=12 10.42.2.0/32; a:";

  function cluster(backend: "vxlan" | "host-gw", text = "", address = "10.0.0.2"): Snapshot {
    const overlay = {
      table: { backend, nodes },
      link: linkName(backend === "vxlan" ? "t" : "e0"),
      apart: [],
      source: null,
    };
    const owners = {
      service: null,
      podNetworks: [],
      virtualAddresses: [],
      announced: { link: linkName("e0"), ip: ip(address) },
    };
    return changeHost(
      mapHosts(fleet(PAIR, NODES, text), (host) => ({ ...host, overlay })),
      "b",
      () => ({ owners }),
    );
  }

  it.each([
    ["", "delivered"],
    ["fdb 12 dev=t dst=10.0.0.9", "lost at a e0: no ARP reply for `10.0.0.9` (requested by `10.0.0.1`)"],
    [
      "neigh 10.42.2.0 lladdr 13 dev t",
      "lost at a e0: no ARP reply for `10.0.0.3` (requested by `10.0.0.1`)",
    ],
    ["neigh 10.42.2.0 lladdr 14 dev t", "lost at a t: `t` has no FDB entry for 52:00:00:00:00:0e"],
    [
      "route 10.42.2.0 via 10.42.2.1 dev t",
      "lost at a t: there is no ARP entry for `10.42.2.1`, and ARP requests on `t` reach no host",
    ],
    [
      "u vxlan=1 local=10.0.0.1; route 10.42.2.0 dev u",
      "lost at a u: there is no ARP entry for `10.42.2.0`, and ARP requests on `u` reach no host",
    ],
    [
      "u vxlan=1 local=10.0.0.1; route 10.42.2.0 dev u; neigh 10.42.2.0 lladdr 12 dev u",
      "lost at a u: `u` has no FDB entry for 52:00:00:00:00:0c",
    ],
  ])("supplies the entries of its link that `%s` does not replace", (text, expected) => {
    expect(ending(trace(cluster("vxlan", text), "a 10.42.2.0"))).toEqual(expected);
  });

  it.each([
    [["10.0.0.2", "10.0.0.2"], "e0 down", 1, "10.0.0.2"],
    [["10.0.0.2"], "e0 down", 2, "10.0.0.3"],
    [["10.0.0.7"], "", 1, "10.0.0.7"],
    [["10.5.0.7"], "", 1, "none 10.5.0.7"],
    [["10.0.0.2", "10.0.0.7"], "", 1, "10.0.0.2 10.0.0.7 10.0.0.2"],
    [["10.0.0.2", "10.0.0.7"], "e0 down", 1, "none 10.0.0.2 none 10.0.0.7 none 10.0.0.2"],
  ])(
    "under host-gw, if `b` announces %j and with `%s`, gives row %i the gateways %s",
    (addresses, text, row, expected) => {
      const world = worldOf(
        ...addresses.map((address, stage) =>
          cluster("host-gw", `${text}; b: sysctl ip_forward=${stage}`, address),
        ),
      );
      const heard = everyWalk(world, (walk) => sure(receiveGateways(walk, 0))(sure(nodes[row])));
      expect(heard.map((address) => (address === null ? "none" : formatIp(address))).join(" ")).toEqual(
        expected,
      );
      expect(receiveGateways(walkIn(cluster("vxlan")), 0)).toBeUndefined();
    },
  );
});

describe("WireGuard", () => {
  type End = Partial<WireguardPeer> | null;
  const endpoint = (address: string, port = 51) => ({ endpoint: { address: ip(address), port } });

  /** Each host also has an unused interface, and a peer with a wider network. */
  function site(text: string, a: End, b: End): Snapshot {
    const linksOf = (key: string, other: string, address: string, more: End): Partial<Host> => {
      const peer = {
        key: other,
        hasPresharedKey: false,
        isKeptAlive: false,
        allowed: [net("10.9.0.0/24")],
        ...endpoint(address),
      };
      const peers = [
        { ...peer, key: "wide", isKeptAlive: true, endpoint: null, allowed: [net("10.0.0.0/8")] },
        { ...peer, ...more },
      ];
      const link = { name: linkName("w"), key, port: 51, mark: 0, peers };
      return more === null
        ? {}
        : { wireguard: [{ ...link, name: linkName("u"), key: "unused", peers: [] }, link] };
    };
    const plain = fleet(
      ROUTED,
      "b: w other=wireguard 10.9.0.2/24; u; a: w other=wireguard 10.9.0.1/24; u",
      text,
    );
    return changeHost(
      changeHost(plain, "a", () => linksOf("A", "B", "10.0.2.2", a)),
      "b",
      () => linksOf("B", "A", "10.0.1.2", b),
    );
  }

  it.each<[string, End, End, string]>([
    ["w other=tun", {}, { endpoint: null }, "delivered"],
    ["t other=tun; route 10.9.0.2 dev t", {}, {}, "unknown at a t: interface `t` is not modelled"],
    [
      "",
      null,
      {},
      "unknown at a w: the peers of `w` are known only from live state: run `pointsman collect`, which needs root and `wg` on the host",
    ],
    ["", {}, null, "unknown at a w: `wireguard.txt` of `b` is missing"],
    ["b: w other=", {}, null, "lost at b e0: no WireGuard interface has this key and port"],
    ["b: w down", {}, {}, "lost at b e0: no WireGuard interface has this key and port"],
    ["", endpoint("10.0.2.2", 52), {}, "lost at b e0: no WireGuard interface has this key and port"],
    ["", { key: "C" }, {}, "lost at b e0: no WireGuard interface has this key and port"],
    ["", {}, { allowed: [] }, "lost at b w: `10.9.0.1` is not in the AllowedIPs of the sending peer"],
    [
      "",
      {},
      { hasPresharedKey: true },
      "lost at b w: the handshake fails: only one of the two peers has a preshared key",
    ],
    ["", { endpoint: "ipv6" }, {}, "unknown at a w: the peer of `10.9.0.2` is reached over IPv6"],
    [
      "",
      { endpoint: null },
      {},
      "lost at a w: the peer for `10.9.0.2` has no endpoint, so it must connect first",
    ],
    ["", { endpoint: null }, { isKeptAlive: true }, "delivered"],
    [
      "",
      { endpoint: null },
      { isKeptAlive: true, endpoint: "ipv6" },
      "lost at a w: the peer for `10.9.0.2` has no endpoint, so it must connect first",
    ],
    [
      "",
      { endpoint: null },
      { isKeptAlive: true, ...endpoint("10.0.2.1") },
      "lost at a w: the peer for `10.9.0.2` has no endpoint, so it must connect first",
    ],
    ["", endpoint("10.0.1.1"), {}, "unknown at r e0: no WireGuard interface has this key and port"],
    [
      "r: -t nat -A PREROUTING -i e0 -j DNAT --to-destination 10.0.2.2",
      endpoint("10.0.1.1"),
      {},
      "delivered",
    ],
    [
      "r: -t nat -A POSTROUTING -j MASQUERADE; -A FORWARD -i e1 -j DROP",
      {},
      {},
      "lost-reply at r e0: `udp 10.0.2.2:51 > 10.0.1.2:51` is dropped (datagram, state established)",
    ],
  ])("with `%s` and the peers %j and %j", (text, a, b, expected) => {
    expect(ending(trace(site(text, a, b), "a 10.9.0.2"))).toEqual(expected);
  });

  it("names the peer in the trace, and doubts a foreign endpoint of the first host too", () => {
    const { verdict, hops } = trace(site("", {}, endpoint("10.0.2.1")), "b 10.9.0.1");
    expect([verdict, hops[1]?.rule]).toEqual(["unknown", "wireguard peer"]);
  });
});

it("In a VRF, a tunnel and a UDP socket are unknown, even where TCP is accepted", () => {
  const host = compiled("v vrf=7; e0 master=v; t vxlan=1 lower=e0; sysctl tcp_l3mdev_accept=1");
  const packet = { source: ipv4(1), destination: ipv4(2), isError: false };
  const packets = [
    packet,
    ...(["tcp", "udp"] as const).map((protocol) => ({
      ...packet,
      header: firstTo({ protocol, number: 80 }),
    })),
  ];
  expect(packets.map((each) => doubtSocket(host, linkOn(host), each)?.kind)).toEqual([
    undefined,
    undefined,
    "unknown",
  ]);
  expect(doubtTunnel(host, linkOn(host, "t"))?.why).toBe(
    "the tunnel `t` through the VRF `v` is not modelled",
  );
});

it.each([
  ["", "delivered"],
  ["b: tunl0 other=gre", "lost at b e0: `tunl0` is not up here"],
  ["route blackhole 10.0.0.2", "lost at a: a route or rule of type blackhole matches the destination"],
])("A ping through IPIP, with `%s`", (text, expected) => {
  const result = trace(
    fleet(
      PAIR,
      "b: tunl0 other=ipip 10.9.0.2/32; a: tunl0 other=ipip; route 10.9.0.2 via 10.0.0.2 dev tunl0 onlink",
      text,
    ),
    "a 10.9.0.2",
  );
  expect(ending(result)).toEqual(expected);
  expect(result.hops[1]?.rule).toBe("ipip");
});

it("A tunnel does not end at a pod", () => {
  expect(
    trace(
      fleet(
        ROUTED,
        ENDS,
        NEIGHBOUR,
        "fdb 12 dev=t dst=10.42.0.5; r: route default via 10.0.2.2; b: cni0 bridge 10.42.0.1/24; sysctl ip_forward=1",
      ),
      "a 10.9.0.2",
    ).verdict,
  ).toBe("lost");
});
