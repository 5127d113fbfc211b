import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { Finding } from "#checks/index.js";
import type { SkippedFile } from "#hosts/discover/index.js";
import { runHere } from "../../../test/cli/in-process.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "first-check-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const run = async (line: string) =>
  JSON.parse((await runHere(folder, `${line} --json --no-nix`.split(" "))).stdout);
const check = async (): Promise<readonly Finding[]> => (await run("check")).findings;

async function init(files: Readonly<Record<string, string>>) {
  writeFiles(folder, files);
  const skipped: readonly SkippedFile[] = (await run("init")).skipped;
  const { hosts, assumptions } = parse(readFileSync(join(folder, "pointsman.yaml"), "utf8"));
  return {
    names: Object.keys(hosts).filter((name) => !hosts[name].device),
    skipped: skipped.map(({ system, path, reason }) => `${system ?? path}: ${reason}`),
    assumptions,
  };
}

const netplan = (last: number, more = "routes: [{ to: default, via: 10.0.0.1 }]"): string =>
  `network:\n  version: 2\n  ethernets: { eth0: { addresses: [10.0.0.${last}/24], ${more} } }\n`;
const module = (last: number, more = ""): string =>
  `{ networking.interfaces.ens3.ipv4.addresses = [ { address = "10.0.0.${last}"; prefixLength = 24; } ]; ${more} }`;
const system = (name: string, modules: string): string =>
  `nixosConfigurations.${name} = inputs.nixpkgs.lib.nixosSystem { modules = [ ${modules} ]; };`;
const flake = (outputs: string): string =>
  `{ outputs = { nixpkgs, blog, zone-firewall, ... }@inputs: { ${outputs} }; }`;
const FRAMEWORK = "{ outputs = { frame, ... }: frame.mkFlake ./.; }";

describe("The hosts that init finds", () => {
  it.each(["configure", "default", "host", "a"])(
    "include a bootable `%s.nix` without a host name",
    async (file) => {
      const { names } = await init({
        "disk.nix": '{ fileSystems."/".device = "/dev/vda1"; boot.loader.grub.device = "/dev/vda"; }',
        [`machines/a/${file}.nix`]: module(2, "imports = [ ../../disk.nix ];"),
        [`machines/part/${file}.nix`]: module(3),
      });
      expect(names).toEqual(["a"]);
    },
  );

  it("keep a bootable part beside the module that names the host", async () => {
    const found = await init({
      "hosts/a/net.nix": module(2, 'networking.hostName = "a";'),
      "hosts/a/system.nix":
        '{ fileSystems."/" = { }; boot.loader.timeout = 1; networking.firewall.allowPing = false; }',
      "b/netplan.yaml": netplan(3),
    });
    expect([found.skipped, (await run("trace b 10.0.0.2")).verdict]).toEqual([[], "lost"]);
  });

  it("leave out a framework's sites and its directories for other systems", async () => {
    const found = await init({
      "flake.nix": FRAMEWORK,
      "systems/north/config.nix": '{ networking.domain = "north"; }',
      "systems/north/a/default.nix": module(2),
      "systems/b/default.nix": '{ kind = "ubuntu"; }',
      "systems/b/netplan.yaml": netplan(3),
      "systems/printer/default.nix": '{ kind = "appliance"; }',
    });
    expect(found.names).toEqual(["a", "b"]);
    expect(found.skipped).toEqual([
      "systems/b/default.nix: not-evaluated",
      "systems/printer/default.nix: not-evaluated",
    ]);
  });

  it("leave out a system whose directory is gone, but not one that lacks a part", async () => {
    const found = await init({
      "flake.nix": flake(system("a", "./hosts/a ./hosts/a/secret.nix") + system("b", "./hosts/b")),
      "hosts/a/default.nix": "{ }",
    });
    expect(found).toMatchObject({ names: ["a"], skipped: ["b: unreadable"] });
  });

  it.each(["backup-2024/a/netplan.yaml", "a.bak/netplan.yaml", "a/netplan.yaml.save", "a/netplan copy.yaml"])(
    "leave out the copy `%s`, which has an earlier address",
    async (path) => {
      const { names, skipped } = await init({ "a/netplan.yaml": netplan(2), [path]: netplan(9) });
      expect([names, skipped]).toEqual([["a"], [expect.stringContaining(path)]]);
    },
  );

  it("include one that has only a backup, and a namesake at a backup site", async () => {
    const { names } = await init({
      "a/netplan.yaml": netplan(2),
      "backup/b/netplan.yaml": netplan(3),
      "backup-site/a/netplan.yaml": netplan(4),
    });
    expect(names).toEqual(["a", "b", "backup-site-a"]);
  });
});

