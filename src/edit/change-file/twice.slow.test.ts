import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { runHere } from "../../../test/cli/in-process.js";
import { CHANGE_PAGE, listExamples } from "../../../test/repository/reference-pages.js";
import { ROOT } from "../../../test/repository/root.js";
import { folderOf } from "../../../test/rule-files/fleets.js";

const CHANGE = ["--change", "change.yaml", "--no-nix"];
const IDLE = /^Nothing to do: the current and the desired state are the same/;

/** Only the hosts can show the effect of these, or nothing can. See `record-copied-files.slow.test.ts`. */
const OF_HOSTS = ["files", "activate", "undo"];

/** What a run or the operator then writes into the fleet file, by what the example has. */
const FLEET_EDITS = [
  [/vip: /, "home: { ", "home: { vip: 10.0.0.10, "],
  [/within: 10.0.0.0\/24\s+prefix: 23/, "10.0.0.254/24", "10.0.0.254/23"],
  [/to: 10.17.0.0/, /10\.0\.0\.(?=[12])/g, "10.17.0."],
] as const;

/** For each format: its entry in the fleet file, and its one file. */
const FORMATS = {
  netplan: [
    "etc/netplan",
    "etc/netplan/50.yaml",
    "network:\n  version: 2\n  ethernets:\n    e0:\n      addresses: [10.0.0.3/24]\n      routes:\n        - { to: default, via: 10.0.0.1 }\n        - { to: 10.9.0.0/16, via: 10.0.0.1 }\n",
  ],
  networkd: [
    "etc/systemd/network",
    "etc/systemd/network/e0.network",
    "[Match]\nName=e0\n\n[Network]\nAddress=10.0.0.3/24\nGateway=10.0.0.1\n\n[Route]\nDestination=10.9.0.0/16\nGateway=10.0.0.1\n",
  ],
  networkmanager: [
    "etc/NetworkManager/system-connections",
    "etc/NetworkManager/system-connections/e0.nmconnection",
    "[connection]\nid=e0\ntype=ethernet\ninterface-name=e0\n\n[ipv4]\nmethod=manual\naddress1=10.0.0.3/24\ngateway=10.0.0.1\nroute1=10.9.0.0/16,10.0.0.1\n",
  ],
  ifupdown: [
    "etc/network/interfaces",
    "etc/network/interfaces",
    "auto e0\niface e0 inet static\n  address 10.0.0.3/24\n  gateway 10.0.0.1\n  up ip route add 10.9.0.0/16 via 10.0.0.1\n",
  ],
  uci: [
    "etc/config/network",
    "etc/config/network",
    "config interface 'lan'\n\toption device 'e0'\n\toption proto 'static'\n\toption ipaddr '10.0.0.3/24'\n\toption gateway '10.0.0.1'\n\nconfig route\n\toption interface 'lan'\n\toption target '10.9.0.0/16'\n\toption gateway '10.0.0.1'\n",
  ],
  nixos: [
    "host.nix",
    "host.nix",
    '{\n  networking.useDHCP = false;\n  networking.defaultGateway = "10.0.0.1";\n  networking.interfaces.e0.ipv4.addresses = [ { address = "10.0.0.3"; prefixLength = 24; } ];\n  networking.interfaces.e0.ipv4.routes = [ { address = "10.9.0.0"; prefixLength = 16; via = "10.0.0.1"; } ];\n}\n',
  ],
} as const;

/** The entries of one file each. In the last ones, the file changes what its own entries select. */
const JOBS = [
  ["segment: lan, mtu: 1400, prefix: 23"],
  ["renumber: { from: 10.0.0.3, to: 10.0.0.9 }"],
  ['network: "fd00:7::/64", gateway6: "fd00:7::1"'],
  ["addresses: { add: [10.0.0.9/24], remove: [10.0.0.3] }"],
  ["gateway: none"],
  ["gateway: 10.7.0.1, onlink: true"],
  ["routes: { remove: [10.9.0.0/16], add: [10.9.0.0/16 via 10.0.0.2] }"],
  ["link: e0, vlan: { id: 50, move: true }, network: 10.50.0.0/24, gateway: 10.50.0.1"],
  ["link: e0, mtu: 1400", "bond: { name: bond0, ports: [e0, e1] }", "bridge: { name: br0, ports: [bond0] }"],
  ["dns: { servers: [10.0.0.1], search: [lan] }, check: 'true'"],
  ["sysctls: { net.core.somaxconn: 8192, net.ipv4.conf.all.rp_filter: 2 }"],
  ["within: 10.0.0.0/24, dhcp: true"],
  ["within: 10.0.0.0/24, prefix: 25", "renumber: { from: 10.0.0.0/24, to: 10.5.0.0/24 }, gateway: 10.5.0.1"],
  ["prefix: 23", "vlan: { id: 50 }, network: 10.50.0.0/24"],
  ["prefix: 23, addresses: { add: [10.5.0.9/24] }"],
];

