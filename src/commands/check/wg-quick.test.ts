import { expect, it } from "vitest";
import { writeSite } from "../../../test/builders/written-site.js";

const KEY = "cHJpdmF0ZS1rZXktb2Ytbm9kZS1udW1iZXItMDAwMDE=";
const tunnel = (lines: string): string =>
  `[Interface]\nPrivateKey = ${KEY}\n${lines}\n[Peer]\nAllowedIPs = 10.8.0.2/32\n`;

function files(k3s: string, lines: string, name = "wg0", root = ""): Record<string, string> {
  return {
    [`${root}a/etc/netplan/50.yaml`]:
      "network:\n  version: 2\n  ethernets: { eth0: { addresses: [198.51.100.11/24], routes: [{ to: default, via: 198.51.100.1 }] } }\n",
    [`${root}a/etc/rancher/k3s/config.yaml`]: `${k3s}\n`,
    [`${root}a/etc/wireguard/${name}.conf`]: tunnel(lines),
    "pointsman.yaml": `version: 1
name: vpn
hosts:
  a: { role: node, os: ubuntu, configuration: [{ netplan: a/etc/netplan }, { k3s: a/etc/rancher/k3s/config.yaml }] }
  gw: { role: router, device: { links: { lan: [198.51.100.1/24], wan: [] }, routes: { default: wan } } }
segments:
  public: { ports: [{ host: a, link: eth0 }, { host: gw, link: lan }] }
clusters:
  k: { servers: [a] }
`,
  };
}

async function errors(...given: Parameters<typeof files>): Promise<readonly string[]> {
  return (await writeSite(files(...given)).check()).filter((line) => line.startsWith("error"));
}

it.each<Parameters<typeof files>>([
  ["node-ip: 10.8.0.1", "Address = 10.8.0.1/24"],
  ["node-ip: 10.8.0.1", "address=fd00::1/64,10.8.0.1 # VPN\r"],
  ["node-ip: 10.8.0.1", "Address = 10.9.0.1/24\nAddress = 10.8.0.1/24"],
  ["node-ip: 10.8.0.1", "PostUp = ip -4 addr add 10.8.0.1/24 dev %i\nAddress = 10.9.0.1/24"],
  ["node-ip: 10.8.0.1", "PostUp = /etc/wireguard/up.sh\nAddress = 10.9.0.1/24"],
  ["bind-address: 10.8.0.1", "Address = 10.8.0.1/24"],
  ["node-ip: 10.8.0.1\nflannel-iface: mesh", "Address = 10.8.0.1/24", "mesh"],
])("accepts %j with %j", async (...given) => {
  expect(await errors(...given)).toEqual([]);
});

it.each<Parameters<typeof files>>([
  ["node-ip: 10.8.0.1", "# Address = 10.8.0.1/24\nAddress = 10.9.0.1/24"],
  ["node-ip: 10.8.0.2", "Address = 10.8.0.1/24\nPostUp = /usr/sbin/iptables -A FORWARD -j ACCEPT"],
  ["node-ip: 10.8.0.1\nflannel-iface: wg0", "ListenPort = 51820"],
  ["node-ip: 10.8.0.2\nflannel-iface: wg0", "Address = 10.8.0.1/24"],
  ["node-ip: 10.8.0.1", "Address = 10.8.0.1/24", "too-long-for-an-interface"],
])("reports that the host lacks %j with %j", async (...given) => {
  expect(await errors(...given)).toEqual([expect.stringContaining("node-ip-ambiguous")]);
});

it.each(["Address = 10.8.0.300/24", "Adress = 10.8.0.1/24", "MTU = big", KEY])(
  "reports the line %j, without quoting it",
  async (line) => {
    const { stdout } = await writeSite(files("tls-san: a", line)).run("check --fleet pointsman.yaml --json");
    expect(JSON.parse(stdout).findings[0]).toMatchObject({ severity: "error", source: { line: 3 } });
    expect(stdout).not.toContain(KEY.slice(0, 12));
  },
);

it("suggests the tunnel's address for a wrong one in its subnet, and shows no key", async () => {
  const { run } = writeSite(files("node-ip: 10.8.0.9", "Address = 10.8.0.1/24"));
  const { stdout } = await run("check --fleet pointsman.yaml --json");
  expect(stdout).toContain("such as `10.8.0.1`");
  expect(stdout).not.toContain(KEY);
});

it("does not prove a change of a tunnel's address", async () => {
  const { run } = writeSite({
    ...files("tls-san: a", "Address = 10.8.0.1/24", "wg0", "now/"),
    ...files("tls-san: a", "Address = 10.8.0.7/24", "wg0", "next/"),
  });
  const plan = "plan --fleet pointsman.yaml --from now --to next";
  const { stdout } = await run(plan);
  expect(stdout).toMatch(/^Guarded/);
  expect(stdout).not.toContain(KEY);
});