describe("Saved rules in a whole copy of /etc", () => {
  const WANTS = "b/etc/systemd/system/multi-user.target.wants";
  const SSH = { [`${WANTS}/ssh.service`]: "" };

  it.each([
    ["are left over if nothing loads them", SSH, "delivered"],
    ["count with their service", { [`${WANTS}/netfilter-persistent.service`]: "" }, "lost"],
    ["count with a script", { ...SSH, "b/etc/rc.local": "iptables-restore /etc/iptables/rules.v4" }, "lost"],
    ["count if the copy does not show services", {}, "lost"],
  ])("%s", async (_, more, verdict) => {
    const { assumptions } = await init({
      "a/netplan.yaml": netplan(2),
      "b/etc/netplan/50.yaml": netplan(3),
      "b/etc/passwd": "",
      "b/etc/iptables/rules.v4": "*filter\n:INPUT DROP [0:0]\nCOMMIT\n",
      ...more,
    });
    expect((await run("trace a 10.0.0.3")).verdict).toBe(verdict);
    expect(assumptions.join()).toContain(verdict === "lost" ? "`netfilter` files" : "not in use");
  });
});

describe("The first check", () => {
  it("offers only nix and live state for a system that a framework builds", async () => {
    await init({
      "flake.nix": FRAMEWORK,
      "hosts/a/default.nix": "{ inputs, ... }: { imports = [ inputs.blog.nixosModules.default ]; arch = 1; }",
    });
    expect(await check()).toMatchObject([{ wayOut: expect.stringContaining("nix flake archive") }]);
  });

  it("keeps a firewall's input out of the line that declares the others", async () => {
    await init({
      "flake.nix": flake(system("a", "blog.nixosModules.default zone-firewall.nixosModules.default")),
    });
    expect(JSON.stringify(await check())).toContain("noNetworkSettings: [blog]");
  });

  it("quotes one line of rules with an unknown part, which shows as an ellipsis", async () => {
    const rules = `networking.nftables = { enable = true; ruleset = "# first\n# second\n\${extra}"; };`;
    await init({ "a/configuration.nix": `{ extra, ... }: ${module(2, rules)}` });
    const messages = (await check()).map(({ message }) => message).join();
    expect(messages).toContain("`# second...`");
    expect(messages).toContain("`$...`");
  });

  it.each([
    [9000, { severity: "note", host: "gateway-10-0-0-1" }],
    [1500, { severity: "warning", host: "a" }],
  ])("warns of MTU 9000 only against a known MTU (the other host has %i)", async (mtu, finding) => {
    await init({
      "a/netplan.yaml": netplan(2, "mtu: 9000, gateway4: 10.0.0.1"),
      "b/netplan.yaml": netplan(3, `mtu: ${mtu}`),
    });
    expect((await check()).filter(({ rule }) => rule === "mtu-differs")).toMatchObject([finding]);
  });
});

