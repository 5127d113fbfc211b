import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { runHere } from "../../../test/cli/in-process.js";

type Files = Readonly<Record<string, string>>;

const NETPLAN = "netplan: n1/etc/netplan";
const IFUPDOWN = "ifupdown: n1/etc/network/interfaces";
const SITE = "n1/etc/netplan/60-site.yaml";
const CLOUD = "n1/etc/netplan/50-cloud-init.yaml";
const ANSIBLE = "# Ansible managed\n";

function netplan(comment = "", gateway = "10.5.0.1"): string {
  return `${comment}network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [10.5.0.11/24]\n      routes:\n        - to: default\n          via: ${gateway}\n`;
}

function interfaces(comment = ""): Files {
  const text = `${comment}auto eth0\niface eth0 inet static\n  address 10.5.0.11/24\n  gateway 10.5.0.1\nsource interfaces.d/*\n`;
  return { "n1/etc/network/interfaces": text };
}

interface Site {
  readonly old: Files;
  /** What differs in the target. Without it, `change` is planned. */
  readonly edits?: Files;
  readonly change?: string;
  readonly entry?: string;
  readonly keys?: string;
  /** There is also a host `n2`, with an `interfaces` file. */
  readonly hasPeer?: true;
}

async function plan(site: Site, ...options: readonly string[]) {
  const { old, edits, change = "gateway: 10.5.0.2", entry = NETPLAN, keys = "", hasPeer } = site;
  const folder = mkdtempSync(join(tmpdir(), "pointsman-generated-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const write = (below: string, files: Files): void => {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, below, path)), { recursive: true });
      writeFileSync(join(folder, below, path), text);
    }
  };
  write("old", old);
  write("new", { ...old, ...edits });
  write(".", {
    "change.yaml": `version: 1\nchanges:\n  - { hosts: n1, ${change} }\n`,
    "pointsman.yaml": `version: 1
name: site
hosts:
  n1: { configuration: [{ ${entry} }], ${keys} }
  ${hasPeer ? "n2: { configuration: [{ ifupdown: n2/etc/network/interfaces }] }" : ""}
  gw: { role: router, device: { links: { lan: [10.5.0.1/24, 10.5.0.2/24, 10.6.0.1/24], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: n1, link: eth0 }, { host: gw, link: lan }${hasPeer ? ", { host: n2, link: eth0 }" : ""}] }
`,
  });
  const target = edits === undefined ? ["--change", "change.yaml"] : ["--to", "new"];
  const words = ["plan", "--fleet", "pointsman.yaml", "--from", "old", ...target, ...options];
  const { code, stdout, stderr } = await runHere(folder, words);
  return { code, text: (stdout + stderr).replace(/\s+/g, " ") };
}

