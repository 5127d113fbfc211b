import { GENERIC_SYSTEMS } from "./host-folders.js";
import { SYSTEM_OPTIONS } from "./system-options.js";

/**
 * A Nix expression that evaluates the real system of one host of a flake or hive, and returns the options that this directory reads. It
 * fetches nothing: `stored` gives the location of each input of `flake.lock`, by `narHash`.
 *
 * @see the Nix manual, "nix flake", on lock files; zhaofengli/colmena, src/nix/hive/eval.nix.
 */
const SYSTEM_EXPRESSION = `{ file, kind, host, stored }:
let
  inherit (builtins) attrNames concatMap concatStringsSep dirOf elem filter foldl' fromJSON functionArgs getAttr hasAttr head;
  inherit (builtins) intersectAttrs isAttrs isFunction isList isPath length listToAttrs mapAttrs match pathExists readFile substring;

  folder = dirOf file;
  lock = if pathExists (folder + "/flake.lock") then fromJSON (readFile (folder + "/flake.lock")) else { root = "root"; nodes.root = { }; };
  follow = reference:
    if isList reference then foldl' (key: name: follow (getAttr name (getAttr key lock.nodes).inputs)) lock.root reference else reference;
  sourceOf = key: node:
    let places = fromJSON stored;
    in
    if key == lock.root then folder
    else if node.locked.type == "path" && substring 0 1 node.locked.path != "/"
    then toString (/. + ((getAttr (follow (node.parent or [ ])) flakes).outPath + "/" + node.locked.path))
    else if hasAttr (node.locked.narHash or "") places then getAttr node.locked.narHash places
    else throw ("the input \`" + key + "\` is not in the Nix store; \`nix flake archive\` fetches it");
  openFlake = key: node:
    let
      sourceInfo = intersectAttrs { narHash = 0; rev = 0; lastModified = 0; } (node.locked or { }) // { outPath = sourceOf key node; };
      outPath = sourceInfo.outPath + (if node.locked.dir or "" == "" then "" else "/" + node.locked.dir);
      flake = import (outPath + "/flake.nix");
      unlocked = name: _: throw ("the input \`" + name + "\` is not in flake.lock; \`nix flake lock\` adds it");
      inputs = mapAttrs unlocked (removeAttrs (functionArgs flake.outputs // flake.inputs or { }) [ "self" ])
        // mapAttrs (_: reference: getAttr (follow reference) flakes) (node.inputs or { });
      outputs = flake.outputs (inputs // { inherit self; });
      self = outputs // sourceInfo // { inherit inputs outputs sourceInfo outPath; _type = "flake"; };
    in if node.flake or true then self else sourceInfo;
  flakes = mapAttrs openFlake lock.nodes;

  nodesOf = given:
    let
      hive = if isFunction given then given { } else given;
      meta = hive.meta or hive.network or { };
      forNode = group: name: otherwise: if hasAttr name group then getAttr name group else otherwise;
      packages = set: if isFunction set then set { overlays = [ ]; } else if isAttrs set && set ? path then set else packages (import set);
      evaluate = name: node:
        let pkgs = packages (forNode (meta.nodeNixpkgs or { }) name (meta.nixpkgs or <nixpkgs>));
        in import (pkgs.path + "/nixos/lib/eval-config.nix") {
          system = pkgs.stdenv.hostPlatform.system or builtins.currentSystem;
          specialArgs = meta.specialArgs or { } // forNode (meta.nodeSpecialArgs or { }) name { } // { inherit name nodes; };
          modules = [ (ofColmena pkgs) (hive.defaults or { }) ] ++ (if isList node then node else [ node ]);
        };
      nodes = mapAttrs evaluate (removeAttrs hive [ "meta" "network" "defaults" ]);
    in nodes;
  ofColmena = pkgs: { lib, ... }: {
    options.deployment = lib.mkOption { type = lib.types.anything; default = { }; };
    config.nixpkgs = { overlays = lib.mkBefore (pkgs.overlays or [ ]); config = lib.mkBefore (pkgs.config or { }); };
  };

  outputs = (getAttr lock.root flakes).outputs;
  configurations = outputs.nixosConfigurations or { };
  systems =
    if kind == "hive" then nodesOf (import file)
    else if hasAttr host configurations then configurations
    else if outputs ? colmenaHive then outputs.colmenaHive.nodes
    else if outputs ? colmena then nodesOf outputs.colmena
    else configurations;
  isMeant = name:
    elem name [ "${GENERIC_SYSTEMS.join('" "')}" ] || (getAttr name systems).config.networking.hostName or null == host;
  system =
    if hasAttr host systems then getAttr host systems
    else if length (attrNames systems) == 1 && isMeant (head (attrNames systems)) then head (builtins.attrValues systems)
    else throw ("there is no system \`" + host + "\`");
  inherit (system) config options;
${SYSTEM_OPTIONS}`;

/** One system on disk. */
export interface SystemOnDisk {
  readonly kind: "flake" | "hive";
  /** Absolute. */
  readonly file: string;
  readonly host: string;
  /** The directory of each available locked input, by its `narHash`. */
  readonly stored: ReadonlyMap<string, string>;
  /** Search path entries, `PATH` or `NAME=PATH`: only these and the inputs can be read. */
  readonly readable: readonly string[];
}

/**
 * The arguments for `nix-instantiate` that print the options of a system as JSON. The evaluation is restricted: it has no network and no
 * environment variables, builds nothing and writes nothing.
 */
export function systemArguments({ kind, file, host, stored, readable }: SystemOnDisk): readonly string[] {
  const settings = { "restrict-eval": "true", "allowed-uris": "", "allow-import-from-derivation": "false" };
  const given = { file, kind, host, stored: JSON.stringify(Object.fromEntries(stored)) };
  return [
    ...["--eval", "--strict", "--json", "--readonly-mode", "-E", SYSTEM_EXPRESSION],
    ...Object.entries(settings).flatMap((pair) => ["--option", ...pair]),
    ...Object.entries(given).flatMap((pair) => ["--argstr", ...pair]),
    ...[...readable, ...stored.values()].flatMap((entry) => ["-I", entry]),
  ];
}