/** NixOS and OpenWrt take no `.link` file, and NixOS no file of sysctls. */
const OF_LINUX = [["rename: { e0: lan0 }"], ["files: [{ from: site.conf, to: /etc/sysctl.d/50-site.conf }]"]];

function writeHost(format: keyof typeof FORMATS, entries: readonly string[]): string {
  const [entry, path, text] = FORMATS[format];
  const os = { uci: "openwrt", nixos: "nixos" }[String(format)] ?? "debian";
  return folderOf({
    "pointsman.yaml": `version: 1
name: site
hosts:
  a: { os: ${os}, configuration: [{ ${format}: hosts/a/${entry} }], macs: { e0: "52:54:00:00:00:03" } }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24, 10.0.0.2/24, 10.5.0.1/24], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: a, link: e0 }, { host: a, link: e1 }, { host: gw, link: lan }] }
`,
    [`hosts/a/${path}`]: text,
    "site.conf": "net.core.somaxconn = 100\n",
    "change.yaml": `version: 1\nchanges:\n${entries.map((each) => `  - { hosts: a, ${each} }\n`).join("")}`,
  });
}

/** The output of a second plan, once the config files have followed the first. */
async function planAgain(folder: string, editFleet = (text: string): string => text): Promise<string> {
  const first = await runHere(folder, ["edit", ...CHANGE, "--write"]);
  expect(first, first.stdout + first.stderr).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("Wrote "),
  });
  const fleet = join(folder, "pointsman.yaml");
  writeFileSync(fleet, editFleet(readFileSync(fleet, "utf8")));
  const { stdout, stderr } = await runHere(folder, ["plan", ...CHANGE]);
  return stdout || stderr;
}

describe("A change file that is applied again has nothing to do", () => {
  const examples = listExamples(CHANGE_PAGE).filter(({ entry }) => !OF_HOSTS.includes(entry));

  it.each(examples)("for the manual's example in line $line: $entry", async ({ document }) => {
    const text = stringify(document);
    const folder = folderOf({ "change.yaml": text });
    cpSync(join(ROOT, "examples", "reference"), folder, { recursive: true });
    const [, old = "", young = ""] = FLEET_EDITS.find(([sign]) => sign.test(text)) ?? [];
    expect(await planAgain(folder, (fleet) => fleet.replace(old, young))).toMatch(IDLE);
  });

  const cases = (["netplan", "networkd", "networkmanager", "ifupdown", "uci", "nixos"] as const).flatMap(
    (format) =>
      [...JOBS, ...(format === "uci" || format === "nixos" ? [] : OF_LINUX)].map((entries) => ({
        format,
        entries,
      })),
  );

  it.each(cases)("in $format: $entries", async ({ format, entries }) => {
    expect(await planAgain(writeHost(format, entries))).toMatch(IDLE);
  });
});

describe("A change file", () => {
  it.each([
    ["within: 10.7.0.0/24, dhcp: true"],
    ["within: 10.7.0.0/24, prefix: 25", "renumber: { from: 10.0.0.0/24, to: 10.5.0.0/24 }"],
    ["addresses: { add: [10.5.0.9/24] }", "prefix: 23"],
  ])("is still wrong if it selects nothing or too much for another reason: %s", async (...entries) => {
    expect((await runHere(writeHost("netplan", entries), ["edit", ...CHANGE])).code).toBe(9);
  });

  it("runs its check if anything changes, also on a host that stays as it is", async () => {
    const folder = writeHost("netplan", ["gateway: 10.0.0.1, check: 'true'"]);
    appendFileSync(join(folder, "change.yaml"), "  - { hosts: gw, addresses: { remove: [10.5.0.1] } }\n");
    expect((await runHere(folder, ["plan", ...CHANGE])).stdout).toMatch(/check: +true/);
  });
});
