import { expect, it } from "vitest";
import type { Files } from "../../test/builders/plan-files.js";
import { writeSite } from "../../test/builders/written-site.js";

const GRUB = "/etc/default/grub.d/site.cfg";
const MODULES = "/etc/modprobe.d/site.conf";
const NO_NAMES = 'GRUB_CMDLINE_LINUX="net.ifnames=0"\n';
const BY_MAC = 'match: { macaddress: "52:54:00:00:00:01" }, set-name: enp1s0,';

interface Host {
  readonly nic?: string;
  readonly keys?: string;
  readonly driver?: string;
  readonly address?: string;
}

function siteOf({ nic = "enp1s0", keys = "", driver, address = "" }: Host): Files {
  const facts = `macs: { ${nic}: "52:54:00:00:00:01" }${driver ? `, drivers: { ${nic}: ${driver} }` : ""}`;
  const netplan = `network:\n  version: 2\n  ethernets:\n    ${nic}: { ${keys} addresses: [10.0.0.2/24, ${address}] }\n`;
  return {
    "pointsman.yaml": `version: 1
name: site
hosts:
  h: { os: ubuntu, configuration: [{ netplan: h/etc/netplan }], ${facts} }
segments:
  lan: { ports: [{ host: h, link: ${nic} }] }
`,
    "now/h/etc/netplan/50.yaml": netplan,
    "new/h/etc/netplan/50.yaml": netplan,
  };
}

async function plan(files: Files, options: string) {
  const { code, stdout } = await writeSite(files).run(
    `plan --fleet pointsman.yaml --from now --json ${options}`,
  );
  const { objections = [] } = JSON.parse(stdout || "{}");
  return { code, names: objections.map(({ name }: { name: string }) => name) };
}

const changing = (keys: string): Files => ({
  "change.yaml": `version: 1\nchanges:\n  - { hosts: h, ${keys} }\n`,
});

it.each<[string, string, Host, string | null]>([
  [GRUB, NO_NAMES, {}, "lost-nic-name:h:enp1s0"],
  [GRUB, NO_NAMES, { nic: "eth0" }, null],
  [GRUB, NO_NAMES, { keys: BY_MAC }, null],
  [GRUB, `# ${NO_NAMES}GRUB_TIMEOUT=1\n`, {}, null],
  ["/boot/firmware/cmdline.txt", "quiet net.ifnames=1\n", { nic: "eth0" }, "lost-nic-name:h:eth0"],
  ["/etc/udev/rules.d/80-net-setup-link.rules", "# off\n", {}, "lost-nic-name:h:enp1s0"],
  [MODULES, "blacklist r8169\n", { driver: "r8169" }, "lost-module:h:r8169"],
  [MODULES, "install r8169 /bin/false\n", {}, "lost-module:h:r8169"],
  [MODULES, "blacklist r8169\n", { driver: "igb" }, null],
  [MODULES, "blacklist nouveau\n", {}, null],
  [GRUB, 'GRUB_CMDLINE_LINUX="modprobe.blacklist=nouveau,igb"\n', { driver: "igb" }, "lost-module:h:igb"],
  [GRUB, 'GRUB_CMDLINE_LINUX="ipv6.disable=1"\n', { address: '"fd00::2/64"' }, "lost-module:h:ipv6"],
  [GRUB, 'GRUB_CMDLINE_LINUX="ipv6.disable=1"\n', {}, null],
])("%s with %j on a host %j meets the objection %s", async (at, text, host, name) => {
  const change = changing(`files: [{ from: file, to: ${at} }], activate: "true"`);
  expect(await plan({ ...siteOf(host), ...change, file: text }, "--change change.yaml")).toEqual(
    name === null ? { code: 0, names: [] } : { code: 3, names: [name] },
  );
});

it("An edit that drops `net.ifnames=0` is refused too", async () => {
  const edit = { [`now/h${GRUB}`]: NO_NAMES, [`new/h${GRUB}`]: 'GRUB_CMDLINE_LINUX=""\n' };
  const { names } = await plan({ ...siteOf({ nic: "eth0" }), ...edit }, "--to new");
  expect(names).toContain("lost-nic-name:h:eth0");
});

it.each([
  ["50.yaml", 3],
  ["99-old.yaml", 0],
])("Removing %s, beside no other network file or beside the real one, exits %i", async (name, code) => {
  const files = { ...siteOf({}), [`now/h/etc/netplan/${name}`]: "network:\n  version: 2\n" };
  const change = changing(`files: [{ remove: /etc/netplan/${name} }]`);
  expect(await plan({ ...files, ...change }, "--change change.yaml")).toMatchObject({ code });
});

it.each([
  ["net.core.somaxconn", 0],
  ["net.core.somaxcon", 3],
])("An edited sysctl file with %s needs no option, and exits %i", async (key, code) => {
  const edit = { "new/h/etc/sysctl.d/80.conf": `${key} = 8192\n` };
  expect(await plan({ ...siteOf({}), ...edit }, "--to new")).toMatchObject({ code });
});
