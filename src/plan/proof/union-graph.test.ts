import { describe, expect, it } from "vitest";
import { type FdbEntry, linkName, viewOf } from "#model/index.js";
import { IPV6, mac } from "#model/ip/index.js";
import { buildSnapshotWorld, buildWorld, evaluateFlow } from "#simulate/dataplane/index.js";
import { routedIpv6 } from "../../../test/builders/firewall-builder.js";
import {
  buildSnapshot,
  flannelType,
  type HostSketch,
  ip,
  type SnapshotSketch,
} from "../../../test/builders/fleet-builder.js";
import { A_TO_B, inStage, vary } from "../../../test/builders/routed-variants.js";
import { isDeliveredByUnion } from "./union-graph.js";

const B_MAC = "02:00:00:00:00:0b" as FdbEntry["mac"];

/** a on s, b on t, joined by h's bridge, which remembers b at this port. */
function isCertified(port: string): boolean {
  const mac = "02:00:00:00:09:01";
  const bridge = {
    br0: { type: { kind: "bridge", isVlanAware: false } as const, mac },
    e0: { on: "s", master: "br0", mac },
    e1: { on: "t", master: "br0", mac },
  };
  const entry = {
    mac: B_MAC,
    link: linkName(port),
    master: linkName("br0"),
    vlan: null,
    remote: null,
    isPermanent: false,
  };
  const world = buildSnapshotWorld(
    buildSnapshot({
      a: { links: { e0: { on: "s", addresses: ["10.0.0.1/24"] } } },
      b: { links: { e0: { on: "t", addresses: ["10.0.0.2/24"], mac: B_MAC } } },
      h: { links: bridge, fdb: [entry] },
    }),
  );
  return isDeliveredByUnion(world, { host: 0, to: ip("10.0.0.2") }, { left: 1e5 });
}

it("a flow is certified through a bridge with correct entries, but not by a memoryless graph if an entry is wrong", () => {
  expect([isCertified("e1"), isCertified("e0")]).toEqual([true, false]);
});

describe("A flow that may be lost is not certified", () => {
  const a: HostSketch = {
    links: { e0: { on: "near", addresses: ["10.0.0.1/24"] } },
    routes: ["default via 10.0.0.3"],
  };
  const far = { e0: { on: "far", addresses: ["10.9.0.9/24"] } };
  const b: HostSketch = { links: far, routes: ["default via 10.9.0.3"] };
  const router = (near: string): HostSketch => ({
    links: { e0: { on: "near", addresses: [near] }, e1: { on: "far", addresses: ["10.9.0.3/24"] } },
    sysctls: { ip_forward: 1 },
  });
  const r = router("10.0.0.3/24");
  const sysctls = { icmp_echo_ignore_all: 1 };
  const mute = {
    ...r,
    routes: ["blackhole 10.0.0.1/32"],
    sysctls: { ip_forward: 1, "conf.e1.arp_ignore": 8 },
  };

  it.each<[string, string, SnapshotSketch]>([
    ["where its target ignores echoes", "10.9.0.9", { b: { ...b, sysctls } }],
    ["where a host that ignores echoes asks itself", "10.0.0.1", { a: { ...a, sysctls } }],
    [
      "where its target has the sender's address too, and keeps the reply",
      "10.9.0.9",
      {
        b: {
          ...b,
          links: { ...far, e1: { addresses: ["10.0.0.1/32"] } },
          sysctls: { "conf.all.accept_local": 1 },
        },
      },
    ],
    [
      "where the request teaches its target a gateway that never answers ARP, and drops the reply",
      "10.9.0.9",
      { r: mute, s: router("10.0.0.4/24") },
    ],
    ["where nobody has the address of a next hop", "10.9.0.9", { r: router("10.0.0.4/24") }],
  ])("%s", (_, to, changed) => {
    const key = { host: 0, to: ip(to) };
    const evaluate = (sketch: SnapshotSketch): readonly boolean[] => {
      const world = buildSnapshotWorld(buildSnapshot(sketch));
      const { verdicts } = evaluateFlow(world, key, false);
      return [verdicts.join() === "delivered", isDeliveredByUnion(world, key, { left: 1e5 })];
    };
    expect(evaluate({ a, r, b })).toEqual([true, true]);
    expect(evaluate({ a, r, b, ...changed })).toEqual([false, false]);
  });
});

