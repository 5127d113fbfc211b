import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { check, planChange, prove } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { listNixosStatements } from "#formats/nixos/index.js";
import { renderPlanFile } from "#plan/file/index.js";
import { planChangeFile } from "./builders/plan-change-file.js";
import { checkFiles, withFiles } from "./builders/plan-files.js";
import { need } from "./builders/saved-fleet.js";
import { writeFiles } from "./cli/snapshot-files.js";
import { evaluate, type Files, open } from "./rule-files/fleets.js";

/** Hosts `a` (10.0.0.1) and `b` (10.0.0.2), which both import a module with these options. */
function site(options: string, declaration = ""): Files {
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { os: nixos, configuration: [{ nixos: flake.nix }] }
  b: { os: nixos, configuration: [{ nixos: flake.nix }] }
  r: { role: router, device: { links: { lan: [10.0.0.8/24, 10.0.0.9/24] } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: r, link: lan }] }
${declaration}
`,
    "flake.nix": `{ inputs.board.url = "github:user/dashboard"; outputs = inputs@{ nixpkgs, wiki, nixos-generators, ... }: let
      host = address: nixpkgs.lib.nixosSystem { specialArgs = { inherit inputs; }; modules = [ ./apps/all.nix {
        networking.defaultGateway = "10.0.0.9";
        networking.interfaces.eth0.ipv4.addresses = [{ inherit address; prefixLength = 24; }];
      } ]; };
      in { nixosConfigurations = { a = host "10.0.0.1"; b = host "10.0.0.2"; }; }; }`,
    "apps/all.nix": `{ config, inputs, lib, pkgs, modulesPath, ... }: { ${options} }`,
    "change.yaml": "version: 1\nchanges: [{ hosts: [a, b], gateway: 10.0.0.8 }]\n",
  };
}

const verdictOf = (files: Files, flow = "a 10.0.0.2") => evaluate(files, { [flow]: "" })[flow];
const notesOf = (files: Files) => checkFiles(files).findings.filter(({ rule }) => rule === "unmodelled");
const BOARD = "imports = [ inputs.board.nixosModules.default ];";

describe("`noNetworkSettings`", () => {
  it.each([
    [BOARD, "board"],
    ["imports = [ inputs.wiki.nixosModule (inputs.board.nixosModules.app { }) ];", "board, wiki"],
    ["imports = builtins.attrValues inputs.board.nixosModules;", "apps/all.nix"],
    ['imports = [ (inputs.board + "/module.nix") ];', "board"],
    ['imports = [ (import (inputs.board + "/module.nix")) ];', "board"],
    ['imports = [ (pkgs.pins.mail + "/module.nix") ];', '".../module.nix"'],
    [
      "imports = [ ./private.nix /etc/site.nix <mail/nixos> ];",
      "/etc/site.nix, <mail/nixos>, apps/private.nix",
    ],
    ['imports = [ (modulesPath + "/misc/ids.nix") ];', "nixpkgs/nixos/modules/misc/ids.nix"],
    ["imports = inputs.board.lib.load ./.;", "apps/all.nix"],
    ["config = lib.importTOML ./users.toml;", "apps/all.nix"],
  ])("is printed for `%s`, and settles it", (options, names) => {
    const line = `noNetworkSettings: [${names}]`;
    expect(verdictOf(site(options))).toBe("unknown");
    expect(notesOf(site(options))[0]?.wayOut).toContain(`\`${line}\``);
    expect(verdictOf(site(options, line))).toBe("delivered");
    expect(notesOf(site(options, line))).toEqual([]);
  });

  it.each([
    "imports = [ inputs.board.nixosModules.default inputs.wiki.nixosModules.default ];",
    "imports = lib.attrValues inputs.board.nixosModules ++ lib.attrValues inputs.wiki.nixosModules;",
    "imports = lib.attrValues (inputs.board.nixosModules // inputs.wiki.nixosModules);",
    "imports = lib.optional inputs.board.isRouter ./router.nix;",
    "imports = lib.concatMap (it: lib.attrValues it.nixosModules) [ inputs.board inputs.wiki ];",
    "imports = lib.unique [ inputs.board.nixosModules.default ./router.nix ];",
    "imports = [ (if inputs.board.nixosModules ? router then ./router.nix else { }) ];",
    'imports = import (inputs.board + "/load.nix") ./.;',
    "imports = inputs.board.lib.modules ./.;",
    "imports = [ inputs.board.nixosModules.lan or ./lan.nix ];",
    'imports = [ (lib.mkAliasOptionModule [ "ip" ] [ "my" "ip" ]) ];',
    "networking.interfaces.eth0.ipv4.routes = inputs.board.routes;",
    "networking.interfaces.eth0.ipv4 = inputs.board.ipv4;",
    "networking.interfaces.eth0 = inputs.board.link;",
  ])("of one input does not cover `%s`", (options) => {
    expect(verdictOf(site(options, "noNetworkSettings: [board]"))).toBe("unknown");
  });

  it("takes a directory, whose readable settings still count", () => {
    const options = `imports = lib.find ./.; networking.localCommands = "ip route add blackhole 10.0.0.2";`;
    expect(verdictOf(site(options, "noNetworkSettings: [./apps/]"))).toBe("lost");
  });

  it("allows a plan, which states it", () => {
    expect(planChangeFile(site(BOARD))).toMatchObject({ outcome: { kind: "unknown" } });
    expect(planChangeFile(site(BOARD, "noNetworkSettings: [board]"))).toMatchObject({
      file: { result: "proved", fleetAssumptions: [expect.stringContaining("`board`")] },
    });
  });
});

