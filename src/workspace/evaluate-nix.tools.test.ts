import { execFileSync } from "node:child_process";
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { nixInstantiateEnvironment } from "#formats/nixos/index.js";
import {
  type ConfigurationTree,
  formatSource,
  type HostConfiguration,
  hostId,
  overlayTree,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { openFolderTree } from "./folder-tree.js";
import { buildNixosReader } from "./read-nixos-file.js";

/** A stub for nixpkgs: it merges sets and lists, enables a firewall, and writes its own script and unit. */
const NIXPKGS = {
  "flake.nix": "{ outputs = _: { lib.nixosSystem = import ./nixos/lib/eval-config.nix; }; }",
  "default.nix": "_: { path = ./.; }",
  "nixos/modules/tasks/network-interfaces.nix": `{
    networking = { localCommands = "resolvconf -a static"; firewall = { enable = true; allowedTCPPorts = [ 22 ]; }; };
    systemd.network = { enable = true; networks."99-default" = { name = "eth0"; DHCP = "yes"; }; };
  }`,
  "nixos/lib/eval-config.nix": `{ modules, specialArgs ? { }, ... }: with builtins; let
    load = given: let module = if isPath given then import given else given; in {
      file = if isPath given then toString given else "";
      value = if isFunction module then module (specialArgs // { lib = { }; }) else module;
    };
    all = map load ([ ../modules/tasks/network-interfaces.nix ] ++ modules);
    merge = values: if isAttrs (head values) then zipAttrsWith (_: merge) values
      else if isList (head values) then concatLists values else concatStringsOr values;
    concatStringsOr = values: if isString (head values) then concatStringsSep "\\n" values else head values;
    declare = found: { definitionsWithLocations = found; } // zipAttrsWith (_: declare)
      (map ({ file, value }: if isAttrs value then mapAttrs (_: value: { inherit file value; }) value else { }) found);
    config = merge (map (each: each.value) all);
  in if config.networking ? typo then throw "The option \`networking.typo' does not exist." else { inherit config; options = declare all; }`,
};
const at = (address: string): string =>
  `networking.interfaces.eth0.ipv4.addresses = [ { address = ${address}; prefixLength = 24; } ];`;
const HOST = `{\n  networking.useDHCP = false;\n  ${at('"10.0.0.1"')}\n}`;
const ADDRESSES = ["10.9.0.1 site/host.nix:3:3", "10.0.0.1 site/host.nix:3:49"];

let folder: string;
let copies = 0;

function write(root: string, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
}

beforeAll(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), "pointsman-flakes-")));
  write(join(folder, "nixpkgs"), NIXPKGS);
  write(join(folder, "vpn"), {
    "flake.nix": `{ inputs.nixpkgs.url = "path:${folder}/nixpkgs";
      outputs = { nixpkgs, ... }: assert nixpkgs ? lib; { nixosModules.default = { ${at('"10.9.0.1"')} }; }; }`,
  });
  write(join(folder, "first", "site"), {
    "host.nix": HOST,
    "flake.nix": `{
      inputs.nixpkgs.url = "path:${folder}/nixpkgs";
      inputs.vpn = { url = "path:${folder}/vpn"; inputs.nixpkgs.follows = "nixpkgs"; };
      outputs = { nixpkgs, vpn, ... }: {
        nixosConfigurations.a = nixpkgs.lib.nixosSystem { modules = [ vpn.nixosModules.default ./host.nix ]; };
        colmena = { meta.nixpkgs = import nixpkgs { }; defaults = vpn.nixosModules.default; b = ./host.nix; };
      };
    }`,
  });
  const environment = {
    ...nixInstantiateEnvironment(folder),
    HOME: folder,
    XDG_CACHE_HOME: join(folder, "cache"),
  };
  const settings = [
    "--extra-experimental-features",
    "nix-command flakes",
    "--option",
    "flake-registry",
    join(folder, "none.json"),
  ];
  execFileSync("nix", [...settings, "--offline", "flake", "lock", `path:${folder}/first/site`], {
    env: { ...process.env, ...environment },
    stdio: "pipe",
  });
  vi.stubEnv("NIX_STORE_DIR", join(folder, "store"));
  vi.stubEnv("NIX_PATH", `nixpkgs=${folder}/nixpkgs`);
});
afterAll(() => {
  vi.unstubAllEnvs();
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true }))
    if (entry.isDirectory()) chmodSync(join(entry.parentPath, entry.name), 0o700);
  rmSync(folder, { recursive: true, force: true });
});