describe("A plan that edits a generated file", () => {
  it.each<[string, Site]>([
    ["Ansible", { old: { [SITE]: netplan(ANSIBLE) } }],
    ["Ansible", { old: { [CLOUD]: netplan("---\n# This file is deployed\n# by ansible.\n") } }],
    ["Ansible", { old: { [SITE]: netplan() }, keys: "fileOwners: { ansible: true }" }],
    ["Ansible", { old: { [SITE]: netplan(ANSIBLE) }, edits: { [SITE]: netplan("", "10.5.0.2") } }],
    ["Puppet", { old: { [SITE]: netplan("# Managed by Puppet. DO NOT EDIT\n") } }],
    ["Another program", { old: { [SITE]: netplan("# Do not edit: see gen.py\n") } }],
    ["cloud-init", { old: { [CLOUD]: netplan() } }],
  ])("names %s and the values, and passes --strict (%#)", async (owner, site) => {
    const { code, text } = await plan(site, "--strict");
    expect(text).toMatch(/^Proved: /);
    expect(text).toContain(`${owner} generates`);
    expect(text).toContain("n1: eth0 gateway 10.5.0.1 -> 10.5.0.2");
    expect(code).toBe(0);
  });

  it("gives Proxmox VE's line for a VM", async () => {
    const { text } = await plan({ old: { [CLOUD]: netplan() } });
    expect(text).toContain('ipconfig0 = "ip=10.5.0.11/24,gw=10.5.0.2"');
    expect(text).toContain("replaces the SSH host keys");
  });

  it("gives Proxmox VE's options for a container, unless it keeps the edited lines", async () => {
    const hosts = "# --- BEGIN PVE ---\n127.0.1.1 n1\n# --- END PVE ---\n";
    const site = { entry: IFUPDOWN, old: { ...interfaces(), "n1/etc/hosts": hosts } };
    expect((await plan(site)).text).toContain("name=eth0,ip=10.5.0.11/24,gw=10.5.0.2");
    const { text } = await plan({ ...site, change: "routes: { add: [10.9.0.0/16 via 10.5.0.2] }" });
    expect(text).toMatch(/^Proved(?!.*generates)/);
  });

  it("says so in a guarded plan too", async () => {
    const { text } = await plan({ old: { [SITE]: netplan(ANSIBLE) }, change: "dns: [10.5.0.2]" });
    expect(text).toMatch(/^Guarded.*Ansible generates.*add DNS 10\.5\.0\.2/);
  });

  it("names the peers of an SDN zone that has an old address", async () => {
    const sdn = "#version:2\n\nauto vx\niface vx\n\tvxlan-id 10\n\tvxlan_remoteip 10.5.0.11\n";
    const old = { ...interfaces(), "n1/etc/network/interfaces.d/sdn": sdn };
    const change = "renumber: { from: 10.5.0.0/24, to: 10.6.0.0/24 }, gateway: 10.6.0.1";
    const { text } = await plan({ entry: IFUPDOWN, old, change });
    expect(text).toMatch(
      /^Refused.*peers at \/etc\/pve\/sdn\/zones\.cfg has 10\.5\.0\.11 \(new: 10\.6\.0\.11/,
    );
    expect(text).not.toMatch(/interfaces\.d\/sdn:\d/);
  });

  it("names them also if the change is refused for the lost peer", async () => {
    const sdn = (peer: string): string =>
      `#version:2\nauto br1\niface br1\n\tbridge_ports vx\nauto vx\niface vx\n\tvxlan-id 10\n\tvxlan_remoteip ${peer}\n`;
    const old = {
      ...interfaces(),
      "n1/etc/network/interfaces.d/sdn": sdn("10.5.0.12"),
      "n2/etc/network/interfaces":
        "auto eth0\niface eth0 inet static\n  address 10.5.0.12/24\n  gateway 10.5.0.1\nsource interfaces.d/*\n",
      "n2/etc/network/interfaces.d/sdn": sdn("10.5.0.11"),
    };
    const change = "renumber: { from: 10.5.0.0/24, to: 10.6.0.0/24 }, gateway: 10.6.0.1";
    const { text } = await plan({ entry: IFUPDOWN, old, change, hasPeer: true });
    expect(text).toMatch(/^Refused.*zones\.cfg has 10\.5\.0\.11 \(new: 10\.6\.0\.11\).*lost-tunnel-peer/);
  });
});

it.each<[string, Site]>([
  ["has no mark", { old: { [SITE]: netplan("# Not managed by Ansible\n") } }],
  ["the fleet file frees", { old: { [CLOUD]: netplan() }, keys: "fileOwners: { cloud-init: false }" }],
  [
    "cloud-init has let go",
    { old: { [CLOUD]: netplan(), "n1/etc/cloud/cloud.cfg.d/99.cfg": "network:\n  config: disabled\n" } },
  ],
  [
    "a Proxmox node reads back",
    {
      entry: IFUPDOWN,
      old: interfaces(
        "# network interface settings; autogenerated\n# Please do NOT modify this file directly\n",
      ),
    },
  ],
])("A file that %s has no owner", async (_, site) => {
  expect((await plan(site)).text).toMatch(/^Proved safe/);
});

describe("An edit to the sources of generated files", () => {
  const VARS = "group_vars/all.yml";
  const edit = (path: string, from: string, to: string, own: Files = { [SITE]: netplan(ANSIBLE) }): Site => ({
    old: { ...own, [path]: `${from}\n` },
    edits: { [path]: `${to}\n` },
  });
  const variable = (mtu: number): string => `variable "mtu" {\n  default = ${mtu}\n}`;

  it.each([
    edit(VARS, "gateway: 10.5.0.1", "gateway: 10.9.9.9"),
    edit(VARS, "gateway: 10.5.0.1", ""),
    edit(VARS, "node_mtu: 1500", "node_mtu: 9000"),
    edit(VARS, "nic: eth0", "nic: ens18"),
    edit(VARS, "a:\n  ip: 10.5.0.11\nb:\n  ip: 10.5.0.12", "a:\n  ip: 10.5.0.12\nb:\n  ip: 10.5.0.11"),
    edit("templates/netplan.j2", "- {{ ip }}/24", "- {{ ip }}/16"),
    edit("vm.tf", variable(1500), variable(9000), { [CLOUD]: netplan() }),
  ])("is unknown if it changes a network value: $edits", async (site) => {
    const { code, text } = await plan(site);
    expect(text).toMatch(/^Unknown.*Network values change in [\w/.]+:\d/);
    expect(code).toBe(3);
  });

  it.each([
    edit(VARS, "gateway: 10.5.0.1\nversion: 1.2", "version: 1.3\ngateway: 10.5.0.1 # was 10.5.0.9"),
    edit(VARS, "gateway: 10.5.0.1", "gateway: 10.9.9.9", { [SITE]: netplan() }),
    edit("dns.tf", 'a = "10.5.0.1"', 'a = "10.9.9.9"'),
  ])("is nothing to do without such a value, or without files of that program: $edits", async (site) => {
    expect((await plan(site)).text).toMatch(/^Nothing to do/);
  });

  it.each([
    ["10.5.0.2", /^Proved: /],
    ["10.9.9.9", /^Unknown/],
  ])("to %s, beside a rendering with 10.5.0.2, gives %s", async (gateway, verdict) => {
    const { old, edits } = edit(VARS, "gateway: 10.5.0.1", `gateway: ${gateway}`);
    const { text } = await plan({ old, edits: { ...edits, [SITE]: netplan(ANSIBLE, "10.5.0.2") } });
    expect(text).toMatch(verdict);
  });

  it("is named as not covered once it is accepted", async () => {
    const { code, text } = await plan(
      edit(VARS, "ntp: 10.5.0.1", "ntp: 10.9.9.9"),
      "--accept",
      `unrendered-sources:${VARS}`,
    );
    expect(text).toContain("Not covered: changed variables or templates");
    expect(code).toBe(0);
  });
});