it("An unread input is reported once for all its modules and hosts, with the names declared so far", () => {
  const options = "imports = [ inputs.board.nixosModules.one inputs.board.nixosModules.two ];";
  expect(notesOf(site(options, "noNetworkSettings: [wiki]"))).toMatchObject([
    { host: "a", message: expect.stringContaining("`b`"), wayOut: expect.stringContaining("[wiki, board]") },
  ]);
});

it.each([
  ['(modulesPath + "/virtualisation/proxmox-image.nix")', "proxmox.cloudInit.enable = false"],
  ["<nixpkgs/nixos/modules/virtualisation/proxmox-lxc.nix>", "proxmoxLXC.manageNetwork = true"],
  ["inputs.nixos-generators.nixosModules.proxmox-lxc", "proxmoxLXC.manageNetwork = true"],
])("A Proxmox guest that imports %s is known only with `%s`", (module, setting) => {
  const imports = `imports = [ ${module} ];`;
  expect(verdictOf(site(`${imports} ${setting};`))).toBe("delivered");
  expect(verdictOf(site(imports))).toBe("unknown");
  expect(notesOf(site(imports))).toMatchObject([
    { message: expect.stringContaining(setting), wayOut: expect.not.stringContaining("noNetworkSettings") },
  ]);
});

describe("A new gateway in an option of the repository", () => {
  const isProved = (more: string): boolean => {
    const files = site("");
    const result = planChangeFile({
      ...files,
      "flake.nix": `${files["flake.nix"]}`.replace(/networking.defaultGateway.*/, ""),
      "apps/all.nix": `{ config, lib, pkgs, ... }: let ips = config.site.ips; run = to: { script = pkgs.wrap to; }; in {
        options.site.ips = lib.mkOption { type = lib.types.attrsOf lib.types.str; };
        config = { site.ips = { router = "10.0.0.9"; nas = "10.0.0.7"; }; networking.defaultGateway = ips.router; ${more} };
      }`,
    });
    if (typeof result === "string") throw new Error(result);
    return result.file?.result === "proved";
  };

  it.each(["", "systemd.services.x.script = pkgs.wrap ips.nas;", "services.x.enable = ips ? nas;"])(
    "is proved beside `%s`",
    (more) => {
      expect(isProved(more)).toBe(true);
    },
  );

  it.each([
    "{ script = ips.router; }",
    "{ script = pkgs.wrap ips.router; }",
    "{ script = pkgs.wrap { address = ips.router; }; }",
    "{ script = pkgs.wrap { all = ips; }; }",
    "{ script = pkgs.wrap config; }",
    "{ script = pkgs.wrap config.networking.defaultGateway; }",
    "run ips.router",
    'run ips."router"',
    "run config.site",
    "run (with ips; router)",
    "let hop = ips.router; in run hop",
  ])("is not proved if a service may read it: %s", (service) => {
    expect(isProved(`systemd.services.x = ${service};`)).toBe(false);
  });
});