describe("The first verdicts", () => {
  const trace = async (ends: string) => (await runHere(folder, `trace ${ends} --no-nix`.split(" "))).stdout;
  const link = (name: string, address: string, gateway = ""): string =>
    `auto ${name}\niface ${name} inet static\n address ${address}\n${gateway && ` gateway ${gateway}\n`}`;

  it("follow the sysctls of a repository that is a host's root", async () => {
    await init({ "etc/network/interfaces": link("e0", "10.0.0.2/24", "10.0.0.1") });
    expect(await trace("gateway-10-0-0-1 10.0.0.2")).toMatch(/^.*: delivered/);
    writeFiles(folder, { "etc/sysctl.conf": "net.ipv4.conf.all.arp_ignore=8\n" });
    expect(await trace("gateway-10-0-0-1 10.0.0.2")).toMatch(/^.*: lost/);
  });

  it.each([
    [{ br0: 8 }, false],
    [{ "br*": 8 }, false],
    [{ "br*": 8, br0: 0 }, true],
    [{ "wg*": 8 }, true],
  ])("follow NixOS's `arp_ignore` %j on a bridge that is created later", async (values, answers) => {
    const sysctls = Object.entries(values).map(
      ([name, value]) => `boot.kernel.sysctl."net.ipv4.conf.${name}.arp_ignore" = ${value};`,
    );
    const more = `networking = { useDHCP = false; bridges.br0.interfaces = [ "e0" ]; }; ${sysctls.join(" ")}`;
    await init({
      "a/configuration.nix": module(2, more).replace("ens3", "br0"),
      "b/netplan.yaml": netplan(3),
    });
    expect(await check()).not.toContainEqual(expect.objectContaining({ rule: "boot-refused" }));
    expect(await trace("b 10.0.0.2")).toMatch(answers ? /^.*: delivered/ : /^.*: lost/);
  });

  it.each([
    ["in its subnet", link("e1", "198.51.100.1/29"), link("e0", "198.51.100.2/29", "198.51.100.1")],
    [
      "along its route",
      `${link("e1", "10.0.0.1/24")} up ip route add 198.51.100.2/32 via 10.0.0.2\n`,
      `${link("e0", "10.0.0.2/24", "10.0.0.1")} up ip addr add 198.51.100.2/32 dev lo\n`,
    ],
  ])("reach a public address behind a server, %s", async (_, inner, guest) => {
    await init({
      "a/interfaces": link("e0", "203.0.113.2/24", "203.0.113.1") + inner,
      "b/interfaces": guest,
    });
    expect(await trace("internet 198.51.100.2")).toMatch(/^.*: delivered/);
  });

  it("do not advise `onlink` for a gateway that is the host itself", async () => {
    const routes = 'routes: [{ to: "fd00:9::/64", via: "fd00::2" }]';
    await init({ "a/netplan.yaml": netplan(2, routes).replace("10.0.0.2/24", '"fd00::2/64"') });
    expect(await check()).toMatchObject([{ wayOut: expect.stringContaining("own address") }]);
  });

  it("know the link-local gateway of a DHCP host", async () => {
    const routes = 'dhcp4: true, routes: [{ to: "::/0", via: "fe80::1" }]';
    await init({
      "a/netplan.yaml": netplan(2),
      "b/netplan.yaml": netplan(3, routes).replace("10.0.0.3/24", ""),
    });
    expect(readFileSync(join(folder, "pointsman.yaml"), "utf8")).toContain("fe80::1/64");
  });
});

it("`plan` does not trust the interface that `init` guesses for new hosts in another subnet", async () => {
  await init({ "a/netplan.yaml": netplan(2) });
  writeFiles(folder, { "old.yaml": readFileSync(join(folder, "pointsman.yaml"), "utf8") });
  const moved = (last: number): string => netplan(last).replaceAll("10.0.0.", "10.0.9.");
  await init({ "b/netplan.yaml": moved(2), "c/netplan.yaml": moved(3) });
  const { result } = await run("plan --fleet old.yaml --from . --to-fleet pointsman.yaml --to .");
  expect(result).toBe("refused");
});

it("An OpenWrt router boots with `wan6` on the switch VLAN below a bridged `wan`", async () => {
  const network = `config interface lan\noption ifname eth0.1\noption proto static\noption ipaddr 10.0.0.1/24
config interface wan\noption type bridge\noption ifname eth0.2\noption proto dhcp
config interface wan6\noption ifname eth0.2\noption proto dhcpv6
config switch\noption name switch0
config switch_vlan\noption device switch0\noption vlan 1\noption ports '0t 2'
config switch_vlan\noption device switch0\noption vlan 2\noption ports '0t 1'\n`;
  await init({ "etc/config/network": network });
  expect((await check()).filter(({ severity }) => severity !== "note")).toEqual([]);
});
