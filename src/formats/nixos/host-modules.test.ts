import { describe, expect, it } from "vitest";
import { type ConfigurationTree, formatSource, hostId, linkName } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { editNixos } from "./edit.js";
import { readNixos } from "./index.js";

type Files = Readonly<Record<string, string>>;

function treeOf(files: Files, host = "a"): ConfigurationTree {
  return {
    read: (path) => files[path] ?? null,
    list: (folder) => Object.keys(files).filter((path) => folder === "." || path.startsWith(`${folder}/`)),
    host: { id: hostId(host), os: "nixos", versions: {}, ports: [] },
  };
}

/** The addresses of the first file's host, then the messages. */
function read(files: Files, host = "a"): readonly string[] {
  const { steps, issues } = readNixos(treeOf(files, host), Object.keys(files)[0] ?? "");
  const addresses = steps.flatMap(({ operation: op }) =>
    op.kind === "address-add" ? formatIp(op.address.ip) : [],
  );
  return [...addresses, ...issues.map(({ message }) => message)];
}

const at = (address: string): string =>
  `networking.interfaces.eth0.ipv4.addresses = [ { address = ${address}; prefixLength = 24; } ];`;
const [A, B] = [`{ ${at('"10.0.0.1"')} }`, `{ ${at('"10.0.0.2"')} }`];
const flake = (outputs: string): string => `{
  inputs = { pkgs.url = "github:NixOS/nixpkgs/nixos-25.05"; disks.url = "github:nix-community/disko"; };
  outputs = { self, pkgs, disks, flake-parts, import-tree, colmena, utils, ... }@inputs: ${outputs};
}`;
const system = (modules: string): string =>
  `pkgs.lib.nixosSystem { specialArgs = { inherit inputs; ip = "10.0.0.1"; }; modules = [ ${modules} ]; }`;
const MODULES = { "hosts/a/default.nix": A, "hosts/b/default.nix": B };

describe("The host's modules are found in a flake", () => {
  it.each([
    ["by its name", `{ nixosConfigurations = { b = ${system(B)}; a = ${system(A)}; }; }`],
    ["with its arguments", `{ nixosConfigurations.a = ${system(`({ ip, ... }: { ${at("ip")} })`)}; }`],
    [
      "with an input under any name",
      `{ nixosConfigurations.a = ${system(`disks.nixosModules.disko ${A}`)}; }`,
    ],
    [
      "with its own modules",
      `{ nixosModules.n = ${A}; nixosConfigurations.a = ${system("self.nixosModules.n")}; }`,
    ],
    ["with paths below `self`", `{ nixosConfigurations.a = ${system('(self + "/hosts/a")')}; }`],
    [
      "for each folder",
      `{ nixosConfigurations = builtins.mapAttrs (n: _: ${system('(./hosts + "/" + n)').replace('"/" + n', '("/" + n)')}) (builtins.readDir ./hosts); }`,
    ],
    [
      "behind what is not known",
      `utils.lib.eachDefaultSystem (s: { }) // { nixosConfigurations.a = ${system(A)}; }`,
    ],
    [
      "by an extended `lib`",
      `{ nixosConfigurations.a = (pkgs.lib.extend (_: _: { })).nixosSystem { modules = [ ${A} ]; }; }`,
    ],
    ["as the only `default`", `{ nixosConfigurations.default = ${system(A)}; }`],
    ["with a hive", `{ colmenaHive = colmena.lib.makeHive { meta = { }; a = ${A}; b = ${B}; }; }`],
    [
      "of flake-parts",
      `flake-parts.lib.mkFlake { inherit inputs; } { imports = [ utils.flakeModule ]; flake.nixosConfigurations.a = ${system(A)}; }`,
    ],
    ["of flake-parts with import-tree", "flake-parts.lib.mkFlake { inherit inputs; } (import-tree ./parts)"],
  ])("%s", (_, outputs) => {
    const parts = {
      "parts/net.nix": `{ flake.modules.nixos.a = ${A}; }`,
      "parts/_old.nix": `{ flake.modules.nixos.a = ${B}; }`,
      "parts/a.nix": `{ config, inputs, ... }: { flake.modules.nixos.a = { lib, ... }: { networking.useDHCP = false; };
        flake.nixosConfigurations.a = inputs.pkgs.lib.nixosSystem { modules = [ config.flake.modules.nixos.a ]; }; }`,
    };
    expect(read({ "flake.nix": flake(outputs), ...MODULES, ...parts })).toEqual(["10.0.0.1"]);
  });

  it("in a directory, each value with its location", () => {
    const tree = treeOf({
      "flake.nix": flake(`{ nixosConfigurations.a = ${system("./hosts/a")}; }`),
      ...MODULES,
    });
    expect(readNixos(tree, ".").steps.map(({ source }) => formatSource(source))).toContain(
      "hosts/a/default.nix:1:49",
    );
  });
});