it("A computed name that is defined twice does not replace the first definition", () => {
  const link = `networking.interfaces.\${"eth" + "0"}`;
  expect(verdictOf(site(`${link}.mtu = 1500;`))).toBe("delivered");
  expect(verdictOf(site(`${link}.mtu = 1500; ${link}.useDHCP = false;`))).toBe("unknown");
});

it("A default that only nix can evaluate is compared by its own code", () => {
  const valuesOf = (command: string) => {
    const text = `{ lib, pkgs, ... }: { options.job.script = lib.mkOption { default = pkgs.wrap "${command}"; }; config.job = { }; }`;
    const tree = { read: (path: string) => (path === "a.nix" ? text : null), list: () => [] };
    return listNixosStatements(tree, "a.nix").map(({ value }) => value);
  };
  expect(valuesOf("true")).not.toEqual(valuesOf("reboot"));
});

describe("A host with an unread module", () => {
  it.each([
    ["stands by", "gateway: 10.0.0.8", "", "proved"],
    ["becomes the gateway", "gateway: 10.0.0.2", "", "unknown"],
    ["gets another route", "routes: { add: [10.0.0.2/32 via 10.0.0.8] }", "", "unknown"],
    ["sees another MTU", "mtu: 1400", "", "unknown"],
    ["is the operator's", "gateway: 10.0.0.8", "operator: b", "proved"],
    [
      "is the operator's, and is rerouted",
      "routes: { add: [10.0.0.2/32 via 10.0.0.8] }",
      "operator: b",
      "unknown",
    ],
    ["is a node", "gateway: 10.0.0.8", "clusters: { c: { servers: [a], agents: [b] } }", "unknown"],
    [
      "is named by an invariant",
      "gateway: 10.0.0.8",
      "invariants: [{ flow: { from: b, to: a }, expect: delivered, why: x }]",
      "proved",
    ],
  ])("that %s", (_, change, fleet, kind) => {
    const result = planBeside(change, fleet, "10.0.0.9");
    expect(result).toMatchObject({ outcome: { kind } });
    if (kind === "proved")
      expect(result).toMatchObject({
        caveats: expect.arrayContaining([
          {
            kind: "partly-read",
            message: expect.stringContaining("`b` is not proved"),
            notCovered: "the traffic of `b`",
          },
        ]),
      });
  });

  it("is named by `prove` too", () => {
    const result = planBeside("gateway: 10.0.0.8", "", "10.0.0.9");
    const text = typeof result === "string" || !result.file ? "" : renderPlanFile(result.file);
    expect(
      withFiles({ "plan.json": text }, (folder) => need(prove(join(folder, "plan.json")))),
    ).toMatchObject({ caveats: [{ message: expect.stringContaining("`b` is not proved") }], omitted: [] });
  });

  it("that routes through the changed host stops the plan", () => {
    expect(planBeside("gateway: 10.0.0.8", "", "10.0.0.1")).toMatchObject({ outcome: { kind: "unknown" } });
  });

  function planBeside(change: string, fleet: string, gatewayOfB: string) {
    const host = (last: number, gateway: string) =>
      `networking = { defaultGateway = "${gateway}"; interfaces.eth0.ipv4.addresses = [{ address = "10.0.0.${last}"; prefixLength = 24; }]; };`;
    return planChangeFile({
      "pointsman.yaml": `${site("", fleet)["pointsman.yaml"]}`
        .replace("flake", "a")
        .replace("flake", "b")
        .replace("/24] }", "/24], wan: [] }, routes: { default: wan }"),
      "a.nix": `{ ${host(1, "10.0.0.9")} }`,
      "b.nix": `{ imports = [ ./private.nix ]; ${host(2, gatewayOfB)} }`,
      "change.yaml": `version: 1\nchanges: [{ hosts: a, ${change} }]\n`,
    });
  }
});

