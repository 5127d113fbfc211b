import { SHIM_LIBRARY } from "./shim-library.js";

/**
 * A Nix expression that evaluates one module file with stubs for `config`, `lib` and `pkgs`, and returns the options that this
 * directory reads. It merges like lib/modules.nix, but knows no option types and none of nixpkgs' own modules, so its result is an
 * approximation. If an option depends on something that it lacks, the evaluation fails, and the static reader reports which option.
 */
export const NIXOS_SHIM: string = String.raw`{ file }:
let
  inherit (builtins) all any attrNames attrValues concatLists concatMap elem elemAt filter foldl' functionArgs genericClosure;
  inherit (builtins) hasAttr head isAttrs isFunction isList isPath isString length listToAttrs mapAttrs match pathExists sort tail typeOf;
${SHIM_LIBRARY}
  modulesPath = "/nixpkgs/nixos/modules";

  given = { inherit config lib modulesPath; pkgs = { inherit lib; }; };
  argument = name: given.${"$"}{name} or (config._module.args.${"$"}{name} or (throw "the argument ${"$"}{name} is not given"));
  withoutDefault = formals: filter (name: ! formals.${"$"}{name}) (attrNames formals);
  call = value:
    if ! isFunction value then value
    else if functionArgs value == { } then call (value given)
    else call (value (
      listToAttrs (map (name: { inherit name; value = argument name; }) (withoutDefault (functionArgs value)))
      // builtins.intersectAttrs (functionArgs value) given));

  asFile = path: if pathExists (path + "/default.nix") then path + "/default.nix" else path;
  isOutside = value: isString value && functions.hasPrefix modulesPath value;
  isThere = value: ! (isPath value && ! pathExists value) && ! isOutside value;
  load = key: value:
    if isPath value || isString value
    then let target = asFile (/. + toString value); in { key = toString target; written = import target; module = call (import target); }
    else { inherit key; written = value; module = call value; };
  importsOf = entry: functions.imap0 (index: load (entry.key + ":" + toString index)) (filter isThere (entry.module.imports or [ ]));
  modules = functions.reverseList (genericClosure { startSet = [ (load "root" (/. + file)) ]; operator = importsOf; });

  apart = [ "imports" "options" "config" "disabledModules" "_file" "_class" "key" "meta" "require" "freeformType" ];
  configOf = module:
    if module ? _type then module
    else if module ? config || module ? options then module.config or { }
    else builtins.removeAttrs module apart;
  definitions = map (entry: define 100 (configOf entry.module)) modules;
  declared = map (entry: entry.module.options or { }) (filter (entry: ! (entry.module ? _type)) modules);
  define = priority: value: { inherit priority value; order = 1000; holds = [ ]; };

  markOf = value: if isAttrs value then value._type or null else null;
  open = definition:
    let inherit (definition) value; mark = markOf value;
    in
    if mark == "if" then open (definition // { value = value.content; holds = definition.holds ++ [ value.condition ]; })
    else if mark == "merge" then concatMap (content: open (definition // { value = content; })) value.contents
    else if mark == "override" then open (definition // { value = value.content; inherit (value) priority; })
    else if mark == "order" then open (definition // { value = value.content; order = value.priority; })
    else [ definition ];

  winning = opened:
    let
      held = filter (definition: all (hold: hold) definition.holds) opened;
      best = foldl' (least: definition: functions.min least definition.priority) 1000000 held;
    in filter (definition: definition.priority == best) held;

  groups = [
    [ "boot" ] [ "boot" "kernel" ] [ "networking" ] [ "networking" "firewall" ] [ "networking" "nat" ]
    [ "networking" "nftables" ] [ "networking" "wireguard" ] [ "services" ] [ "systemd" ] [ "systemd" "network" ]
  ];
  isPrefix = path:
    path == [ ] || ! elem (head path) [ "boot" "networking" "services" "systemd" ] || elem path groups
    || (head path == "services" && (length path == 2 || elemAt path 1 != "k3s"))
    || (length path == 4 && elemAt path 1 == "interfaces" && head path == "networking" && elem (elemAt path 3) [ "ipv4" "ipv6" ]);
  isOfOneLink = path:
    builtins.match "(networking (interfaces|bonds|bridges)|systemd network (networks|netdevs)) [^ ]+" (builtins.concatStringsSep " " path) != null;
  isLines = path:
    elem (functions.last path) [ "extraConfig" "extraCommands" "extraInputRules" "extraForwardRules" "extraReversePathFilterRules" "content" ]
    || elem path [ [ "networking" "localCommands" ] [ "networking" "nftables" "ruleset" ] ];

  isPlainSet = value: isAttrs value && markOf value == null;
  optionAt = path: filter (option: markOf option == "option") (map (functions.attrByPath path null) declared);
  groupsAt = path: filter isPlainSet (map (functions.attrByPath path null) declared);
  fallbacks = path: map (option: define 1500 option.default) (filter (option: option ? default) (optionAt path));

  merge = path: written:
    let
      opened = concatMap open written;
      winners = if isPrefix path && optionAt path == [ ] then opened else winning opened;
      isGatewaySet = elem path [ [ "networking" "defaultGateway" ] [ "networking" "defaultGateway6" ] ]
        && any (definition: isPlainSet definition.value) winners;
      asSet = definition: if builtins.isString definition.value then definition // { value.address = definition.value; } else definition;
      found = if isOfOneLink path then functions.reverseList winners else if isGatewaySet then map asSet winners else winners;
      sets = filter (definition: isPlainSet definition.value) found;
      names = functions.unique (concatMap attrNames (map (definition: definition.value) sets ++ groupsAt path));
      below = name: concatMap
        (definition:
          if ! hasAttr name definition.value then [ ]
          else [ ((if isPrefix path then definition else define 100 null // { inherit (definition) holds; }) // { value = definition.value.${"$"}{name}; }) ])
        sets;
      isSet = sets != [ ] || (found == [ ] && groupsAt path != [ ]);
    in
    if isSet then listToAttrs (map (name: { inherit name; value = merge (path ++ [ name ]) (below name ++ fallbacks (path ++ [ name ])); }) names)
    else leaf path (winning found);

  leaf = path: found:
    let values = map (definition: definition.value) (sort (a: b: a.order < b.order) found);
    in
    if values == [ ] then { _type = "undefined"; }
    else if length values == 1 then head values
    else if any isList values then concatLists values
    else if isLines path then builtins.concatStringsSep "\n" values
    else if all (value: value == head values) values then head values
    else throw "conflicting definitions of ${"$"}{builtins.concatStringsSep "." path}";

  config = merge [ ] definitions;

  # An argument cannot be left out lazily, so its default would hide the value in _module.args.
  hidesArgument = any
    ({ written, ... }: isFunction written
      && elem true (attrValues (builtins.intersectAttrs (config._module.args or { }) (functionArgs written))))
    modules;

  plain = value:
    if hidesArgument then throw "an argument has both a default and a value in _module.args"
    else if isPath value then toString value
    else if isList value then map plain value
    else if isFunction value then null
    else if ! isAttrs value then value
    else if value ? outPath then toString value
    else mapAttrs (name: plain) (functions.filterAttrs (name: inner: markOf inner != "undefined") value);
  pick = names: set: functions.filterAttrs (name: inner: elem name names && markOf inner != "undefined") set;
  within = names: set: name: if hasAttr name set && isPlainSet set.${"$"}{name} then { ${"$"}{name} = pick names set.${"$"}{name}; } else { };
  opening = set: mapAttrs (name: pick [ "enable" "openFirewall" ]) (functions.filterAttrs (name: inner: (builtins.tryEval (inner ? openFirewall)).value) set);
  networking = config.networking or { };
  systemd = config.systemd or { };
  services = config.services or { };
in
plain {
  networking = pick [
    "interfaces" "defaultGateway" "defaultGateway6" "useDHCP" "useNetworkd" "vlans" "bridges" "bonds" "macvlans" "sits"
    "greTunnels" "ipips" "fooOverUDP" "vswitches" "localCommands" "ipvlans" "enableIPv6"
  ] networking
  // within [
    "enable" "internalInterfaces" "internalIPs" "externalInterface" "externalIP" "forwardPorts" "dmzHost" "extraCommands"
    "enableIPv6" "internalIPv6s" "externalIPv6"
  ] networking "nat"
  // within [
    "enable" "backend" "allowedTCPPorts" "allowedTCPPortRanges" "allowedUDPPorts" "allowedUDPPortRanges" "interfaces"
    "trustedInterfaces" "allowPing" "pingLimit" "checkReversePath" "rejectPackets" "filterForward" "logRefusedConnections"
    "logRefusedPackets" "logReversePathDrops" "extraCommands" "extraInputRules" "extraForwardRules" "extraReversePathFilterRules"
  ] networking "firewall"
  // within [ "enable" "ruleset" "rulesetFile" "tables" ] networking "nftables"
  // within [ "interfaces" ] networking "wireguard"
  // within [ "interfaces" ] networking "wg-quick"
  // within [ "enable" "allowInterfaces" "denyInterfaces" "extraConfig" "IPv6rs" ] networking "dhcpcd"
  // within [ "enable" ] networking "ifstate"
  // within [ "enable" ] networking "ucarp"
  // within [ "enable" "unmanaged" "ensureProfiles" ] networking "networkmanager";
  boot.kernel = pick [ "sysctl" ] (config.boot.kernel or { });
  systemd = within [ "enable" "links" "netdevs" "networks" "config" ] systemd "network";
  services = opening services
  // { prometheus.exporters = opening (services.prometheus.exporters or { }); }
  // within [ "enable" "openFirewall" "ports" ] services "openssh"
  // within [ "enable" "role" "extraFlags" "serverAddr" "clusterInit" "configPath" "environmentFile" "nodeIP" "nodeExternalIP" ] services "k3s"
  // within [ "enable" "vrrpInstances" "extraConfig" ] services "keepalived"
  // within [ "enable" "openFirewall" "authKeyFile" "extraUpFlags" "extraSetFlags" "useRoutingFeatures" ] services "tailscale";
  virtualisation = within [ "enable" ] (config.virtualisation or { }) "docker";
}
`;

/**
 * The arguments for `nix-instantiate` that print the options of a module as JSON; the caller runs it, with
 * `nixInstantiateEnvironment`.
 *
 * @param file absolute path of the module on disk.
 */
export function nixInstantiateArguments(file: string): readonly string[] {
  return ["--eval", "--strict", "--json", "--readonly-mode", "-E", NIXOS_SHIM, "--argstr", "file", file];
}

/**
 * Environment variables under which `nix-instantiate` needs no store and no daemon.
 *
 * @param folder an existing private directory; the caller removes it.
 */
export function nixInstantiateEnvironment(folder: string): Readonly<Record<string, string>> {
  return {
    NIX_STORE_DIR: `${folder}/store`,
    NIX_STATE_DIR: `${folder}/state`,
    NIX_LOG_DIR: `${folder}/log`,
    NIX_CONF_DIR: `${folder}/conf`,
    NIX_REMOTE: "",
  };
}