describe("A hive", () => {
  const hive = `{
  defaults = { name, nodes, ... }: { networking.hostName = name; networking.useDHCP = false; };
  a = ${A};
  b = [ ({ nodes, ... }: { ${at('(builtins.head nodes.a.config.networking.interfaces.eth0.ipv4.addresses).address + "0"')} }) ];
}`;

  it("gives each node its own modules, `defaults` and the other nodes", () => {
    expect([read({ "hive.nix": hive }), read({ "hive.nix": hive }, "b")]).toEqual([
      ["10.0.0.1"],
      ["10.0.0.10"],
    ]);
  });

  it("may be a function of the inputs", () => {
    const node = "{ disko, ... }: { ... }: { imports = [ disko.nixosModules.disko ../hosts/a ]; }";
    const files = { "default.nix": "inputs: { a = import ./a inputs; }", "a/default.nix": node, ...MODULES };
    expect(read(files)).toEqual(["10.0.0.1"]);
  });

  it("is edited below the name of the node", () => {
    const text = `{\n  defaults = { };\n  b = ${B};\n  a = ${A};\n}`;
    const edited = editNixos(treeOf({ "hive.nix": text }), "hive.nix", [
      { subject: "mtu", link: linkName("eth0"), from: null, to: 9000 },
    ]);
    expect(edited.ok && edited.value[0]?.text).toBe(
      text.replace(/ \};\n\}$/, " networking.interfaces.eth0.mtu = 9000; };\n}"),
    );
  });
});

it("The only NixOS module in a flake-parts module is the host's", () => {
  expect(read({ "nics.nix": `{ flake.modules.nixos.nics = ${A}; }` })).toEqual(["10.0.0.1"]);
});

it.each([
  [flake(`{ nixosConfigurations.b = ${system(B)}; }`), "Expected the system `a` in this flake, found `b`."],
  [flake("{ }"), "Expected the system `a` in this flake, found none."],
  [
    flake("utils.lib.mkFlake { }"),
    "Only nix can evaluate the host's system in this flake: the input `utils` cannot be read without nix.",
  ],
  [`{ defaults = { }; b = ${B}; }`, "Expected the system `a` in this hive, found `b`."],
  [
    `{ flake.nixosModules = { x = ${A}; y = ${B}; }; }`,
    "Expected the system `a` in this flake-parts module, found `x`, `y`.",
  ],
  [
    '{ hosts.a.ip = "10.0.0.1"; }',
    "Expected a module (an attribute set, or a function that returns one), found a set with `hosts`, which is not a NixOS option.",
  ],
  ["{ netwroking.useDHCP = false; }", "The NixOS option `netwroking` does not exist."],
  [
    "{ options = { }; networking.useDHCP = false; }",
    "`networking` must be inside `config`, because the module has a top-level `config` or `options`.",
  ],
])("A file that is not understood is reported: %#", (text, message) => {
  expect(read({ "m.nix": text })).toEqual([message]);
});