it("`networking.interfaces` waits for a WireGuard link", () => {
  const files = site("networking = { wireguard.interfaces.wg0.ips = [ ]; interfaces.wg0.mtu = 1300; };");
  expect(checkFiles(files).findings.filter(({ rule }) => rule === "boot-refused")).toEqual([]);
});

it.each([
  ["", "packet-filter"],
  ["; ip rule add table 5", undefined],
  [" && ip rule add table 5", undefined],
])("A WireGuard hook `iptables ...%s` concerns %s", (more, concerns) => {
  const hook = `pkgs.iptables + "/bin/iptables -A FORWARD -j ACCEPT${more}"`;
  const { configurations } = open(site(`networking.wg-quick.interfaces.wg0.postUp = ${hook};`)).network;
  expect([...configurations.values()][0]?.issues.map((issue) => issue.concerns)).toEqual([concerns]);
});

describe("A snapshot of hosts with an unread module", () => {
  it.each([
    ["nothing", "", true],
    ["a route", "ip route add 10.7.0.0/24 via 10.0.0.8", false],
    ["a rule", "ip rule add from 10.0.0.0/24 table 7 priority 7", false],
    ["another rule", "ip rule del table default priority 32767\\nip rule add table 7 priority 7", false],
    ["an address", "ip addr add 10.7.0.1/24 dev eth0", false],
    ["a bridge", "ip link add br7 type bridge\nip addr add 10.7.0.1/24 dev br7", false],
    [
      "nothing, beside Docker",
      "ip link add docker0 type bridge\nip addr add 172.17.0.1/16 dev docker0",
      true,
    ],
    ["an MTU", "ip link set eth0 mtu 1400", false],
  ])("that sets %s", (_, command, isSettled) => {
    const { snapshot } = open(site(`networking.localCommands = "${command}";`)).network;
    withFiles(site(BOARD), (folder) => {
      const directory = join(folder, "state");
      writeFiles(directory, Object.fromEntries(renderSnapshot(snapshot)));
      const fleet = { kind: "fleet", file: join(folder, "pointsman.yaml"), nix: "never" } as const;
      const from = { kind: "live", directory, fleet } as const;
      const { findings, assumptions } = need(check(from));
      expect(findings.filter(({ code }) => code === "nixos/missing-import")).toHaveLength(isSettled ? 0 : 1);
      expect(assumptions.join().includes("the snapshot matches")).toBe(isSettled);
      const { plan } = need(planChange({ from, change: join(folder, "change.yaml") }));
      expect(plan?.outcome.kind).toBe("proved");
      expect(plan?.caveats.some(({ message }) => message.includes("not read"))).toBe(!isSettled);
    });
  });
});