/** A copy of the locked flake with some other files. */
function treeWith(files: Readonly<Record<string, string>> = {}): ConfigurationTree {
  const root = join(folder, `copy-${copies++}`);
  cpSync(join(folder, "first"), root, { recursive: true });
  write(join(root, "site"), files);
  const opened = openFolderTree(root);
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

function read(tree: ConfigurationTree, host = "a", path = "site/flake.nix"): HostConfiguration {
  return buildNixosReader("auto")(
    { ...tree, host: { id: hostId(host), os: "nixos", versions: {}, ports: [] } },
    path,
  );
}

function told({ steps, issues }: HostConfiguration): readonly string[] {
  const addresses = steps.flatMap(({ operation: op, source }) =>
    op.kind === "address-add" ? `${formatIp(op.address.ip)} ${formatSource(source)}` : [],
  );
  return [...addresses, ...issues.map(({ severity, message }) => `${severity}: ${message}`)];
}

describe("With nix, a flake", () => {
  it("includes what its inputs add, with the locations of its own values, and does not duplicate what nixpkgs generates", () => {
    const tree = treeWith();
    const before = tree.list(".").map(tree.read);
    const system = read(tree);
    expect(told(system)).toEqual(ADDRESSES);
    expect(system.dynamicLinks).toEqual([]);
    expect(system.rules?.map(({ text }) => text)).toContain("-p tcp --dport 22 -j nixos-fw-accept");
    expect(tree.list(".").map(tree.read)).toEqual(before);
  });

  it("gives the nodes of its hive", () => {
    expect(told(read(treeWith(), "b"))).toEqual(ADDRESSES);
  });

  it("is evaluated with the texts of an edit", () => {
    const edited = overlayTree(
      treeWith(),
      new Map([["site/host.nix", HOST.replace("10.0.0.1", "10.0.0.7")]]),
    );
    expect(told(read(edited))).toContain("10.0.0.7 site/host.nix:3:49");
  });

  it("is read without nix where an input is not in the store, and says so", () => {
    const lock = readFileSync(join(folder, "first/site/flake.lock"), "utf8");
    const tree = treeWith({ "flake.lock": lock.replace(/sha256-.{4}/, "sha256-AAAA") });
    expect(told(read(tree))).toEqual([
      ADDRESSES[1],
      expect.stringContaining("unmodelled: Cannot read the import"),
      "warning: `nix-instantiate` failed to evaluate the system `a`: the input `nixpkgs` is not in the Nix store; `nix flake archive` fetches it",
    ]);
  });

  it("has an error where NixOS refuses an option of the network", () => {
    expect(told(read(treeWith({ "host.nix": "{ networking.typo = 1; }" }))).at(-1)).toBe(
      "error: `nix-instantiate` failed to evaluate the system `a`: The option `networking.typo' does not exist.",
    );
  });

  it.each([
    ["a file beside its tree", () => `builtins.readFile ${folder}/vpn/flake.nix`, /forbidden/],
    ["a URL", () => `builtins.readFile (builtins.fetchurl "file://${folder}/vpn/flake.nix")`, /forbidden/],
    [
      "what has to be built",
      () => 'import (derivation { name = "x"; system = "x"; builder = "/x"; })',
      /allow-import-from-derivation|not valid/,
    ],
  ])("does not get %s", (_, value, complaint) => {
    expect(told(read(treeWith({ "host.nix": `{ ${at(value())} }` }))).at(-1)).toMatch(complaint);
  });
});

it("With nix, a hive is evaluated with the nixpkgs of the search path", () => {
  const hive = `{ defaults = { name, ... }: { deployment.targetHost = name; };
    a = { ${at("(builtins.fromTOML \"ip = '10.0.0.5'\").ip")} }; }`;
  expect(told(read(treeWith({ "hive.nix": hive }), "a", "site/hive.nix"))).toEqual([
    "10.0.0.5 site/hive.nix:2:57",
  ]);
});

it("With nix, a plain module's argument does not keep its default beside `_module.args`", () => {
  const host = `{ ip ? "10.0.0.4", ... }: { _module.args = builtins.fromTOML "ip = '10.0.0.5'"; ${at("ip")}
    networking.interfaces.eth0.mtu = (builtins.fromTOML "mtu = 1400").mtu; }`;
  const said = told(read(treeWith({ "host.nix": host }), "a", "site/host.nix")).join();
  expect(said).toContain("both a default and a value");
  expect(said).not.toContain("10.0.0.4");
});

it.each([
  ["host", "other", 2],
  ["box", "c", 2],
  ["box", "other", 0],
])("A flake's only system `%s` with the host name `%s` gives `c` %i addresses", (system, name, count) => {
  const flake = readFileSync(join(folder, "first/site/flake.nix"), "utf8");
  const tree = treeWith({
    "flake.nix": flake.replace("Configurations.a", `Configurations.${system}`).replace(/colmena = .*/, ""),
    "host.nix": HOST.replace("{", `{ networking.hostName = "${name}";`),
  });
  expect(read(tree, "c").steps.filter(({ operation }) => operation.kind === "address-add")).toHaveLength(
    count,
  );
});
