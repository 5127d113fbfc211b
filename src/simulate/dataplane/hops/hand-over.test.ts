import { describe, expect, it } from "vitest";
import { linkName, type VirtualServer } from "#model/index.js";
import { formatIp, linkLocalOf } from "#model/ip/index.js";
import { ip, net } from "../../../../test/builders/fleet-builder.js";
import { changeHost, fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import {
  changeFirewall,
  ending,
  everyWalk,
  linkOn,
  PAIR,
  PAIR6,
  ROUTED,
  trace,
  walkIn,
  worldOf,
} from "../../../../test/builders/walk-builder.js";
import { type FlowKey, walkFlow } from "../flows/flow.js";
import { hold, release } from "../netfilter/hold.js";
import type { Sending } from "../walk/packet.js";
import { cachedMac, stateOf } from "../walk/walk.js";
import { departPacket } from "./depart.js";
import { podAt, podBehind } from "./pods.js";
import { receivePacket } from "./receive.js";
import { walkPacket } from "./walk-packet.js";

const NODE = `${PAIR} cni0 bridge 10.42.0.1/24; veth0 master=cni0; sysctl ip_forward=1; b: route default via 10.0.0.1; a:`;
const NODE6 = `${PAIR6} cni0 bridge fd42::1/64; veth0 master=cni0; sysctl conf.all.forwarding=1; b: route default via fd00::1 dev e0; a:`;
const ROUTED_POD = "cali0123456789a; route 10.44.0.5 dev cali0123456789a";
const dnat = (to: string) => `-t nat -A PREROUTING -j DNAT --to-destination ${to}`;
const dropType = (chain: string, type: number) =>
  `-A ${chain} -p ipv6-icmp -m icmp6 --icmpv6-type ${type} -j DROP`;

it.each([
  ["", "10.0.0.9@a 10.0.0.2", "lost at a: the host has no interface to a pod at `10.0.0.9`"],
  [
    "route default via 10.42.0.5",
    "a 8.8.8.8",
    "lost at a cni0: no ARP reply for `10.42.0.5` (requested by `10.42.0.1`)",
  ],
  ["chain ip forward drop; unread-filter bridged", "10.42.0.5@a 10.42.0.5", "delivered"],
  [
    "unread-filter bridged",
    "10.42.0.5@a 10.42.0.6",
    "unknown at a: unread Assuming that the packet passes unchanged",
  ],
  [
    "unread-filter bridged",
    "10.42.0.5@a 10.0.0.2",
    "unknown at a e0: unread Assuming that the packet passes unchanged",
  ],
  ["unread-filter", "10.42.0.5@a 10.42.0.6", "delivered"],
  [
    dnat("10.42.0.5"),
    "10.42.0.5@a 10.43.0.1",
    "lost at a cni0: the packet comes back to the pod with its own address as the source",
  ],
  [
    `${ROUTED_POD}; ${dnat("10.44.0.5")}`,
    "10.44.0.5@a 10.43.0.1",
    "lost at a cali0123456789a: the packet comes back to the pod with its own address as the source",
  ],
  [
    `${ROUTED_POD}; route 10.44.0.0/24 dev cali0123456789a`,
    "a 10.44.0.6",
    "lost at a cali0123456789a: no ARP reply for `10.44.0.6` (requested by `10.0.0.1`)",
  ],
  [`${ROUTED_POD}; chain bridge input drop; chain bridge output drop`, "10.44.0.5@a 10.0.0.2", "delivered"],
  [`${dnat("10.42.0.6")}; chain bridge input drop`, "10.42.0.5@a 10.43.0.1 tcp", "delivered"],
  [
    `${dnat("10.0.0.2")}; chain bridge input drop`,
    "10.42.0.5@a 10.42.0.6",
    "lost at a veth0: `icmp 10.42.0.5 > 10.0.0.2` is dropped (echo-request, state new)",
  ],
  [
    `${dnat("10.0.0.1")}; chain bridge input drop`,
    "10.42.0.5@a 10.42.0.6",
    "lost at a veth0: `icmp 10.42.0.5 > 10.0.0.1` is dropped (echo-request, state new)",
  ],
  [dnat("10.0.0.2"), "10.42.0.5@a 10.42.0.6 tcp", "delivered"],
  [
    "chain bridge output drop",
    "b 10.42.0.5",
    "lost at a veth0: `icmp 10.0.0.2 > 10.42.0.5` is dropped (echo-request)",
  ],
  [
    "chain ip postrouting drop",
    "b 10.42.0.5",
    "lost at a cni0: `icmp 10.0.0.2 > 10.42.0.5` is dropped (echo-request)",
  ],
])("On a node with `%s`, the flow `%s`", (text, flow, expected) => {
  expect(ending(trace(fleet(NODE, text), flow))).toEqual(expected);
});

it.each([
  ["", "fd42::5@a fd00::2", "delivered"],
  [
    dropType("INPUT", 135),
    "fd42::5@a fd00::2",
    "lost at a cni0: `icmpv6 fd42::5 > ff02::1:ff00:1` is dropped (neighbour-solicitation)",
  ],
  [
    dropType("OUTPUT", 136),
    "fd42::5@a fd00::2",
    "lost at a cni0: `icmpv6 fd42::1 > fd42::5` is dropped (neighbour-advertisement)",
  ],
  [
    dropType("OUTPUT", 135),
    "a fd42::5",
    "lost at a cni0: `icmpv6 fd42::1 > ff02::1:ff00:5` is dropped (neighbour-solicitation)",
  ],
  [dropType("OUTPUT", 135), "fd42::5@a fd42::1", "delivered"],
  [dropType("INPUT", 135), "fd42::5@a fd42::6", "delivered"],
  [
    dropType("FORWARD", 135),
    "fd42::5@a fd42::6",
    "lost at a cni0: `icmpv6 fd42::5 > ff02::1:ff00:6` is dropped (neighbour-solicitation)",
  ],
  [dropType("FORWARD", 135), "fd42::5@a fd42::5", "delivered"],
  [
    "e0 fd42::9/128",
    "fd42::5@a fd42::9",
    "lost at a cni0: no neighbour advertisement for `fd42::9` (requested by a pod)",
  ],
])("On an IPv6 node with `%s`, the flow `%s`", (text, flow, expected) => {
  expect(ending(trace(fleet(NODE6, text), flow))).toEqual(expected);
});

it("The trace names both pods, and the path their node once", () => {
  const { hops, path } = trace(fleet(NODE), "10.42.0.5@a 10.42.0.6");
  expect(hops.slice(0, 2).map(({ decision, why }) => `${decision} ${why}`)).toEqual([
    "send `10.42.0.6` from `10.42.0.5`",
    "accept `10.42.0.6` is assumed to be a running pod",
  ]);
  expect([path, trace(fleet(NODE), "b 10.42.0.6").path]).toEqual([["a"], ["a"]]);
});

it("Any bridge has pods in the host's pod networks, but none at link-local addresses", () => {
  const owners = {
    service: null,
    virtualAddresses: [],
    announced: null,
    podNetworks: [net("fd42::/64"), net("fe80::/64")],
  };
  const world = worldOf(changeHost(fleet("e0 bridge fd42::1/64 fd43::1/64"), "a", () => ({ owners })));
  const state = stateOf(walkIn(world), 0);
  expect(
    ["fd42::5", "fd43::5", "fe80::5"].map(
      (address) => podBehind(world, state, linkOn(state), ip(address)) !== null,
    ),
  ).toEqual([true, false, false]);
});

it.each([
  [
    "e0 on=tap; b: br0 bridge; p0 on=tap master=br0; p1 on=lan master=br0; chain bridge forward mark; -A INPUT -m mark --mark 1 -j DROP; sysctl conf.all.arp_ignore=1",
    "lost b e0",
  ],
  [
    `e0 on=tap; s: br0 bridge 10.0.0.3/24; p0 on=tap master=br0; p1 on=lan master=br0; ${dnat("10.0.0.3")}; -A INPUT -j DROP`,
    "lost s br0",
  ],
])("A packet keeps what a bridge has done to it on the same host: `%s`", (text, expected) => {
  const { verdict, hops } = trace(fleet(PAIR, text), "a 10.0.0.2");
  expect(`${verdict} ${hops.at(-1)?.host} ${hops.at(-1)?.link}`).toEqual(expected);
});

it("Each unread firewall is asked about the ports of its own bridge", () => {
  const bridge = (name: string, from: string, to: string) =>
    `${name}: br0 bridge; ${from} on=${from} master=br0; ${to} on=${to} master=br0; unread-filter bridged`;
  const walk = walkIn(fleet(PAIR, "e0 on=c0", bridge("s", "c0", "c1"), bridge("t", "c1", "lan")));
  walkPacket(walk, { host: 0, source: null, destination: ip("10.0.0.2") });
  expect(walk.questions.map(({ host, ports }) => `${host} ${ports}`)).toEqual(["2 c0,c1", "3 c1,lan"]);
});

it.each([
  [PAIR, "10.0.0.1 10.0.0.2", "10.0.0.1"],
  [`${PAIR} e1 10.5.0.1/32`, "10.5.0.1 10.0.0.2", "10.5.0.1 10.0.0.1"],
  [`${PAIR} e1 10.5.0.1/32`, "10.5.0.1 10.0.0.1", "10.5.0.1"],
  ["e0 10.0.0.1/24,link", "10.0.0.1 10.0.0.2", "10.0.0.1"],
  [`${PAIR6} e0 fd08::1/64; route default via fd00::2 dev e0`, "fd00::1 fd09::9", "fd00::1 fd08::1"],
])("In `%s`, an unread firewall may let `%s` leave from %s", (text, packet, expected) => {
  const [source = null, destination] = packet.split(" ").map(ip);
  const sources = everyWalk(fleet(text, "unread-filter"), (walk) => {
    const sent = departPacket(
      { ...walk, followsFilters: true },
      { host: 0, source, destination: sure(destination) },
    );
    return formatIp(sure(sent.kind === "leaves" ? sent.packet : sent.way.packet).source);
  });
  expect(sources.join(" ")).toEqual(expected);
});

it.each([
  ["", "a", "10.0.2.2", "delivered r,b"],
  ["", "r", "10.0.2.2", "delivered b"],
  ["", "a", "10.0.2.1", "delivered r"],
  ["", "a", "10.7.0.1", "lost r"],
  ["rule 5 to=10.7.0.0/24 unmodelled", "a", "10.7.0.1", "unknown r"],
  ["-t mangle -A OUTPUT -j MARK --set-mark 1", "a", "10.0.2.2", "delivered r,b"],
])("With `%s`, IPVS sends a connection from `%s` to the server %s: %s", (text, from, server, expected) => {
  const servers = [{ address: ip(server), port: 8080, isTranslated: true }];
  const service: VirtualServer = {
    address: ip("10.0.1.1"),
    port: { protocol: "tcp", number: 80 },
    servers,
    source: { file: "f", line: 1, column: 1 },
  };
  const site = changeFirewall(fleet(ROUTED, "chain ip input accept", text), "r", {
    virtualServers: [service],
  });
  const { verdict, path } = trace(site, `${from} 10.0.1.1 tcp`);
  expect(`${verdict} ${path}`).toEqual(expected);
});

describe("A router that sends a packet back into its link", () => {
  const DETOUR = `${PAIR} route 10.0.0.2 via 10.0.0.3; r: e0 on=lan 10.0.0.3/24; sysctl ip_forward=1`;
  const DETOUR6 = `${PAIR6} route fd00::2/128 via fd00::3 dev e0; r: e0 on=lan mac=3 fd00::3/64; sysctl conf.all.forwarding=1`;

  it.each<[string, Partial<Sending>, number, boolean]>([
    ["", {}, 1, true],
    ["unread-filter", {}, 1, true],
    ["sysctl conf.all.send_redirects=0 conf.e0.send_redirects=0 conf.e0.rp_filter=1", {}, 0, false],
    ["route 10.0.0.1 via 10.0.0.2", {}, 0, false],
    ["chain ip output drop", {}, 1, false],
    ["a: sysctl conf.all.accept_redirects=0 conf.e0.accept_redirects=0", {}, 1, false],
    ["a: rule 5 from=10.0.0.1/32 to=10.0.0.2/32 blackhole", {}, 1, false],
  ])(
    "with `%s` and %j reports %i redirects, and the sender resolves the new next hop: %s",
    (text, more, ...expected) => {
      const walk = walkIn(fleet(DETOUR, text));
      walkPacket(walk, { host: 0, source: null, destination: ip("10.0.0.2"), ...more });
      expect([
        walk.redirects.length,
        cachedMac(walk, 0, linkOn(stateOf(walk, 0)), ip("10.0.0.2")) !== null,
      ]).toEqual(expected);
      expect([walk.questions.filter(({ carrying }) => carrying === "error"), walk.concurrentFrom]).toEqual([
        [],
        Number.POSITIVE_INFINITY,
      ]);
    },
  );

  it("does not redirect the sender of an error", () => {
    const walk = walkIn(fleet(DETOUR));
    walkPacket(walk, { host: 0, source: null, destination: ip("10.0.0.2"), isError: true });
    expect(cachedMac(walk, 0, linkOn(stateOf(walk, 0)), ip("10.0.0.2"))).toBeNull();
  });

  it.each([
    ["", ["r"]],
    ["route fd00::2/128 via fd00::2 dev e0", undefined],
  ])("in IPv6 with `%s` has the redirects of %j in the result", (text, expected) => {
    expect(trace(fleet(DETOUR6, text), "a fd00::2").redirects?.map(({ host }) => host)).toEqual(expected);
  });
});

it("A packet on a link that its host lacks is unknown", () => {
  const packet = { source: ip("10.0.0.2"), destination: ip("10.0.0.1"), isError: false };
  expect(receivePacket(walkIn(fleet(PAIR)), { host: 0, link: linkName("gone") }, packet)).toEqual({
    kind: "end",
    end: "unknown",
  });
});

it.each([
  ["10.0.0.1", "", "prerouting input"],
  ["10.0.0.2", "", "prerouting forward postrouting"],
  ["10.43.0.1", dnat("10.42.0.6"), "prerouting forward postrouting"],
  [
    "10.43.0.1",
    `cbr0 bridge 10.45.0.1/24; veth1 master=cbr0; ${dnat("10.45.0.6")}`,
    "prerouting forward postrouting",
  ],
])("A pod's packet to %s, with `%s`, meets each hook once: %s", (to, text, expected) => {
  const walk = walkIn(
    fleet(
      NODE,
      text,
      ...["prerouting", "input", "forward", "postrouting"].map((hook) => `chain ip ${hook} unknown`),
    ),
  );
  walkPacket(walk, { host: 0, source: null, destination: ip(to), pod: ip("10.42.0.5") });
  expect(walk.questions.map(({ reason }) => reason.split(" ").at(-1)).join(" ")).toEqual(expected);
});

it("A frame that DNAT keeps in its bridge is bridged, with its pod's MAC address and without a redirect", () => {
  const walk = walkIn(fleet(NODE, dnat("10.42.0.6"), "unread-filter"));
  const held = {
    ...sure(hold(walk, 0, { source: ip("10.42.0.5"), destination: ip("10.42.0.6"), isError: false })),
    isDiverted: true,
    incomingPort: linkName("veth0"),
  };
  expect(receivePacket(walk, { host: 0, link: linkName("cni0"), held }, release(held))).toMatchObject({
    kind: "forward",
    isRedirecting: false,
  });
  expect(walk.questions.map(({ hook }) => hook)).toEqual(["bridge"]);
  const site = fleet(
    NODE,
    dnat("10.42.0.6"),
    `-A FORWARD -d 10.42.0.6 -m mac --mac-source ${macOf(9)} -j DROP`,
  );
  expect(trace(site, "10.42.0.5@a 10.43.0.1").verdict).toBe("unknown");
});

it.each([
  ["", "fd42::5", "accepted"],
  [dnat("fd42::5"), "fd43::1", "accepted"],
  [`${dnat("fd42::6")}; sysctl conf.all.forwarding=0`, "fd43::1", "accepted"],
  ["sysctl conf.all.forwarding=0; route fd43::/64 dev cni0; chain ip input accept", "fd43::1", "lost"],
])("With `%s`, an IPv6 pod's packet to %s is %s", (text, to, expected) => {
  const way = walkPacket(walkIn(fleet(NODE6, text)), {
    host: 0,
    source: null,
    destination: ip(to),
    pod: ip("fd42::5"),
  });
  expect([way.end, way.isLocal, way.packet?.isError ?? false]).toEqual([expected, false, false]);
});

it("A routed IPv6 pod asks for its node's link-local address", () => {
  const site = fleet(
    NODE6,
    "cali0123456789a mac=7; route fd44::5/128 dev cali0123456789a",
    dropType("INPUT", 135),
  );
  expect(ending(trace(site, "fd44::5@a fd00::2"))).toContain("fd44::5 > ff02::1:ff00:7");
});

it("A pod asks for the address of its node that it sends to", () => {
  const site = fleet(NODE6, "cni0 fd42::2/64", dropType("INPUT", 135));
  for (const last of [1, 2])
    expect(ending(trace(site, `fd42::5@a fd42::${last}`))).toContain(`> ff02::1:ff00:${last}`);
});

it.each([
  ["cni0 bridge 10.42.0.1/24 10.43.0.1/24", "10.43.0.5", true],
  ["cni0 bridge 10.42.0.1/24; route default dev cni0", "10.41.0.5", false],
  ["cilium_host 10.42.0.1/24 10.43.0.1/24", "10.43.0.5", true],
  ["cilium_host 10.42.0.1/24", "10.42.0.1", false],
  ["veth0; e0; route 10.42.0.5 dev e0 table 7; route default dev veth0", "10.42.0.5", false],
  ["e0", "10.42.0.5", false],
])("With `%s`, %s is a pod: %s", (text, address, expected) => {
  const walk = walkIn(fleet(text));
  expect(podAt(walk.world, stateOf(walk, 0), ip(address)) !== null).toEqual(expected);
});

it.each(["", "chain ip input accept"])(
  "A router with `%s` undoes what its unread firewall has masqueraded",
  (text) => {
    const site = fleet(ROUTED, "unread-filter", text, "b: route blackhole 10.0.1.0/24");
    const walked = (more: Partial<FlowKey>) =>
      everyWalk(site, (walk) => walkFlow(walk, { host: 0, to: ip("10.0.2.2"), ...more }).verdict);
    expect([walked({}), walked({ followsFilters: true })]).toEqual([
      ["lost-reply"],
      ["lost-reply", "delivered"],
    ]);
  },
);

it.each([
  ["r", "10.0.2.2", "forward request e0 e1,forward reply e1 e0"],
  ["r", "8.8.8.8", "in request e0 undefined"],
  ["b", "10.0.2.2", "in request e0 undefined,out reply undefined e0"],
])("An unread firewall on `%s` is asked about a ping to %s: %s", (host, to, expected) => {
  const { questions } = walkFlow(walkIn(fleet(ROUTED, `${host}: unread-filter`)), { host: 0, to: ip(to) });
  expect(
    questions
      .map(
        ({ hook, carrying, incoming, outgoing }) => `${hook} ${carrying} ${incoming?.name} ${outgoing?.name}`,
      )
      .join(),
  ).toEqual(expected);
});

it("A flow does not depend on the stages of a bystander, or of a bridge without rules", () => {
  const site = `${PAIR} e0 on=tap; chain ip input accept; c: e0 on=lan; s: br0 bridge; p0 on=tap master=br0; p1 on=lan master=br0`;
  const world = worldOf(fleet(site), fleet(site, "sysctl ip_forward=1; c: sysctl ip_forward=1"));
  expect(
    everyWalk(world, (walk) => [walkFlow(walk, { host: 0, to: ip("10.0.0.2") }).verdict, walk.support]),
  ).toEqual([["delivered", []]]);
});

it("An IPv6 redirect comes from a link-local address, and makes its receiver resolve nothing", () => {
  const router = linkLocalOf(macOf(3));
  const walk = walkIn(
    fleet(
      PAIR6,
      `route fd00::2/128 via ${router} dev e0; r: e0 on=lan mac=3 fd00::3/64; sysctl conf.all.forwarding=1`,
    ),
  );
  walkPacket(walk, { host: 0, source: null, destination: ip("fd00::2") });
  expect([walk.redirects.length, cachedMac(walk, 0, linkOn(stateOf(walk, 0)), ip("fd00::2"))]).toEqual([
    1,
    null,
  ]);
});

it.each([
  ["sysctl conf.all.rp_filter=1", "10.0.2.2"],
  ["route 10.0.1.2 via 10.0.1.9", "10.0.1.7"],
])("A router with `%s` forwards to %s without a redirect", (text, to) => {
  const walk = walkIn(fleet(ROUTED, text));
  const received = receivePacket(
    walk,
    { host: 2, link: linkName("e0") },
    { source: ip("10.0.1.2"), destination: ip(to), isError: false },
  );
  expect([received, walk.redirects]).toMatchObject([{ isRedirecting: false }, []]);
});