describe("An option of the repository", () => {
  const ip = 'options.ip = mkOption { default = "10.0.0.8"; };';
  const hosts = (module: string) =>
    `options.my = mkOption { default.x = { }; type = types.attrsOf (types.submodule { ${ip} ${module} }); };`;

  it.each([
    [
      'options.my.x.ip = mkOption { default = "10.0.0.8"; }; config.my = mkMerge [ { } (importTOML ./a) ];',
      "unknown",
    ],
    [hosts(""), "lost"],
    [hosts('config.ip = "10.0.0.7";'), "delivered"],
    [hosts("imports = [ ./other.nix ];"), "unknown"],
    [`${hosts("")} config.my.y.ip = "10.0.0.7";`, "delivered"],
    [`${hosts("")} config.my = { y = mkIf false { }; };`, "delivered"],
    [`${hosts("")} config.my = importTOML ./a;`, "unknown"],
  ])("is merged as by NixOS, or unknown: %s", (options, verdict) => {
    const routes =
      'concatMapStrings (host: "ip route add blackhole " + host.ip + "\\n") (attrValues config.my)';
    const files = site(`imports = with lib; [ { ${options} } { networking.localCommands = ${routes}; } ];`);
    expect(verdictOf(files, "a 10.0.0.8")).toBe(verdict);
  });

  it.each([
    ["attrsOf str", '{ a = mkIf pkgs.isOn "x"; }', "config.my ? a", "unknown"],
    ["lazyAttrsOf int", "{ b = config.my.a; a = 1; c = config.my.b or 2; }", "config.my.c == 1", "lost"],
    [`submodule { ${ip} }`, 'mkMerge [ { } (_: { ip = ""; }) ]', 'config.my.ip == ""', "unknown"],
    ["submodule { options = pkgs.options; }", "{ }", "config.my ? a", "unknown"],
    [
      "submodule { options.l = mkOption { }; config.l = [ 1 ]; }",
      "{ l = [ 2 ]; }",
      "head config.my.l == 1",
      "lost",
    ],
    [`listOf (submodule { ${ip} })`, "[ { } ]", '(head config.my).ip or "" == "10.0.0.8"', "lost"],
    [`listOf (submodule { ${ip} })`, '[ { ip = ""; } ]', '(head config.my).ip == ""', "lost"],
    [`listOf (submodule { ${ip} })`, "[ (mkIf false { }) ]", "config.my == [ ]", "lost"],
    [`listOf (submodule { ${ip} })`, "[ (mkIf pkgs.isOn { }) ]", "length config.my == 1", "unknown"],
    [`listOf (submodule { ${ip} config.ip = ""; })`, "[ { } ]", '(head config.my).ip == ""', "lost"],
    [`listOf (attrsOf (submodule { ${ip} }))`, "[ { a = { }; } ]", "(head config.my).a ? ip", "lost"],
    [`attrsOf (listOf (submodule { ${ip} }))`, "{ a = [ { } ]; }", "(head config.my.a) ? ip", "lost"],
    ["listOf (submodule ./item.nix)", '[ { ip = ""; } ]', '(head config.my).ip == ""', "lost"],
    ["listOf (submodule { imports = [ pkgs.a ]; })", "[ { } ]", "(head config.my) ? ip", "unknown"],
  ])("of the type `%s`, set to `%s`, is not misread in `%s`", (...[type, value, test, verdict]) => {
    const files = site(`options.my = with lib; mkOption { type = with types; ${type}; };
      config = with lib; { my = ${value}; networking.localCommands = mkIf (${test}) "ip route add blackhole 10.0.0.2"; };`);
    expect(verdictOf(files)).toBe(verdict);
  });
});

it.each([
  'imports = [ (inputs.self.outPath + "/apps/all.nix") (./.. + "/apps/all.nix") ];',
  'networking.networkmanager.ensureProfiles.profiles.office.connection.type = "vpn";',
  "networking.useDHCP = 1 + 1 |> (n: n * 2) |> (n: n != 4);",
  "networking.useDHCP = (n: n != 4) <| (n: n * 2) <| 1 + 1;",
  "services.a.b = 1; services = { a.c = 2; };",
  "networking.useDHCP = lib.mkIf pkgs.stdenv.hostPlatform.isLinux false;",
  'services.tailscale = { enable = true; extraSetFlags = [ ("--hostname=" + config.networking.fqdn) ]; };',
  'networking.wireguard.interfaces.wg0.ips = [ ("fd00::" + inputs.board.id) ];',
  'systemd.network = { enable = true; netdevs.wg = { netdevConfig = { Name = "wg0"; Kind = "wireguard"; }; wireguardConfig.PrivateKeyFile = config.age.path; }; };',
])("IPv4 stays known with `%s`", (options) => {
  expect(verdictOf(site(options))).toBe("delivered");
});

it.each(['"10.0.0.9"', '{ address = "10.0.0.9"; interface = "eth0"; }'])(
  "The gateway %s takes its host route along",
  (gateway) => {
    const files = site(
      'networking.interfaces.eth0.ipv4.routes = [{ address = "10.0.0.9"; prefixLength = 32; }];',
    );
    const flake = `${files["flake.nix"]}`.replace('"10.0.0.9"', gateway);
    expect(planChangeFile({ ...files, "flake.nix": flake })).toMatchObject({ file: { result: "proved" } });
  },
);

