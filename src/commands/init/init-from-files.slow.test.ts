import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
import { runHere } from "../../../test/cli/in-process.js";
import { ROOT } from "../../../test/repository/root.js";
import { isFleetOfFiles } from "./init-from-files.js";
import { openRepository } from "./open-repository.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "init-files-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const schema = z.fromJSONSchema(JSON.parse(readFileSync(join(ROOT, "schemas/init.schema.json"), "utf8")));
const run = (line: string) => runHere(folder, line.split(" "));
const fleetText = (): string => readFileSync(join(folder, "pointsman.yaml"), "utf8");

function write(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

/** The fleet file after a run, with the reason for each skipped file or system. */
async function init(files: Readonly<Record<string, string>> = {}) {
  write(files);
  expect(isFleetOfFiles(folder)).toBe(true);
  const { stdout, stderr, code } = await run("init --json");
  expect([code, stderr]).toEqual([0, ""]);
  const result = JSON.parse(stdout);
  expect([schema.safeParse(result).success, result.problems]).toEqual([true, []]);
  const skipped = result.skipped.map((one: Record<string, string>) => [
    one["system"] ?? one["path"],
    one["reason"],
  ]);
  const fleet = parse(fleetText());
  return {
    ...fleet,
    names: Object.keys(fleet.hosts),
    skipped: Object.fromEntries(skipped),
    written: result.written,
  };
}

const verdict = async (flow: string): Promise<string> =>
  JSON.parse((await run(`trace ${flow} --json --no-nix`)).stdout).verdict;

async function expectSmoothPath(): Promise<void> {
  expect((await run("check --no-nix")).stdout).toMatch(/^\d+ hosts: (?:no findings|0 errors)/);
  expect((await run("plan --change change.example.yaml")).stdout).toMatch(/^Proved/);
}

const netplan = (body: string, more = ""): string =>
  `network:\n  version: 2\n  ethernets: { eth0: { ${body} } }\n${more}`;
const fixed = (address: string, gateway = "10.0.0.1", more = ""): string =>
  netplan(`addresses: [${address}], routes: [{ to: default, via: ${gateway} }], ${more}`);
const stanza = (link: string, address: string, more = ""): string =>
  `auto ${link}\niface ${link} inet static\n address ${address}\n${more}`;
const module = (last: number, more = ""): string =>
  `{ networking.interfaces.ens3.ipv4.addresses = [ { address = "10.0.0.${last}"; prefixLength = 24; } ]; networking.defaultGateway = "10.0.0.1"; ${more} }`;
const system = (text: string): string => `nixpkgs.lib.nixosSystem { modules = [ (${text}) ]; }`;
const GATEWAY = "gateway-10-0-0-1";
const TWO = { "a/netplan.yaml": fixed("10.0.0.2/24"), "b/netplan.yaml": fixed("10.0.0.3/24") };

it("init lists the files of routing daemons that set routes", async () => {
  const { hosts } = await init({
    ...TWO,
    "a/etc/quagga/ospfd.conf": "router ospf\n",
    "a/etc/quagga/zebra.conf": "hostname a\n",
    "b/bird/bird.conf": "protocol bgp { }\n",
  });
  expect(hosts.a.configuration.slice(1)).toEqual([{ routing: "a/etc/quagga/ospfd.conf" }]);
  expect(hosts.b.configuration.slice(1)).toEqual([{ routing: "b/bird/bird.conf" }]);
});

it.each([
  ["", ["a"]],
  ["onlink", ["a", "gateway-10-7-0-1"]],
])("init makes a device of a distant next hop only if the kernel accepts it: %j", async (flag, names) => {
  const route = ` up ip route add 10.5.0.0/16 via 10.7.0.1 dev eth0 ${flag}\n`;
  expect((await init({ "a/interfaces": stanza("eth0", "10.0.0.2/24", route) })).names).toEqual(names);
});

describe("init in a repository of NixOS hosts", () => {
  it("finds a flake in a subdirectory, with logins and the cluster, and skips its installer", async () => {
    const k3s = (more: string): string =>
      `networking.firewall.enable = false; services.k3s = { enable = true; ${more} };`;
    const fleet = await init({
      "nix/flake.nix": `{ outputs = { nixpkgs, ... }: {
        nixosConfigurations.a = ${system(module(2, k3s("")))};
        nixosConfigurations.b = ${system(module(3, k3s('role = "agent"; serverAddr = "https://10.0.0.2:6443";')))};
        nixosConfigurations.stick = ${system("./stick.nix")};
        nixosConfigurations.rescue1 = ${system('nixpkgs + "/nixos/modules/installer/netboot/netboot.nix"')};
        deploy = { sshUser = "ops"; nodes.a = { hostname = "a.invalid"; sshOpts = [ "-p" "2222" ]; }; };
        colmena.b.deployment = { targetHost = "b.invalid"; targetUser = null; };
        colmena.c = ${module(4, 'deployment.targetHost = "c.invalid";')};
      }; }`,
      "nix/stick.nix":
        "{ imports = [ <nixpkgs/nixos/modules/installer/cd-dvd/installation-cd-minimal.nix> ]; }",
      "nix/hosts/gone/configuration.nix": module(9),
    });
    expect(fleet.hosts).toMatchObject({
      a: { role: "node", ssh: "ssh://ops@a.invalid:2222" },
      b: { ssh: "b.invalid" },
      c: { ssh: "root@c.invalid" },
    });
    expect(fleet.clusters.k3s).toMatchObject({ servers: ["a"], agents: ["b"] });
    expect(fleet.skipped).toEqual({
      stick: "image",
      rescue1: "image",
      "nix/hosts/gone/configuration.nix": "unused",
    });
    await expectSmoothPath();
  });

  it.each([
    [
      "flake-parts",
      {
        "flake.nix": `{ outputs = inputs@{ nixpkgs, flake-parts, ... }: flake-parts.lib.mkFlake { inherit inputs; } { flake.nixosConfigurations.a = ${system(module(2))}; }; }`,
      },
    ],
    [
      "a hive under another name",
      { "site.nix": `{\n  defaults = ${module(2)};\n  a.deployment.targetHost = "a.invalid"; }` },
    ],
    [
      "a directory without a top module",
      { "a/name.nix": '{ networking.hostName = "a"; }', "a/net.nix": module(2) },
    ],
    ["a hive", { "hive.nix": `{ a = ${module(2)}; }` }],
    [
      "plain modules",
      {
        "a/configuration.nix": "{ imports = [ ../base/configuration.nix ]; }",
        "base/configuration.nix": module(2),
      },
    ],
  ])("finds the host of %s", async (_, files) => {
    expect((await init(files)).names).toEqual(["a", GATEWAY]);
    await expectSmoothPath();
  });

  it("takes the login from a hive beside the flake", async () => {
    const fleet = await init({
      "flake.nix": `{ outputs = { nixpkgs, ... }: { nixosConfigurations.a = ${system(module(2))}; }; }`,
      "hive.nix": '{ a.deployment.targetHost = "a.invalid"; }',
    });
    expect(fleet.hosts.a).toMatchObject({ ssh: "root@a.invalid", configuration: [{ nixos: "flake.nix" }] });
  });

  it("wires the hosts of an unknown framework, but gives no verdict without their shared modules", async () => {
    const fleet = await init({
      "flake.nix": "{ outputs = { frame, ... }: frame.mkFlake ./.; }",
      "systems/x86_64-linux/a/default.nix": module(2),
      "systems/common/default.nix": "{ }",
      "modules/systems/kiosk.nix": `{ config, lib, ... }: { options.kiosk.enable = lib.mkEnableOption "kiosk";
        config = lib.mkIf config.kiosk.enable { networking.useDHCP = false; }; }`,
    });
    expect(fleet.names).toEqual(["a", GATEWAY]);
    expect(await verdict("a 10.0.0.1")).toBe("unknown");
  });
});

describe("init in a repository of config files", () => {
  it("groups and names the files of each format", async () => {
    const fleet = await init({
      "netplan/a.yaml": fixed("10.0.0.2/24"),
      "netplan/b.yaml": fixed("10.0.0.3/24"),
      "x/etc/hostname": "c.lan\n",
      "x/etc/netplan/10-base.yaml": netplan("mtu: 1500"),
      "x/etc/netplan/20-lan.yaml": fixed("10.0.0.4/24"),
      "d/interfaces": "source /etc/network/interfaces.d/*\n",
      "d/interfaces.d/lan": stanza("eth0", "10.0.0.5/24"),
      "e/10-lan.network": "[Match]\nName=en*\n[Network]\nAddress=10.0.0.6/24\n",
      "f/notes.txt": "no profile",
      "f/lan.nmconnection":
        "[connection]\nid=lan\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\naddress1=10.0.0.7/24\n",
      "r/etc/config/network":
        "config device\n option name br-lan\n option type bridge\n list ports lan1\n list ports lan2\nconfig interface lan\n option device br-lan\n option proto static\n option ipaddr 10.0.0.1/24\n",
    });
    expect(fleet.names).toEqual([..."abcdefr"]);
    expect(fleet.hosts.r).toMatchObject({ role: "router", os: "openwrt" });
    expect((await run("matrix")).stdout).toMatch(/^49 flows: 49 delivered/);
    await expectSmoothPath();
  });

  it("states the MAC addresses and drivers by which files match", async () => {
    const fleet = await init({
      "a/netplan.yaml": fixed("10.0.0.2/24", "10.0.0.1", 'match: { macaddress: "02:00:00:00:00:02" }'),
      "b/lan.network": "[Match]\nMACAddress=02:00:00:00:00:03\n[Network]\nAddress=10.0.0.3/24\n",
      "c/netplan.yaml": fixed("10.0.0.4/24", "10.0.0.1", "match: { driver: igb }"),
      "d/netplan.yaml": fixed(
        "10.0.0.5/24",
        "10.0.0.1",
        'match: { macaddress: "02:00:00:00:00:05" }, set-name: lan',
      ),
    });
    expect(fleet.hosts).toMatchObject({
      a: { macs: { eth0: "02:00:00:00:00:02" } },
      c: { drivers: { eth0: "igb" } },
    });
    expect((await run("matrix")).stdout).toMatch(/^25 flows: 25 delivered/);
    await expectSmoothPath();
  });

  it("joins trunks and access ports, and keeps the bridges of guests apart", async () => {
    const pve = (last: number): string =>
      [
        "auto bond0\niface bond0 inet manual\n bond-slaves eno1 eno2\n bond-mode 802.3ad\n",
        stanza(
          "vmbr0",
          `10.0.0.${last}/24`,
          " gateway 10.0.0.1\n bridge-ports bond0 eno3\n bridge-vlan-aware yes\n bridge-vids 2-99\n",
        ),
        stanza("vmbr0.20", `10.0.20.${last}/24`),
        stanza("vmbr1", "10.9.9.1/24", " bridge-ports none\n"),
      ].join("");
    const fleet = await init({
      "p1/interfaces": pve(2),
      "p2/interfaces": pve(3),
      "a/netplan.yaml": netplan("addresses: [10.0.20.9/24]"),
    });
    expect(fleet.hosts.p2).toMatchObject({ role: "hypervisor", os: "proxmox" });
    expect([await verdict("a 10.0.20.3"), await verdict("p1 10.0.0.3")]).toEqual(["delivered", "delivered"]);
    expect((await run("check")).stdout).toContain("no findings");
    await expectSmoothPath();
  });

  it("connects public addresses, also with gateways outside their subnets", async () => {
    const cloud = (last: number): string =>
      netplan(
        `addresses: [192.0.2.${last}/32, "2001:db8:${last}::1/64"], routes: [{ to: default, via: 172.31.1.1, on-link: true }, { to: "::/0", via: "fe80::1" }]`,
      );
    await init({ "a.yaml": cloud(1), "b.yaml": cloud(2), "c.yaml": fixed("203.0.113.2/24", "203.0.113.1") });
    for (const flow of ["a 192.0.2.2", "a 2001:db8:2::1", "c 192.0.2.1"])
      expect(await verdict(flow)).toBe("delivered");
    await expectSmoothPath();
  });

  it("routes within a site, and leaves other sites and DHCP clients unknown", async () => {
    await init({
      ...TWO,
      "c/netplan.yaml": fixed("10.0.1.2/24", "10.0.1.1"),
      "d/netplan.yaml": netplan("dhcp4: true"),
    });
    expect([await verdict("a 10.0.1.2"), await verdict("d 10.0.0.2")]).toEqual(["delivered", "unknown"]);
    await expectSmoothPath();
    await init({ "e/netplan.yaml": fixed("192.168.1.2/24", "192.168.1.1") });
    expect([await verdict("a 192.168.1.2"), await verdict("e 10.0.0.2")]).toEqual(["unknown", "unknown"]);
    await init({
      "pointsman.yaml": fleetText().replaceAll(/^ {2}# (routes: .*\n)([\s\S]*?device:\n)/gm, "$2      $1"),
    });
    await expectSmoothPath();
  });

  it("plans a LAN beside a public server, and says that the flows between them are not proved", async () => {
    write({ ...TWO, "c/netplan.yaml": fixed("203.0.113.2/24", "203.0.113.1") });
    expect((await run("init")).stdout).toContain("Flows to other sites stay unknown");
    expect((await run("plan --change change.example.yaml")).stdout).toMatch(/^Proved[\s\S]*traffic beyond/);
  });

  it("says where a renamed main file belongs", async () => {
    await init({
      "edge-interfaces": `iface lo inet loopback\n${stanza("eth0", "10.0.0.2/24", " gateway 10.0.0.1\n")}`,
      "ap-network":
        "config interface lan\n option device eth0\n option proto static\n option ipaddr 10.0.0.3/24\n",
      "b/interfaces.d/lan": stanza("eth0", "10.0.0.4/24"),
    });
    expect(fleetText().match(/(?<= at: )\S+/g)).toEqual(["/etc/config/network", "/etc/network/interfaces"]);
    expect((await run("plan --change change.example.yaml")).stdout).toContain("/etc/network/interfaces on");
  });

  it.each([
    ["is no router", "", 1, ["bb", "c"]],
    ["forwards", 'boot.kernel.sysctl."net.ipv4.ip_forward" = 1;', 1, ["bb"]],
    ["is the only one", "", 2, []],
  ])(
    "skips the users of a gateway address only if it is in doubt: its owner %s",
    async (...[, more, last, names]) => {
      const systems = `a = ${system(module(1, more))}; bb = ${system(module(last))}; c = ${system(module(3))};`;
      const { skipped } = await init({
        "flake.nix": `{ outputs = { nixpkgs, ... }: { nixosConfigurations = { ${systems} }; }; }`,
      });
      expect(Object.keys(skipped)).toEqual(names);
      expect((await init()).written).toEqual([]);
    },
  );

  it("puts DHCP clients on a LAN where a host states only a global IPv6 address", async () => {
    const { segments } = await init({
      "a/netplan.yaml": fixed('10.0.0.2/24, "2001:db8::2/64"'),
      "b/netplan.yaml": netplan('dhcp4: true, addresses: ["2001:db8::3/64"]'),
      "c/netplan.yaml": netplan("dhcp4: true"),
    });
    expect(Object.keys(segments)).toHaveLength(1);
  });

  it("adds the k3s files in a host's directory", async () => {
    const fleet = await init({
      ...TWO,
      "a/config.yaml": "cluster-init: true\n",
      "c/netplan.yaml": fixed("10.0.0.4/24"),
      "c/k3s-config.yaml": "server: https://10.0.0.2:6443\n",
      "b/etc/rancher/k3s/config.yaml": "server: https://10.0.0.2:6443\n",
    });
    expect(fleet.clusters.k3s).toMatchObject({ servers: ["a"], agents: ["b", "c"] });
    await expectSmoothPath();
  });

  it("lets a host forward that others use as their gateway", async () => {
    await init({
      ...TWO,
      "r/interfaces":
        stanza("eth0", "10.0.0.1/24") +
        stanza("eth1", "10.5.0.1/24", " up ip route add 10.6.0.0/24 via 10.5.0.9\n"),
      "c/netplan.yaml": fixed("10.5.0.2/24", "10.5.0.1"),
    });
    expect(await verdict("a 10.5.0.2")).toBe("delivered");
    await expectSmoothPath();
  });

  it("names what it skips, and does not search what git ignores", async () => {
    execFileSync("git", ["init", "-q"], { cwd: folder });
    const skipped = {
      "roles/net/netplan.yaml.j2": [fixed("{{ address }}"), "template"],
      "examples/x/netplan.yaml": [fixed("10.0.0.7/24"), "example"],
      "b/netplan.yaml.bak": [fixed("10.0.0.8/24"), "example"],
      "a/old-network/interfaces": [stanza("eth0", "10.0.0.2/24"), "same-address"],
      "e/netplan.yaml": [netplan("adresses: []"), "unreadable"],
    } as const;
    const column = (index: 0 | 1) =>
      Object.fromEntries(Object.entries(skipped).map(([path, row]) => [path, row[index]]));
    const fleet = await init({
      ...TWO,
      ...column(0),
      ".gitignore": "out\n",
      "out/netplan.yaml": fixed("10.0.0.9/24"),
    });
    expect([fleet.names, fleet.skipped]).toEqual([["a", "b", GATEWAY], column(1)]);
    expect(fleet.assumptions[1]).toContain("a/old-network/interfaces");
    expect((await init()).written).toEqual([]);
  });

  it("ends on loops of links, and refuses a tree with too many files", async () => {
    symlinkSync(".", join(folder, "loop"));
    symlinkSync("interfaces", join(folder, "interfaces"));
    expect((await init(TWO)).names).toEqual(["a", "b", GATEWAY]);
    expect(openRepository(folder, "x", 3)).toMatchObject({ ok: false, error: { kind: "usage" } });
  });

  it("writes nothing if it finds no host", async () => {
    write({ "netplan.yaml.j2": fixed("{{ address }}") });
    expect(await run("init --files")).toMatchObject({
      code: 64,
      stderr: expect.stringContaining("netplan.yaml.j2"),
    });
    expect(readdirSync(folder)).toHaveLength(1);
  });
});

describe("init, with hosts that are easy to mistake", () => {
  const named = (name: string): string => module(2, `networking.hostName = "${name}";`);
  const same = TWO["a/netplan.yaml"];

  it.each([
    ["systems of a hive", { "hive.nix": `{ a = ${named("a")}; b = ${named("b")}; }` }],
    ["plain modules", { "a/configuration.nix": module(2), "b/configuration.nix": module(2) }],
    ["peer directories", { "a/netplan.yaml": same, "a-2/netplan.yaml": same }],
  ])("keeps two %s with one address, and plans beside that error", async (_, files) => {
    expect((await init(files)).skipped).toEqual({});
    expect((await run("check --no-nix")).stdout).toContain("duplicate-address");
    expect((await run("plan --change change.example.yaml")).stdout).toMatch(/^Proved/);
  });

  it.each([
    ["the same host name", { "hive.nix": `{ a = ${named("a")}; b = ${named("a")}; }` }],
    ["a variant's name", { "a/netplan.yaml": same, "a-bonded/netplan.yaml": same }],
    ["another gateway", { "a/netplan.yaml": same, "b/netplan.yaml": fixed("10.0.0.2/24", "10.0.0.9") }],
    ["another site", { "east/a/netplan.yaml": same, "west/b/netplan.yaml": same }],
  ])("skips a second owner of an address with %s", async (_, files) => {
    expect(Object.values((await init(files)).skipped)).toEqual(["same-address"]);
  });

  it("takes neither a platform nor a module for a system, and says why an unread host cannot be edited", async () => {
    const fleet = await init({
      "flake.nix": "{ outputs = { frame, ... }: frame.mkFlake ./. // { nixosModules.printing = { }; }; }",
      "hosts/x86_64-linux/default.nix": "{ }",
      "hosts/x86_64-linux/a/default.nix": "{ networking.useDHCP = false; }",
    });
    expect(fleet.names).toEqual(["a"]);
    expect((await run("check --no-nix")).stdout).not.toContain("printing");
    for (const change of ["gateway: 10.0.0.9", "renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }"]) {
      write({ "c.yaml": `version: 1\nchanges: [{ hosts: a, ${change} }]` });
      expect((await run("plan --change c.yaml --no-nix")).stderr).toContain("not fully read (flake.nix:1:1)");
    }
  });

  it("names the containers that are on the LAN", async () => {
    const containers =
      'containers = { x = { privateNetwork = true; hostBridge = "br0"; }; y.macvlans = [ "ens3" ]; z.autoStart = true; };';
    const { skipped } = await init({ "a/configuration.nix": module(2, containers) });
    expect(skipped).toEqual({ "a/x": "container", "a/y": "container" });
    expect((await init()).written).toEqual([]);
  });
});

describe("init, with firewall files", () => {
  const DROP = "*filter\n:INPUT DROP [0:0]\nCOMMIT\n";
  const NFT = "table inet f {\n chain i {\n type filter hook input priority 0; policy drop;\n }\n}\n";

  it.each([
    ["b/iptables", DROP, "lost", "delivered"],
    ["b/iptables/rules.v6", DROP, "delivered", "lost"],
    ["b/etc/nftables.conf", NFT, "lost", "lost"],
    ["b/nftables.conf", 'flush ruleset\ninclude "/etc/more.nft"\n', "unknown", "unknown"],
  ])("gives %s to its host", async (path, text, ...verdicts) => {
    const dual = (last: number): string => fixed(`10.0.0.${last}/24, "fd00::${last}/64"`);
    const { skipped } = await init({ "a/netplan.yaml": dual(2), "b/netplan.yaml": dual(3), [path]: text });
    expect([skipped, await verdict("a 10.0.0.3"), await verdict("a fd00::3")]).toEqual([{}, ...verdicts]);
    expect((await run("init --no-nix")).stdout).toContain(`b: ${path}`);
  });

  it("edits the network beside them, and guards a change of the rules", async () => {
    const open = NFT.replace("policy drop;", "\n tcp dport 98 drop");
    await init({ ...TWO, "b/nftables.conf": open });
    write({
      "c.yaml":
        "version: 1\nchanges: [{ hosts: [a, b], mtu: 1400, routes: { add: [{ to: 10.8.0.0/16, via: 10.0.0.1 }] } }]",
      "d.yaml": "version: 1\nchanges: [{ hosts: b, files: [{ from: new, to: /etc/nftables.conf }] }]",
      new: open.replace("98", "99"),
    });
    expect(await run("edit --change c.yaml --diff")).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining("Error"),
    });
    expect((await run("plan --change d.yaml --verbose")).stdout).toMatch(/^Guarded[\s\S]*nftables\.sh" load/);
  });

  it("names those that it cannot give to a host, until the fleet file does", async () => {
    const loose = {
      "shared/rules.v4": DROP,
      "a/rules.v4": DROP,
      "a/iptables": DROP,
      "b/firewall.sh": "iptables -P INPUT DROP\n",
    };
    const { skipped, assumptions } = await init({ ...TWO, ...loose });
    expect(skipped).toEqual(Object.fromEntries(Object.keys(loose).map((path) => [path, "firewall"])));
    expect(assumptions.join()).toContain("shared/rules.v4");
    const edited = fleetText().replace("configuration:\n", "$&      - { netfilter: shared/rules.v4 }\n");
    expect((await init({ "pointsman.yaml": edited })).assumptions.join()).not.toContain("shared/");
  });

  it("does not list one that `interfaces` loads", async () => {
    const interfaces = stanza("eth0", "10.0.0.2/24", " pre-up iptables-restore < /etc/rules.v4\n");
    const { hosts, skipped } = await init({ "a/interfaces": interfaces, "a/rules.v4": DROP });
    expect([hosts.a.configuration.length, skipped]).toEqual([1, {}]);
  });

  it.each(["", "etc/"])("reads `%sufw` in a repository of one host", async (etc) => {
    await init({
      [`${etc}netplan/50.yaml`]: fixed("10.0.0.2/24"),
      [`${etc}ufw/ufw.conf`]: "ENABLED=yes\n",
      [`${etc}ufw/user.rules`]:
        "*filter\n:ufw-user-input - [0:0]\n:ufw-user-output - [0:0]\n:ufw-user-forward - [0:0]\nCOMMIT\n",
    });
    expect(await verdict(`${GATEWAY} 10.0.0.2 --tcp 80`)).toBe("lost");
  });
});

describe("The example change", () => {
  it.each([
    [
      "outside the subnet",
      "addresses: [192.0.2.N/32], routes: [{ to: default, via: 172.31.1.1, on-link: true }]",
    ],
    ["that is link-local", "dhcp4: true, addresses: ['2001:db8:N::1/64'], gateway6: 'fe80::1'"],
    ["in a full subnet", "addresses: [198.51.N.2/30], gateway4: 198.51.N.1"],
  ])("replaces a gateway %s, through which servers reach each other", async (_, body) => {
    await init({
      "a.yaml": netplan(body.replaceAll("N", "1")),
      "b.yaml": netplan(body.replaceAll("N", "2")),
    });
    await expectSmoothPath();
  });

  it("names the interface of a host with two gateways", async () => {
    const second = stanza("eth1", "10.1.0.2/24", " gateway 10.1.0.1\n metric 9\n");
    await init({ "a/interfaces": stanza("eth0", "10.0.0.2/24", " gateway 10.0.0.1\n") + second });
    expect((await run("plan --change change.example.yaml")).stdout).toMatch(/^Proved/);
  });

  it("is proved beside a Wi-Fi uplink only if no radio joins that", async () => {
    await init({
      "r/network":
        "config interface wan\n option device eth0\n option proto static\n option ipaddr 10.0.0.2/24\n option gateway 10.0.0.1\nconfig interface wwan\n option proto dhcp\n",
      "r/wireless": "config wifi-iface\n option network wwan\n option disabled 1\n",
    });
    await expectSmoothPath();
    write({ "r/wireless": "config wifi-iface\n option network wwan\n" });
    expect((await run("plan --change change.example.yaml")).stdout).toMatch(/^Unknown/);
  });
});

it.each([
  ["host", ["a", "b"]],
  ["box", ["b", "box"]],
])("Flakes that each call their only system `%s` are different hosts", async (system, names) => {
  const flake = (name: string): string => `{ outputs = { nixpkgs, ... }: { nixosConfigurations.${system} =
    nixpkgs.lib.nixosSystem { modules = [ { networking.hostName = "${name}"; } ]; }; }; }`;
  const { hosts } = await init({ "a/flake.nix": flake("a"), "b/flake.nix": flake("b") });
  expect(Object.keys(hosts)).toEqual(names);
  expect((await run("check --no-nix --json")).stdout).not.toContain("Expected the system");
});

it("A machine is no image because the same file defines an installer", async () => {
  const { hosts } = await init({
    "flake.nix": "{ outputs = { nixpkgs, ... }: { nixosConfigurations = import ./all.nix nixpkgs; }; }",
    "all.nix": `nixpkgs: { a = nixpkgs.lib.nixosSystem { modules = [ ]; };
      stick = nixpkgs.lib.nixosSystem { modules = [ <nixpkgs/nixos/modules/installer/cd-dvd/iso-image.nix> ]; }; }`,
  });
  expect(Object.keys(hosts)).toEqual(["a"]);
});

it("The summary names guessed NICs, files in parts, and why there is no example", async () => {
  write({
    "a/netplan.yaml": fixed("10.0.0.1/24", "10.0.0.1", "match: { driver: igb }"),
    "r/etc/config/network/10-lan": "config interface lan\n",
  });
  expect((await run("init")).stdout).toMatch(
    /NIC names.*\n +a: eth0[\s\S]*network\/10-lan[\s\S]*no example change/,
  );
});

describe("init, run again", () => {
  it("keeps edits and new names, and follows the files", async () => {
    await init(TWO);
    write({
      "pointsman.yaml": fleetText()
        .replace("  a:\n", "  web:\n    console: rack 1 # mine\n")
        .replace("host: a,", "host: web,"),
    });
    rmSync(join(folder, "b"), { recursive: true });
    const fleet = await init({
      "a/netplan.yaml": fixed("10.0.0.2/24", "10.0.0.9"),
      "c/netplan.yaml": fixed("10.0.0.4/24", "10.0.0.9"),
    });
    expect(fleet.names).toEqual(["web", "c", "gateway-10-0-0-9"]);
    expect(fleetText()).toContain("console: rack 1 # mine");
    expect(fleetText().match(/^ {2}# Guessed[:,] /gm)).toHaveLength(3);
    await expectSmoothPath();
  });

  it("does not bring back a deleted host or a renamed gateway", async () => {
    await init(TWO);
    const edited = fleetText()
      .replace(/ {2}b:\n(?: {4}.*\n)+/, "")
      .replace(/.*host: b,.*\n/, "")
      .replaceAll(GATEWAY, "router");
    await init({ "pointsman.yaml": edited });
    expect((await init()).skipped).toEqual({ "b/netplan.yaml": "deleted" });
    expect(fleetText()).toBe(edited);
  });

  it("adds a new host with a used address, so that `check` reports it", async () => {
    await init(TWO);
    await init({ "c/netplan.yaml": TWO["a/netplan.yaml"] });
    expect((await run("check")).stdout).toContain("duplicate-address");
  });

  it("guesses no second gateway for a segment, so that `check` reports a mistyped one", async () => {
    await init(TWO);
    await init({ "c/netplan.yaml": fixed("10.0.0.4/24", "10.0.0.111") });
    expect((await init()).names).toEqual(["a", "b", GATEWAY, "c"]);
    expect((await run("check")).stdout).toContain("next-hop-unowned");
  });

  it("adds a new host whose address does not come up, so that `check` reports it", async () => {
    await init(TWO);
    const mistyped = stanza("eth0", "10.0.0.4/24").replace("auto eth0", "auto eht0");
    const { skipped } = await init({
      "c/interfaces": mistyped,
      "d/interfaces": "auto lo\niface lo inet loopback\n",
    });
    expect(skipped).toEqual({ "d/interfaces": "no-address" });
    expect((await run("check")).stdout).toContain("ifupdown/not-at-boot");
  });

  it("searches files in a clone that has only the fleet file, but not for any other fleet", async () => {
    await init(TWO);
    rmSync(join(folder, ".pointsman-init.json"));
    expect((await init()).written).toEqual([".pointsman-init.json"]);
    rmSync(join(folder, ".pointsman-init.json"));
    write({ "pointsman.yaml": fleetText().replaceAll(/^#.*\n/gm, "") });
    expect(isFleetOfFiles(folder)).toBe(false);
  });
});
