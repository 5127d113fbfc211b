import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import type { OperatingSystem } from "#model/index.js";
import { findActivations, removesSysctl } from "./index.js";

const created = (os: OperatingSystem, names: readonly string[]) =>
  findActivations({ os, files: names.map((name) => ({ at: `/etc/${name}`, before: null, after: "" })) });

const edited = (name: string, before: string, after: string | null) =>
  findActivations({ os: "debian", files: [{ at: `/etc/${name}`, before, after }] }).activations[0];

const problemsOf = (name: string, before: string, after: string) =>
  findActivations({ os: "debian", files: [{ at: `/etc/${name}`, before, after }] }).problems;

const FILES = {
  netplan: "netplan/50.yaml",
  networkd: "systemd/network/it's.network",
  networkmanager: "NetworkManager/system-connections/Bob's (old",
  ifupdown2: "network/interfaces.d/eth1",
  resolved: "systemd/resolved.conf.d/dns.conf",
  "wg-quick": "wireguard/wg0.conf",
  sysctl: "sysctl.conf",
  nftables: "nftables.conf",
  ufw: "default/ufw",
  firewalld: "firewalld/zones/public.xml",
  unbound: "unbound/unbound.conf.d/lan.conf",
  chrony: "chrony/sources.d/lan.sources",
  exportfs: "exports.d/tank.exports",
  haproxy: "haproxy/haproxy.cfg",
  keepalived: "keepalived/keepalived.conf",
  k3s: "rancher/k3s/config.yaml.d/10.yaml",
};

describe("The activations of a host", () => {
  const debian = created("debian", Object.values(FILES).reverse());
  const openwrt = created("openwrt", ["config/dhcp", "nftables.d/a.nft", "config/network", FILES.netplan]);

  it("start with interfaces and end with the node", () => {
    expect(debian.activations.map(({ tool }) => tool)).toEqual(Object.keys(FILES));
  });

  it("depend on its operating system", () => {
    expect(openwrt.activations.map(({ tool }) => tool)).toEqual(["uci", "fw4", "uci"]);
    expect(openwrt.unknownPaths).toEqual(["/etc/netplan/50.yaml"]);
  });

  it("leave out files that the tool would ignore", () => {
    const names = ["netplan/50.yml", "sysctl.d/90-mine", "systemd/network/10.link", "wireguard/a b.conf"];
    expect(created("debian", names)).toEqual({
      activations: [],
      problems: [],
      unknownPaths: names.map((name) => `/etc/${name}`),
    });
  });

  it("are valid sh, whatever the files are called", () => {
    for (const { tool: _, variant: __, deletesLinks: ___, ...lines } of [
      ...debian.activations,
      ...openwrt.activations,
    ])
      for (const line of Object.values(lines)) expect(() => execFileSync("sh", ["-nc", line])).not.toThrow();
  });

  it("set only the sysctls that change, and quote their values", () => {
    const old = "net.ipv4.ip_forward = 0\r\n";
    const line = edited(FILES.sysctl, old, `${old}net.a = $(b) c\r\n`)?.activate;
    expect(line).toContain("sysctl -w 'net.a=$(b) c' &&");
    expect(line).not.toContain("ip_forward");
  });

  it("notice a sysctl line that sets nothing, and a key that is no longer set", () => {
    expect(problemsOf(FILES.sysctl, "", "# new\nnet.a 1\n")).toEqual([expect.stringContaining("Line 2")]);
    const removes = (...diff: string[]) => removesSysctl([{ at: "/etc/sysctl.conf", source: {}, diff }]);
    expect([removes("-net.a=1", "+net.a=2"), removes("-net.a=1", "+#net.a=1")]).toEqual([false, true]);
  });

  it("name the packages that a new stanza of ifupdown needs", () => {
    const old = "iface br0 inet manual\n bridge-ports eth0\n";
    const line = edited(FILES.ifupdown2, old, `${old}iface bond0 inet dhcp\n bond-slaves eth1\n`)?.save;
    expect(line).toMatch(/ save bond dhcp$/);
    expect(edited(FILES.ifupdown2, old, `${old} bridge-stp on\n`)?.save).toMatch(/ save '?restart=br0'?$/);
    expect(edited(FILES.ifupdown2, old, `${old} mtu 1400\n`)?.save).toMatch(/ save$/);
  });

  it("never delete a table that kube-proxy shares", () => {
    const line = edited(FILES.nftables, "table nat {\n}\ntable inet old {\n}\n", "")?.activate;
    expect(line?.match(/delete [^;']+/g)).toEqual(["delete table inet old"]);
  });

  it("flush the chains that a file has in such a table, but not those that hold rules of others", () => {
    const old =
      "table ip filter {\n chain INPUT { }\n chain input { }\n # chain no {\n}\ntable inet a { chain b { } }";
    expect(edited(FILES.nftables, old, "")?.activate).toContain(
      "'flush chain ip filter input; delete table inet a'",
    );
  });

  it("delete a removed VLAN, and refuse an option that networkd would ignore", () => {
    const vlan = (id: number, mtu = 1500) =>
      `network: { vlans: { eth0.20: { id: ${id}, link: eth0, mtu: ${mtu} } } }`;
    expect(edited(FILES.netplan, vlan(20), null)?.activate).toContain("ip link del dev eth0.20");
    expect(problemsOf(FILES.netplan, vlan(20), vlan(21))).toHaveLength(1);
    expect(problemsOf(FILES.netplan, vlan(20), vlan(20, 1400))).toEqual([]);
  });
});

it("The node's unit is restarted under its own name, and no other unit of k3s counts as it", () => {
  const at = (name: string): string => `/etc/systemd/system/${name}.service`;
  const files = ["k3s-node", "k3s-backup"].map((name) => ({ at: at(name), before: "", after: "" }));
  expect(findActivations({ os: "debian", unit: "k3s-node", files })).toMatchObject({
    activations: [{ tool: "k3s", save: expect.stringContaining("save k3s-node ") }],
    unknownPaths: [at("k3s-backup")],
  });
});