describe("An external module", () => {
  const importing = (module: string): readonly string[] =>
    read({
      "m.nix": `{ inputs, self, sops-nix, sources, modulesPath, ... }: { imports = [ (${module}) ]; }`,
    });

  it.each([
    "inputs.nixos-hardware.nixosModules.common-pc-ssd",
    "with inputs; home-manager.nixosModules.home-manager",
    "sops-nix.nixosModules.sops",
    "<nixos-hardware/common/pc>",
    'sources.disko + "/module.nix"',
    'import (fetchTarball "https://github.com/nix-community/home-manager/archive/master.tar.gz" + "/nixos")',
    'inputs.nixpkgs + "/nixos/modules/profiles/minimal.nix"',
    'modulesPath + "/profiles/all-hardware.nix"',
  ])("does not affect the network: %s", (module) => {
    expect(importing(module)).toEqual([]);
  });

  it.each([
    "inputs.srvos.nixosModules.server",
    "self.nixosModules.disko",
    "if inputs.disko.isNew then ./a.nix else ./b.nix",
    'modulesPath + "/virtualisation/amazon-image.nix"',
    'modulesPath + "/profiles/hardened.nix"',
    "<nixpkgs/nixos/modules/profiles/hardened.nix>",
    'modulesPath + "/profiles/bashless.nix"',
    'modulesPath + "/installer/sd-card/sd-image-aarch64-installer.nix"',
  ])("stays unknown: %s", (module) => {
    expect(importing(module)).toEqual([expect.stringContaining("Cannot read the import")]);
  });
});

describe("A flake as people write it", () => {
  const NOT_READ = expect.stringContaining("Cannot read the import");
  const withInput = (name: string, url: string, outputs: string): Files => ({
    "flake.nix": `{ inputs.${name}.url = "${url}"; outputs = { nixpkgs, ... }@inputs: ${outputs}; }`,
  });
  const host = (more: string): string =>
    `{ nixosConfigurations.a = nixpkgs.lib.nixosSystem { modules = [ ${A} ${more} ]; }; }`;

  it("has its systems beside the outputs of flake-utils", () => {
    const outputs = `${host("")} // inputs.utils.lib.eachDefaultSystem (system: { devShells.default = system; })`;
    expect(read(withInput("utils", "github:numtide/flake-utils", outputs))).toEqual(["10.0.0.1"]);
  });

  it("takes `lib` and the modules of flake-parts, and `specialArgs` as an argument", () => {
    const outputs = `flake-parts.lib.mkFlake { inherit inputs; } ({ lib, ... }: {
      imports = [ flake-parts.flakeModules.modules ];
      flake.nixosConfigurations.a = lib.nixosSystem { specialArgs.own = ${A}; modules = [ ({ specialArgs, ... }: { imports = [ specialArgs.own ]; }) ]; };
    })`;
    expect(read({ "flake.nix": flake(outputs) })).toEqual(["10.0.0.1"]);
  });

  it.each([
    ["github:NixOS/nixos-hardware", []],
    ["github:somebody/hardware", [NOT_READ]],
    ["path:./hardware", [NOT_READ]],
  ])("skips an input `hardware` only if it is nixos-hardware: %s", (url, messages) => {
    const files = withInput("hardware", url, host("inputs.hardware.nixosModules.board"));
    expect(read(files)).toEqual(["10.0.0.1", ...messages]);
  });

  it.each([
    '(nixpkgs.lib.mkAliasOptionModule [ "net" ] [ "networking" ])',
    "{ disabledModules = [ ./lan.nix ]; }",
  ])("is unknown with %s", (module) => {
    expect(read(withInput("other", "github:a/b", host(module)))).toEqual(["10.0.0.1", NOT_READ]);
  });

  it("is not a host if it only exports a module", () => {
    expect(read({ "flake.nix": flake(`{ nixosModules.default = ${A}; }`) })).toEqual([
      "Expected the system `a` in this flake, found none.",
    ]);
  });
});