describe("The union graph", () => {
  const QUIET = "conf.all.send_redirects 0, conf.e1.send_redirects 0";
  const OF_R = "02:00:00:00:01:01";
  const certifies = (text: string, left = 1e4) => isDeliveredByUnion(vary(text).world, A_TO_B, { left });

  it.each([
    ["a: - | -; r: - | -; s: - | -; b: - | -", true],
    ["a: addresses e9 B", true],
    ["a: - | route blackhole B", false],
    ["a: - | route B via 10.0.1.9", false],
    ["s: - | route blackhole B", false],
    ["s: - | route B via 10.0.3.9", false],
    ["r: - | route blackhole A", false],
    ["b: - | icmp_echo_ignore_all 1", false],
    ["r: icmp_echo_ignore_all 1", true],
    ["s: - | addresses e9 A, conf.all.accept_local 1", false],
    [
      "a: - | addresses e1 10.0.1.1/24 10.0.1.7/24, route B via 10.0.1.2 src 10.0.1.7; s: route blackhole 10.0.1.7/32",
      false,
    ],
    ["a: - | route B via 10.0.1.3", false],
    [`a: - | route B via 10.0.1.3; x: ${QUIET}`, true],
    [`r: ${QUIET} | ${QUIET}, route B via 10.0.1.3; x: ${QUIET}`, false],
    ["x: - | route default via 10.0.1.9", false],
    [`x: - | neighbour 10.0.1.2 lladdr ${OF_R} dev e1`, false],
    [`x: neighbour 10.0.1.2 lladdr ${OF_R} dev e1 nud permanent`, true],
    [`x: mac e9 ${OF_R}`, false],
    ["x: bridge br0, mac br0 02:00:00:00:04:01", true],
    ["x: bridge br0, master e9 br0, mac e9 02:00:00:00:04:02", true],
    ["r: filter", false],
    ["r: -A FORWARD -p udp -j DROP", false],
    ["b: vrf red", true],
    ["b: vrf red, master e3 red", false],
    ["b: - | vrf red, master e3 red", false],
    ["a: tun e1", false],
    ["a: vxlan e9, route B dev e9", false],
  ])("certifies `%s`: %s", (text, expected) => {
    expect(certifies(text)).toBe(expected);
  });

  it("certifies no hop for which a host may remember an old neighbour", () => {
    const text = "r: addresses e9 B; x: addresses e1 10.0.1.2/24, addresses e9 B | addresses e9 B";
    const worlds = [false, true].map((remembers) => inStage(vary(text, { remembers }), 1).world);
    expect(worlds.map((world) => isDeliveredByUnion(world, A_TO_B, { left: 1e4 }))).toEqual([true, false]);
  });

  it("certifies no IPv6 flow", () => {
    const { hosts, segments } = routedIpv6({});
    const staged = [...hosts.values()].map((host) => ({ id: host.id, stages: [viewOf(host, IPV6)] }));
    expect(
      isDeliveredByUnion(buildWorld(staged, segments), { host: 0, to: ip("fd00:1::2") }, { left: 1e4 }),
    ).toBe(false);
  });

  it.each([
    // One walk for the request and one for the reply.
    ["a: addresses e9 B", 2],
    // Two rounds of sending, receiving, replying and receiving. Each step is tried in each stage, with an empty cache and with each
    // entry learnt so far: `r` learns one, and `a` two.
    ["r: addresses e9 B", 8 + 10],
    ["r: addresses e9 B | addresses e9 B", 13 + 17],
    ["r: addresses e9 B; a: - | -", 14 + 18],
  ])("needs for `%s` exactly %i walks", (text, walks) => {
    expect([certifies(text, walks - 1), certifies(text, walks)]).toEqual([false, true]);
  });
});

it.each([
  ["a: route blackhole B", 1],
  ["a: route B via 10.0.1.9", 1],
  ["a: filter", 1],
  ["r: route blackhole B", 2],
  ["r: route B via 10.0.2.9", 2],
  ["r: route B via 10.0.1.3", 2],
  [
    "r: vrf red, master e1 red, addresses e1 10.0.1.2/24 B, route local 10.0.1.2/32 dev e1 table 7 proto kernel",
    2,
  ],
])("The union graph of `%s` gives up at the first step that it cannot certify, in walk %i", (text, walks) => {
  const budget = { left: 100 };
  expect([isDeliveredByUnion(vary(text).world, A_TO_B, budget), 100 - budget.left]).toEqual([false, walks]);
});

it("A flow through a working VXLAN tunnel is left to walks", () => {
  const end = (own: number, peer: number): HostSketch => ({
    links: {
      e0: { on: "lan", addresses: [`10.0.0.${own}/24`] },
      vx: {
        type: flannelType(`10.0.0.${own}`, "e0"),
        addresses: [`10.0.3.${own}/24`],
        mac: `02:00:00:00:09:0${own}`,
      },
    },
    neighbours: [`10.0.3.${peer} lladdr 02:00:00:00:09:0${peer} dev vx nud permanent`],
    fdb: [
      {
        mac: mac([2, 0, 0, 0, 9, peer]),
        link: linkName("vx"),
        master: null,
        vlan: null,
        remote: ip(`10.0.0.${peer}`),
        isPermanent: true,
      },
    ],
  });
  const world = buildSnapshotWorld(buildSnapshot({ a: end(1, 2), b: end(2, 1) }));
  expect(evaluateFlow(world, A_TO_B, false).verdicts).toEqual(["delivered"]);
  expect(isDeliveredByUnion(world, A_TO_B, { left: 1e4 })).toBe(false);
});
