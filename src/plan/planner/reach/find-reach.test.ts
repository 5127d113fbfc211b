import { describe, expect, it } from "vitest";
import { DEFAULT_RULES, hostId, type Rule } from "#model/index.js";
import {
  buildSnapshot,
  type HostSketch,
  ip,
  type LinkSketch,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { stageWithTarget } from "../change-to-rate.js";
import { findReach } from "./find-reach.js";

const lookUp = (priority: number, table: number, mark: Rule["mark"]): readonly Rule[] =>
  DEFAULT_RULES.slice(0, 1).map((rule) => ({
    ...rule,
    priority,
    mark,
    action: { kind: "lookup", table, suppressPrefixLength: null },
  }));

/** As Tailscale sets them: its own packets are marked, and all others try its table first. */
const RULES = [
  ...DEFAULT_RULES,
  ...lookUp(5210, 254, { value: 0x80000, mask: 0xff0000 }),
  ...lookUp(5270, 52, null),
];

interface Edit extends Pick<HostSketch, "sysctls" | "links"> {
  readonly eth0?: LinkSketch;
  readonly routes?: readonly string[];
  readonly peerRoutes?: readonly string[];
}

const GATEWAY = "default via 10.0.0.1";

function member(last: number, tunnel: string, edit: Edit = {}): HostSketch {
  const name = tunnel === "mv0" ? "macvlan" : "tun";
  const { eth0, links, routes = [GATEWAY], sysctls = {} } = edit;
  const { peerRoutes = [`100.64.0.0/10 dev ${tunnel} table 52`] } = edit;
  return {
    links: {
      eth0: { on: "lan", addresses: [`10.0.0.${last}/24`], ...eth0 },
      [tunnel]: { type: { kind: "other", name }, mac: null, addresses: [`100.64.0.${last}/32`] },
      ...links,
    },
    routes: [...routes, ...peerRoutes],
    rules: RULES,
    sysctls,
  };
}

const ROUTER: HostSketch = {
  links: {
    lan: { on: "lan", addresses: ["10.0.0.1/24"] },
    store: { on: "store", addresses: ["10.1.0.1/24"] },
    wan: { on: "wan", addresses: ["192.168.0.2/24"] },
  },
  routes: ["default via 192.168.0.1"],
  sysctls: { ip_forward: 1 },
};

const OTHER: HostSketch = { links: { eth0: { on: "lan", addresses: ["10.0.0.13/24"] } }, routes: [GATEWAY] };

function reachOf(changed: SnapshotSketch, to: string, tunnel = "tailscale0"): string {
  const doubt = {
    code: "nixos/unread",
    severity: "unmodelled",
    message: "Not read.",
    hint: "",
    source: null,
  } as const;
  const nas = { links: { lan: { on: "store", addresses: ["10.1.0.5/24"] } }, unmodelled: [doubt] };
  const site = { a: member(11, tunnel), b: member(12, tunnel), c: OTHER, gw: ROUTER, nas };
  const [before, after] = [buildSnapshot(site), buildSnapshot({ ...site, ...changed })];
  const staged = stageWithTarget({ before, after, changes: [] });
  return findReach(staged, before.segments)({ from: hostId("a"), to: ip(to) }).kind;
}

const BRIDGE = { br9: { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.9.0.1/24"] } } as const;

describe("A change of one end reaches the flows through a tunnel and to an unread host in another subnet", () => {
  it.each<[string, Edit, string, string]>([
    ["a route to a private network", { routes: [GATEWAY, "10.79.0.0/24 via 10.0.0.2"] }, "none", "none"],
    ["a second address", { eth0: { addresses: ["10.0.0.11/24", "10.0.0.50/24"] } }, "none", "none"],
    ["a new bridge", { links: BRIDGE }, "none", "none"],
    ["a shorter prefix", { eth0: { addresses: ["10.0.0.11/23"] } }, "none", "none"],
    ["a prefix that covers the other subnet", { eth0: { addresses: ["10.0.0.11/8"] } }, "tunnel", "flow"],
    ["a route to a public network", { routes: [GATEWAY, "203.0.113.0/24 via 10.0.0.2"] }, "tunnel", "none"],
    ["a new gateway", { routes: ["default via 10.0.0.2"] }, "tunnel", "flow"],
    ["no gateway", { routes: [] }, "flow", "flow"],
    ["a blackhole for the peer", { routes: [GATEWAY, "blackhole 10.0.0.12/32"] }, "flow", "none"],
    ["a new MTU", { eth0: { mtu: 1400 } }, "tunnel", "flow"],
    ["a new address", { eth0: { addresses: ["10.0.0.21/24"] } }, "tunnel", "flow"],
    ["no route into the tunnel", { peerRoutes: [] }, "flow", "none"],
    ["a sysctl of the whole host", { sysctls: { "conf.all.rp_filter": 1 } }, "flow", "flow"],
    ["a sysctl of the NIC", { sysctls: { "conf.eth0.rp_filter": 1 } }, "tunnel", "flow"],
    ["a sysctl that no packet reads", { sysctls: { "conf.eth0.promote_secondaries": 1 } }, "none", "none"],
  ])("%s", (_, edit, ofTunnel, ofNas) => {
    const changed = { a: member(11, "tailscale0", edit) };
    expect([reachOf(changed, "100.64.0.12"), reachOf(changed, "10.1.0.5")]).toEqual([ofTunnel, ofNas]);
  });
});

describe("A change of another host reaches those flows", () => {
  const withAddress = (address: string): HostSketch => ({
    ...OTHER,
    links: { eth0: { on: "lan", addresses: ["10.0.0.13/24", address] } },
  });
  it.each<[string, SnapshotSketch, string, string]>([
    ["a bystander's gateway", { c: { ...OTHER, routes: [] } }, "none", "none"],
    ["a bystander's sysctl", { c: { ...OTHER, sysctls: { "conf.all.rp_filter": 1 } } }, "none", "none"],
    [
      "a bystander that starts to proxy ARP",
      { c: { ...OTHER, sysctls: { "conf.all.proxy_arp": 1 } } },
      "tunnel",
      "flow",
    ],
    ["a bystander's second address", { c: withAddress("10.0.0.50/24") }, "none", "none"],
    ["a bystander that takes the gateway's address", { c: withAddress("10.0.0.1/24") }, "tunnel", "flow"],
    [
      "the router's own gateway",
      { gw: { ...ROUTER, routes: ["default via 192.168.0.9"] } },
      "tunnel",
      "none",
    ],
    [
      "the router's way back",
      { gw: { ...ROUTER, routes: ["default via 192.168.0.1", "10.0.0.11/32 via 10.0.0.13"] } },
      "tunnel",
      "flow",
    ],
    ["the peer's way back", { b: member(12, "tailscale0", { peerRoutes: [] }) }, "flow", "none"],
  ])("%s", (_, changed, ofTunnel, ofNas) => {
    expect([reachOf(changed, "100.64.0.12"), reachOf(changed, "10.1.0.5")]).toEqual([ofTunnel, ofNas]);
  });
});

it.each<[string, string, Edit, string]>([
  ["gre1", "a new address", { eth0: { addresses: ["10.0.0.22/24"] } }, "flow"],
  ["gre1", "a new MTU", { eth0: { mtu: 1400 } }, "tunnel"],
  ["mv0", "a new MTU", { eth0: { mtu: 1400 } }, "flow"],
  ["mv0", "a new bridge", { links: BRIDGE }, "none"],
])("`%s` does not find its peers by itself, so %s under it is another matter", (link, _, edit, reach) => {
  expect(reachOf({ b: member(12, link, edit) }, "100.64.0.12", link)).toBe(reach);
});
