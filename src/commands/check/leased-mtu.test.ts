import { expect, it } from "vitest";
import { writeSite } from "../../../test/builders/written-site.js";

const netplan = (body: string): string =>
  `network:\n  version: 2\n  ethernets: { eth0: { dhcp4: true }, enp7s0: { ${body} } }\n`;
const networkd = (more: string): string => `[Match]\nName=enp7s0\n[Network]\nDHCP=ipv4\n${more}\n`;

/** Host `a` has the given file, and `b` a static address. */
function site(text: string, { segment = "mtu: 1450,", other = "mtu: 1450", files = {} } = {}) {
  const [format, path] = text.startsWith("[") ? ["networkd", "a/10.network"] : ["netplan", "a/50.yaml"];
  return writeSite({
    [path]: text,
    "a/config.yaml": "node-ip: 10.0.0.2\nflannel-iface: enp7s0\n",
    "b/50.yaml": netplan(`addresses: [10.0.0.3/16], ${other}`),
    "pointsman.yaml": `version: 1
name: cloud
hosts:
  a: { role: node, os: ubuntu, configuration: [{ ${format}: ${path} }, { k3s: a/config.yaml }] }
  b: { role: other, os: ubuntu, configuration: [{ netplan: b/50.yaml }] }
  vnet: { role: router, device: { links: { lan: [10.0.0.1/16] } } }
segments:
  private: { ${segment} ports: [{ host: a, link: enp7s0 }, { host: b, link: enp7s0 }, { host: vnet, link: lan }] }
clusters:
  k: { servers: [a] }
`,
    ...files,
  });
}

async function mtus(...given: Parameters<typeof site>): Promise<readonly string[]> {
  const lines = await site(...given).check();
  return lines.flatMap((line) => /^(\w+) mtu-\S+ (\w+):/.exec(line)?.slice(1).join(" ") ?? []).sort();
}

it.each([
  ["netplan", netplan("dhcp4: true")],
  ["networkd with UseMTU", networkd("[DHCPv4]\nUseMTU=yes")],
])("notes the MTU of a lease under %s, and that of a device, once each", async (_, text) => {
  expect(await mtus(text)).toEqual(["note a", "note vnet"]);
  expect(await mtus(text, { segment: "" })).toEqual(["note a", "note vnet"]);
});

it.each([
  ["states 1500", netplan("dhcp4: true, mtu: 1500")],
  ["refuses the lease's MTU", netplan("dhcp4: true, dhcp4-overrides: { use-mtu: false }")],
  ["has networkd's default", networkd("")],
  ["is static", netplan("addresses: [10.0.0.2/16]")],
])("reports an error for an interface that %s", async (_, text) => {
  expect(await mtus(text)).toContain("error a");
});

it("says nothing if no MTU is stated anywhere", async () => {
  expect(await mtus(netplan("dhcp4: true"), { segment: "", other: "" })).toEqual([]);
});

it("names flannel's interface as the one whose lease has the node's address", async () => {
  expect((await site(netplan("dhcp4: true")).check()).join("\n")).toMatch(/node-ip-leased a: .*`enp7s0`/);
});

it("does not prove a change of `use-mtu`", async () => {
  const files = {
    "next/a/50.yaml": netplan("dhcp4: true, dhcp4-overrides: { use-mtu: false }"),
    "next/a/config.yaml": "node-ip: 10.0.0.2\nflannel-iface: enp7s0\n",
    "next/b/50.yaml": netplan("addresses: [10.0.0.3/16], "),
  };
  const { run } = site(netplan("dhcp4: true"), { segment: "", other: "", files });
  expect((await run("plan --fleet pointsman.yaml --from . --to next")).stdout).toMatch(/^Unknown.*use-mtu/s);
});