it("All definitions of a `deferredModule` option are imported", () => {
  const files = site(`imports = [ (lib.evalModules { modules = [
    { options.host = lib.mkOption { type = lib.types.deferredModule; }; }
    { host.networking.localCommands = "ip route add blackhole 10.0.0.2"; }
    { host = { ... }: { networking.localCommands = "ip route add blackhole 10.0.0.8"; }; }
  ]; }).config.host ];`);
  expect([2, 8, 9].map((last) => verdictOf(files, `a 10.0.0.${last}`))).toEqual([
    "lost",
    "lost",
    "delivered",
  ]);
});

it.each([
  ["openssh.enable = true", "openssh.ports == [ 22 ]"],
  ["openssh.ports = [ 23 ]", "openssh.ports == [ 23 ]"],
  ["tailscale.enable = true", 'tailscale.interfaceName == "tailscale0"'],
  ["tailscale.enable = true", "tailscale.port == 41641"],
])("With `services.%s`, other options see `%s`", (setting, test) => {
  const command = `lib.mkIf (config.services.${test}) "ip route add blackhole 10.0.0.2"`;
  expect(verdictOf(site(`services.${setting}; networking.localCommands = ${command};`))).toBe("lost");
});

it("A route that a WireGuard address already gives does not stop the later ones", () => {
  const routes =
    '[{ address = "10.7.0.0"; prefixLength = 24; } { address = "10.8.0.0"; prefixLength = 24; }]';
  const files = site(
    `networking = { wireguard.interfaces.wg0.ips = [ "10.7.0.1/24" ]; interfaces.wg0.ipv4.routes = ${routes}; };`,
  );
  const [host] = open(files).network.snapshot.hosts.values();
  expect(host?.routes.filter(({ link, protocol }) => link === "wg0" && protocol === "static")).toHaveLength(
    1,
  );
});

it.each([
  ["systemd.network.netdevs = lan.netdevs // { };", "proved"],
  ["services.x.settings = lan.netdevs // pkgs.wrap lan;", "unknown"],
  ["boot.initrd.systemd.network = lan;", "unknown"],
])("A new gateway in a set that also feeds `%s` is %s", (more, kind) => {
  const files = site("");
  const result = planChangeFile({
    ...files,
    "flake.nix": `${files["flake.nix"]}`.replace(
      /networking.defaultGateway.*/,
      "networking.useNetworkd = true;",
    ),
    "apps/all.nix": `{ pkgs, ... }: let lan = { netdevs = { }; networks."40-eth0".gateway = [ "10.0.0.9" ]; };
      in { systemd.network.networks = lan.networks; ${more} }`,
  });
  expect(typeof result !== "string" && result.file?.result === "proved").toBe(kind === "proved");
});

it.each([
  ["a", false],
  ["b", true],
])(
  "With a tunnel between `b` and `c`, a new gateway for `%s` leaves the tunnel out: %s",
  (changed, isLeftOut) => {
    const host = (last: number) => `{ networking = { defaultGateway = "10.0.0.9";
    interfaces.eth0.ipv4.addresses = [{ address = "10.0.0.${last}"; prefixLength = 24; }];
    ${last === 1 ? "" : `wireguard.interfaces.wg0.ips = [ "10.7.0.${last}/24" ];`} }; }`;
    const result = planChangeFile({
      "pointsman.yaml": `${site("")["pointsman.yaml"]}`
        .replace("flake", "a")
        .replace("flake.nix }] }", "b.nix }] }\n  c: { os: nixos, configuration: [{ nixos: c.nix }] }")
        .replace("ports: [", "ports: [{ host: c, link: eth0 }, "),
      ...{ "a.nix": host(1), "b.nix": host(2), "c.nix": host(3) },
      "change.yaml": `version: 1\nchanges: [{ hosts: ${changed}, gateway: 10.0.0.8 }]\n`,
    });
    expect(result).toMatchObject({ outcome: { kind: "proved" } });
    expect(typeof result !== "string" && result.file?.notCovered?.includes("the tunnel `wg0`")).toBe(
      isLeftOut,
    );
  },
);

it("An unknown value in a shared module names every host that it makes unknown", () => {
  expect(notesOf(site("networking.interfaces.eth0.mtu = inputs.board.mtu;"))).toMatchObject([
    { host: "a", message: expect.stringContaining("also affects `b`") },
  ]);
});
