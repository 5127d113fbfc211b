import { describe, expect, it } from "vitest";
import { mac } from "#model/ip/index.js";
import { buildHost, type HostSketch, ip, net } from "../../../test/builders/fleet-builder.js";
import type { Cluster } from "../fleet.js";
import type { Host, Rule } from "../host.js";
import { linkName } from "../identifiers.js";
import { ownedPart, withOwnedPart } from "./owned-part.js";
import { tellOwners } from "./tell-owners.js";

const HERE = { file: "pointsman.yaml", line: 1, column: 1 };

function told(sketch: HostSketch, vip: string | null = null): Host {
  const host = buildHost("n1", sketch);
  const cluster: Cluster = {
    name: "home",
    distribution: "k3s",
    servers: [{ host: host.id, podCidr: null, source: HERE }],
    agents: [],
    backend: "vxlan",
    podCidr: net("10.42.0.0/16"),
    serviceCidr: net("10.43.0.0/16"),
    vip: vip === null ? null : ip(vip),
    source: HERE,
  };
  const snapshot = tellOwners({ hosts: new Map([[host.id, host]]), segments: [] }, [cluster]);
  return snapshot.hosts.get(host.id) ?? host;
}

const BRIDGE = { kind: "bridge", isVlanAware: false } as const;
const RULE: Rule = {
  priority: 100,
  isInverted: false,
  from: net("10.9.0.0/24"),
  to: null,
  incoming: null,
  outgoing: null,
  mark: null,
  action: { kind: "lookup", table: 100, suppressPrefixLength: null },
};
const E0 = { on: "main", addresses: ["10.0.0.1/24"] };

function names(host: Host): object {
  const { links, addresses, routes, rules, neighbours, fdb } = ownedPart(host);
  return {
    links: links.map(({ name }) => name),
    addresses: addresses.length,
    routes: routes.filter(({ table }) => table === 254).length,
    rules: rules.length,
    neighbours: neighbours.length,
    fdb: fdb.length,
  };
}

const NOTHING = { links: [], addresses: 0, routes: 0, rules: 0, neighbours: 0, fdb: 0 };

describe("The owned part of a host", () => {
  it("is empty if the configuration creates everything, or if the owners are unknown", () => {
    const sketch: HostSketch = {
      links: {
        e0: E0,
        br0: { type: BRIDGE, mac: "02:00:00:00:00:09", addresses: ["10.9.0.1/24"] },
        "e0.7": { type: { kind: "vlan", id: 7, lower: linkName("e0") }, addresses: ["10.7.0.1/24"] },
      },
      routes: ["default via 10.0.0.254 proto static"],
      rules: [RULE],
      neighbours: ["10.0.0.9 lladdr 02:00:00:00:00:10 dev e0 nud permanent"],
    };
    expect(names(told(sketch))).toEqual(NOTHING);
    const flannel = { links: { e0: E0, cni0: { type: BRIDGE, addresses: ["10.42.1.1/24"] } } };
    expect(names(buildHost("n1", flannel))).toEqual(NOTHING);
  });

  it("has all that flannel keeps for VXLAN", () => {
    const host = told({
      links: {
        e0: E0,
        "flannel.1": {
          type: {
            kind: "vxlan",
            id: 1,
            local: ip("10.0.0.1"),
            lower: linkName("e0"),
            port: 8472,
            isLearning: false,
          },
          mac: "02:42:00:00:00:01",
          addresses: ["10.42.1.0/32"],
        },
        cni0: { type: BRIDGE, mac: "02:42:00:00:01:01", addresses: ["10.42.1.1/24"] },
        veth12345678: { on: "pod", master: "cni0" },
      },
      routes: ["default via 10.0.0.254", "10.42.2.0/24 via 10.42.2.0 dev flannel.1 onlink"],
      neighbours: ["10.42.2.0 lladdr 02:42:00:00:00:02 dev flannel.1 nud permanent"],
      fdb: [
        {
          mac: mac([2, 66, 0, 0, 0, 2]),
          link: linkName("flannel.1"),
          master: null,
          vlan: null,
          remote: ip("10.0.0.2"),
          isPermanent: true,
        },
      ],
    });
    expect(names(host)).toEqual({
      links: ["flannel.1", "cni0", "veth12345678"],
      addresses: 2,
      routes: 2,
      rules: 0,
      neighbours: 1,
      fdb: 1,
    });
    expect(host.owners).toMatchObject({ service: "k3s", announced: { link: "e0" } });
  });

  it.each([
    ["host-gw's routes, by the pod network of the cluster", "10.42.2.0/24 via 10.0.0.2 dev e0"],
    ["routes of a routing daemon, by their protocol", "10.8.0.0/16 via 10.0.0.2 dev e0 proto bird"],
    ["the route of a lease, by its protocol", "default via 10.0.0.2 dev e0 proto dhcp"],
  ])("has %s", (_, route) => {
    const owned = ownedPart(told({ links: { e0: E0 }, routes: [route, "10.5.0.0/16 via 10.0.0.2"] }));
    expect(owned.routes).toHaveLength(1);
  });

  it("has the table of a VPN only if the VPN has a link", () => {
    const routes = ["10.8.0.0/16 via 10.0.0.2 dev e0 table 52"];
    const rules = [{ ...RULE, action: { kind: "lookup", table: 52, suppressPrefixLength: null } } as const];
    const countOwned = (links: NonNullable<HostSketch["links"]>): readonly number[] => {
      const owned = ownedPart(told({ links, routes, rules }));
      return [owned.routes.length, owned.rules.length];
    };
    expect(countOwned({ e0: E0, tailscale0: {} })).toEqual([1, 1]);
    expect(countOwned({ e0: E0 })).toEqual([0, 0]);
  });

  it("has an address that moves between hosts, with its local route", () => {
    const host = told(
      { links: { e0: { on: "main", addresses: ["10.0.0.1/24", "10.0.0.100/32"] } } },
      "10.0.0.100",
    );
    const { addresses, routes } = ownedPart(host);
    expect([addresses.length, routes.length]).toEqual([1, 1]);
  });

  it("can be exchanged, and all else stays", () => {
    const links = { e0: E0, cni0: { type: BRIDGE, addresses: ["10.42.1.1/24"] } };
    const [host, other] = [told({ links }), told({ links: { e0: E0 } })];
    const bare = withOwnedPart(host, ownedPart(other));
    expect(bare.links).toEqual(other.links);
    expect(new Set(bare.routes)).toEqual(new Set(other.routes));
    expect(withOwnedPart(bare, ownedPart(host)).addresses).toEqual(host.addresses);
  });
});
