import { describe, expect, it } from "vitest";
import { saved, withRules } from "../../../../test/builders/firewall-builder.js";
import {
  buildSnapshot,
  flannelType,
  type HostSketch,
  ip,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { classifyHosts } from "./classes.js";
import type { Mention } from "./fact-words.js";
import { refineClasses } from "./refine.js";

/** How many of a, b and c are in one class with a. */
function alike(sketch: SnapshotSketch): number {
  const { hosts, segments } = buildSnapshot(sketch);
  const { names } = classifyHosts(
    [...hosts.values()].map((host) => ({ id: host.id, stages: [host] })),
    segments,
  );
  return names.slice(0, 3).filter((name) => name === names[0]).length;
}

function node(number: number, more: HostSketch = {}): HostSketch {
  return { links: { e0: { on: "s", addresses: [`10.0.0.${number}/24`] } }, ...more };
}

const SAME = { a: node(1), b: node(2), c: node(3) };

describe("classifyHosts", () => {
  it("puts hosts that differ only in their own addresses and MACs in one class", () => {
    expect(alike(SAME)).toBe(3);
  });

  it.each<[string, HostSketch]>([
    ["a route", node(3, { routes: ["default via 10.0.0.9"] })],
    ["a sysctl", node(3, { sysctls: { ip_forward: 1 } })],
    ["a prefix length", { links: { e0: { on: "s", addresses: ["10.0.0.3/16"] } } }],
    ["its segment", { links: { e0: { on: "t", addresses: ["10.0.0.3/24"] } } }],
    ["an MTU", { links: { e0: { on: "s", addresses: ["10.0.0.3/24"], mtu: 9000 } } }],
    [
      "a VLAN of a port",
      {
        links: {
          e0: { on: "s", addresses: ["10.0.0.3/24"], bridgeVlans: { pvid: 1, untagged: [1], tagged: [] } },
        },
      },
    ],
  ])("tells a host apart by %s", (_, c) => {
    expect(alike({ ...SAME, c })).toBe(2);
  });

  it.each<[string, HostSketch]>([
    ["address in a route", node(9, { routes: ["10.7.0.0/16 via 10.0.0.3"] })],
    [
      "address in a neighbour entry",
      node(9, { neighbours: ["10.0.0.3 lladdr 02:00:00:00:00:99 dev e0 nud stale"] }),
    ],
    [
      "MAC in a neighbour entry",
      node(9, { neighbours: ["10.7.0.9 lladdr 02:00:00:00:02:01 dev e0 nud stale"] }),
    ],
  ])("gives a host its own class if another host names its %s", (_, other) => {
    expect(alike({ ...SAME, other })).toBe(2);
  });

  it("tells hosts apart if some prefix of the fleet does", () => {
    const other = {
      links: { e0: { on: "t", addresses: ["10.7.0.1/24"] } },
      routes: ["10.0.0.2/31 via 10.7.0.9"],
    };
    expect(alike({ ...SAME, other })).toBe(1);
  });

  it.each([
    ["the same network outside the fleet", "203.0.113.0/24", true],
    ["another network outside the fleet", "198.51.100.0/24", false],
    ["a network of the fleet", "10.0.0.0/24", false],
  ])("compares long lists of blocked networks that end in %s", (_, last, isAlike) => {
    const blocking = (network: string): Readonly<Record<string, string>> => {
      const networks = [...Array.from({ length: 256 }, (_, index) => `100.${index}.0.0/24`), network];
      return {
        "iptables-nft.txt": saved(["-A OUTPUT -m set --match-set bad dst -j DROP"]),
        "ipset.txt": `create bad hash:net\n${networks.map((each) => `add bad ${each}\n`).join("")}`,
      };
    };
    const usual = blocking("203.0.113.0/24");
    const { hosts, segments } = withRules(SAME, { a: usual, b: usual, c: blocking(last) });
    const staged = [...hosts.values()].map((host) => ({ id: host.id, stages: [host] }));
    const { names } = classifyHosts(staged, segments);
    expect([names[0] === names[1], names[0] === names[2]]).toEqual([true, isAlike]);
  });

  it.each([
    ["the source address", { payload: { protocol: "ip", field: "saddr" } }, 3],
    ["the destination address", { payload: { protocol: "ip", field: "daddr" } }, 3],
    ["the mark", { meta: { key: "mark" } }, 1],
  ])(
    "treats no hosts as equivalent if rules compute with addresses: a mark derived from %s",
    (_, field, classes) => {
      const place = { family: "ip", table: "t" };
      const mangle = { key: { meta: { key: "mark" } }, value: { "&": [field, 1] } };
      const nftables = [
        { table: { family: "ip", name: "t" } },
        { chain: { ...place, name: "c", type: "filter", hook: "input", prio: 0, policy: "accept" } },
        { rule: { ...place, chain: "c", handle: 2, expr: [{ mangle }] } },
      ];
      const rules = { "nft.json": JSON.stringify({ nftables }) };
      const { hosts, segments } = withRules(SAME, { a: rules, b: rules, c: rules });
      const staged = [...hosts.values()].map((host) => ({ id: host.id, stages: [host] }));
      expect(new Set(classifyHosts(staged, segments).names).size).toBe(classes);
    },
  );

  it("compares every stage of a host", () => {
    const [one, two] = [
      buildSnapshot(SAME),
      buildSnapshot({ ...SAME, c: node(3, { sysctls: { ip_forward: 1 } }) }),
    ];
    const staged = [...one.hosts].map(([id, host]) => ({ id, stages: [host, two.hosts.get(id) ?? host] }));
    const { names } = classifyHosts(staged, one.segments);
    expect([names[0] === names[1], names[0] === names[2]]).toEqual([true, false]);
  });
});

/** A flannel node: its pod network, and a route to each peer through the tunnel. */
function meshNode(number: number, peers: readonly number[]): HostSketch {
  return {
    links: {
      e0: { on: "s", addresses: [`10.0.0.${number}/24`] },
      "flannel.1": {
        type: flannelType(`10.0.0.${number}`, "e0"),
        mac: `02:01:00:00:00:0${number}`,
        addresses: [`10.42.${number}.0/32`],
      },
      cni0: { type: { kind: "bridge", isVlanAware: false }, addresses: [`10.42.${number}.1/24`] },
    },
    routes: peers.map((peer) => `10.42.${peer}.0/24 via 10.42.${peer}.0 dev flannel.1 onlink`),
    neighbours: peers.map(
      (peer) => `10.42.${peer}.0 lladdr 02:01:00:00:00:0${peer} dev flannel.1 nud permanent`,
    ),
  };
}

describe("classifyHosts in a full mesh", () => {
  const whole = { a: meshNode(1, [2, 3]), b: meshNode(2, [1, 3]), c: meshNode(3, [1, 2]) };

  it("puts nodes that each name all others in one class", () => {
    expect(alike(whole)).toBe(3);
  });

  it("distinguishes a node that another one does not name", () => {
    expect(alike({ ...whole, b: meshNode(2, [1]) })).toBe(1);
  });

  it("distinguishes a node whose pods have a different offset in their network", () => {
    const c = meshNode(3, [1, 2]);
    const cni0 = {
      type: { kind: "bridge", isVlanAware: false } as const,
      addresses: ["10.42.3.9/24"],
    };
    expect(alike({ ...whole, c: { ...c, links: { ...c.links, cni0 } } })).toBe(2);
  });

  it("puts nodes in one class if a router reaches each one's pods through it", () => {
    const routes = [1, 2, 3].map((node) => `10.42.${node}.0/24 via 10.0.0.${node}`);
    expect(alike({ ...whole, r: node(9, { routes }) })).toBe(3);
    expect(alike({ ...whole, r: node(9, { routes: routes.slice(0, 2) }) })).toBe(2);
  });

  it("gives a home to a node's pod networks, but not to an address that several hosts have", () => {
    const { hosts, segments } = buildSnapshot({ ...whole, d: node(4), e: node(4) });
    const staged = [...hosts.values()].map((host) => ({ id: host.id, stages: [host] }));
    const { homes } = classifyHosts(staged, segments);
    expect(homes.homeOf(ip("10.42.2.77"))?.host).toBe(1);
    expect(homes.homeOf(ip("10.0.0.3"))?.host).toBe(2);
    expect(homes.homeOf(ip("10.0.0.4"))).toBeNull();
    expect(homes.homeOf(ip("10.0.0.255"))).toBeNull();
  });
});

describe("refineClasses", () => {
  it("splits a class that a host names only in part, and hosts that name different classes", () => {
    const names = (fact: number, ...hosts: readonly number[]): readonly Mention[] => [{ fact, hosts }];
    const classes = refineClasses(["n", "n", "n", "x", "x"], [[], [], [], names(1, 0), names(1, 0)]);
    expect([classes[1] === classes[2], classes[0] === classes[1], classes[3] === classes[4]]).toEqual([
      true,
      false,
      true,
    ]);
    const others = refineClasses(["n", "n", "x", "x"], [[], [], names(1, 0, 1), names(2, 0, 1)]);
    expect([others[0] === others[1], others[2] === others[3]]).toEqual([true, false]);
  });
});
