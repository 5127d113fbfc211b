import { expect, it } from "vitest";
import { saveFiles } from "../../test/builders/saved-fleet.js";
import { runHere } from "../../test/cli/in-process.js";

const stanza = (address: string): string => `auto eth0\niface eth0 inet static\n address ${address}/24\n`;

const LINKS = `auto eth0.40
iface eth0.40 inet manual
auto br9
iface br9 inet manual
 bridge-ports none
`;

const BRIDGE = "{ hosts: pve, remove: br9 }";
const VLAN = "{ hosts: pve, remove: eth0.40 }";
const SYSCTL = "{ hosts: desk, sysctl: { vm.swappiness: 10 } }";

async function plan(kind: string, entries: readonly string[], ...options: string[]): Promise<string> {
  const folder = saveFiles({
    "pointsman.yaml": `version: 1
name: t
hosts:
  pve: { ${kind}, configuration: [{ ifupdown: pve }] }
  desk: { os: debian, configuration: [{ ifupdown: desk }] }
segments:
  lan: { ports: [{ host: pve, link: eth0 }, { host: desk, link: eth0 }] }
`,
    pve: stanza("10.0.0.1") + LINKS,
    desk: stanza("10.0.0.2"),
    "change.yaml": `{ version: 1, changes: [${entries.join(", ")}] }`,
  });
  const { stdout } = await runHere(folder, ["plan", "--change", "change.yaml", ...options]);
  return stdout.replace(/\s+/g, " ");
}

it.each([
  ["alone", [BRIDGE]],
  ["after a VLAN", [VLAN, BRIDGE]],
  ["before a VLAN", [BRIDGE, VLAN]],
  ["beside guarded work on another host", [BRIDGE, SYSCTL]],
])("Without a snapshot, only `--guarded` removes a hypervisor's bridge: %s", async (_, entries) => {
  expect(await plan("os: proxmox", entries)).toMatch(/^Unknown: .* which guests use it\..* Pass `--guarded`/);
  expect(await plan("os: proxmox", entries, "--guarded")).toMatch(/^Guarded:/);
});

it("A hypervisor that keeps its bridges needs no option for guarded work", async () => {
  expect(await plan("os: proxmox", [VLAN, SYSCTL])).toMatch(/^Guarded:/);
});

it("Another host needs none to remove a bridge", async () => {
  expect(await plan("os: debian", [VLAN, BRIDGE])).toMatch(/^Proved/);
});
