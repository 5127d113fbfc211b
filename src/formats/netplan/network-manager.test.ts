import { describe, expect, it } from "vitest";
import type { Edit } from "#formats/editing/index.js";
import { type ConfigurationTree, hostId, linkName } from "#model/index.js";
import { formatIp, formatPrefix, ipv4 } from "#model/ip/index.js";
import { editNetplan } from "./edit.js";
import { readNetplan } from "./index.js";

const ETH0 = linkName("eth0");

function treeOf(network: string, netplan?: string): ConfigurationTree {
  const text = `network: {renderer: NetworkManager, ${network}}\n`;
  const versions = netplan === undefined ? {} : { netplan };
  const host = {
    id: hostId("h"),
    os: "ubuntu",
    versions,
    ports: [{ name: ETH0, mac: null, driver: null }],
  } as const;
  return { read: (path) => (path === "a.yaml" ? text : null), list: () => [], host };
}

/** Routes, rules and the codes of issues. */
function factsOf(network: string, netplan?: string): readonly string[] {
  const { steps, issues } = readNetplan(treeOf(network, netplan), "a.yaml");
  const facts = steps.flatMap(({ operation }) => {
    if (operation.kind === "rule-add") return `rule ${operation.rule.priority}`;
    if (operation.kind !== "route-append") return [];
    const { destination, gateway, link, metric } = operation.route;
    return `${formatPrefix(destination)} ${gateway === null ? "-" : formatIp(gateway)} ${link} ${metric}`;
  });
  return [...facts, ...issues.map(({ code }) => code)];
}

const LAN = "addresses: [10.0.0.5/24]";
const PLAIN = `ethernets: {eth0: {${LAN}, routes: [{to: default, via: 10.0.0.1}]}}`;
const OF_A_DESKTOP = `ethernets: {NM-0b1c2d3e-aaaa-4bbb-8ccc-0123456789ab: {match: {name: eth0}, ${LAN},
  networkmanager: {name: lan, passthrough: {ipv4.address1: "10.0.0.5/24,10.0.0.1", ipv4.method: manual, proxy._: ""}}}}`;
const ROUTES = ["10.0.0.0/24 - eth0 100", "0.0.0.0/0 10.0.0.1 eth0 100"];

describe("netplan with NetworkManager", () => {
  it("configures no links if a file only sets the renderer, and reports missing profiles if no entry has them", () => {
    const tree = treeOf("version: 2");
    const entries = (["netplan", "networkmanager"] as const).map((dialect) => ({ dialect, path: dialect }));
    const withProfiles = tree.host === undefined ? tree : { ...tree, host: { ...tree.host, entries } };
    expect(readNetplan(withProfiles, "a.yaml")).toMatchObject({ steps: [], dynamicLinks: [], issues: [] });
    expect(factsOf("version: 2")).toEqual(["netplan/no-profiles"]);
  });

  it.each([
    ["a definition", PLAIN],
    ["what is passed through", OF_A_DESKTOP],
  ])("gives NetworkManager's metrics to %s", (_, network) => {
    expect(factsOf(network)).toEqual(ROUTES);
  });

  it("treats a destination without a length as a /24, as NetworkManager does", () => {
    const facts = factsOf(`ethernets: {eth0: {${LAN}, routes: [{to: 10.7.0.9, via: 10.0.0.1}]}}`);
    expect(facts).toEqual([ROUTES[0], "10.7.0.0/24 10.0.0.1 eth0 100", "networkmanager/default-length"]);
  });

  it("puts a VLAN on the link that a pattern has found", () => {
    const network = `ethernets: {lan: {match: {name: "eth*"}}}, vlans: {v: {id: 5, link: lan, ${LAN}}}`;
    expect(factsOf(network)).toEqual(["10.0.0.0/24 - v 400"]);
  });

  it("applies a section's renderer only to the definitions after it", () => {
    const network = `ethernets: {eth0: {${LAN}}, renderer: networkd, eth1: {addresses: [10.1.0.5/24]}}`;
    expect(factsOf(network)).toEqual([ROUTES[0]]);
  });

  it("handles rules according to the version", () => {
    const network = `ethernets: {eth0: {routing-policy: [{from: 10.0.0.5, table: 7, priority: 9}]}}`;
    expect([factsOf(network, "1.1.2"), factsOf(network, "0.106"), factsOf(network)]).toEqual([
      ["rule 9"],
      ["netplan/rule-not-written"],
      ["rule 9", "netplan/needs-version"],
    ]);
  });

  it("drops a profile with an IPv6 DNS server but no IPv6 address", () => {
    const network = `ethernets: {eth0: {${LAN}, nameservers: {addresses: ["fd00::1"]}}}`;
    expect(factsOf(network)).toEqual(["networkmanager/missing-key"]);
  });

  it("treats a bridge as unknown if its port uses the other renderer", () => {
    const network = "ethernets: {eth0: {renderer: networkd}}, bridges: {b: {interfaces: [eth0]}}";
    expect(factsOf(network)).toEqual(["netplan/renderer"]);
  });

  it.each([PLAIN, OF_A_DESKTOP])("edits the length and the gateway of %s", (network) => {
    const edits: readonly Edit[] = [
      {
        subject: "address",
        link: ETH0,
        from: { address: ipv4(0x0a000005), length: 24 },
        to: { address: ipv4(0x0a000005), length: 16 },
      },
      {
        subject: "gateway",
        link: ETH0,
        from: null,
        to: { link: ETH0, gateway: ipv4(0x0a000009), isOnlink: false },
      },
    ];
    const tree = treeOf(network);
    const text = tree.read("a.yaml")?.replaceAll("/24", "/16").replace("10.0.0.1", "10.0.0.9");
    expect(editNetplan(tree, "a.yaml", edits)).toEqual({ ok: true, value: [{ path: "a.yaml", text }] });
  });
});
