/**
 * The tail of a Nix expression with the `config` and `options` of a real system in scope: it returns the options that this directory
 * reads. It omits what nixpkgs derives from them for its own scripts and units, since the converters derive the same. It also omits
 * keys and passwords.
 */
export const SYSTEM_OPTIONS = `
  at = foldl' (set: name: if isAttrs set && hasAttr name set then getAttr name set else null);
  pick = names: set: if isAttrs set then listToAttrs (map (name: { inherit name; value = getAttr name set; }) (filter (name: hasAttr name set) names)) else null;
  each = change: set: if isAttrs set then mapAttrs (_: change) set else null;
  keep = test: set: removeAttrs set (filter (name: ! test name (getAttr name set)) (attrNames set));
  plain = value:
    if isPath value then toString value
    else if isList value then map plain value
    else if isFunction value then null
    else if ! isAttrs value then value
    else if value ? outPath then toString value
    else mapAttrs (_: plain) value;

  isGenerated = definition:
    match ".*/nixos/modules/(tasks/network-interfaces|services/networking/(nat|firewall|wireguard-networkd))(-[a-z]+)?[.]nix" (toString definition.file) != null;
  definitionsOf = path: let found = at options (path ++ [ "definitionsWithLocations" ]); in if found == null then [ ] else found;
  written = path: map (definition: definition.value) (filter (definition: ! isGenerated definition) (definitionsOf path));
  lines = group: names: listToAttrs (map (name: {
    inherit name;
    value = let path = group ++ [ name ]; text = if definitionsOf path == [ ] then at config path else concatStringsSep "\\n" (written path);
      in if text == "" then null else text;
  }) names);
  units = option:
    let
      path = [ "systemd" "network" option ];
      generated = concatMap (definition: attrNames definition.value) (filter isGenerated (definitionsOf path));
      own = name: map (getAttr name) (filter (hasAttr name) (written path));
      removed = [ "dhcpConfig" "dhcpV6PrefixDelegationConfig" "ipv6PrefixDelegationConfig" ];
      unit = name: merged: if elem name generated && length (own name) == 1 then head (own name) else removeAttrs merged removed;
      all = at config path;
    in if all == null then null else mapAttrs unit (keep (name: _: ! elem name generated || own name != [ ]) all);

  networking = config.networking;
  below = name: at networking [ name ];
  isDefault = path: let priority = at options (path ++ [ "highestPrio" ]); in priority != null && priority >= 1500;
  isOfInterface = key: elem key (map (name: "net.ipv4.conf." + builtins.replaceStrings [ "." ] [ "/" ] name + ".proxy_arp") (attrNames (networking.interfaces or { })));
  isSet = key: value: match "net[./]ipv4[./].*" key != null && ! (value == false && (isOfInterface key || key == "net.ipv4.conf.all.forwarding"));
  tunnel = set: pick [
    "ips" "address" "mtu" "table" "metric" "allowedIPsAsRoutes" "autostart" "preSetup" "postSetup" "preUp" "postUp" "configFile" "interfaceNamespace"
  ] set // { peers = map (pick [ "allowedIPs" ]) (set.peers or [ ]); };
  whenEnabled = names: set: if set.enable or false then pick ([ "enable" ] ++ names) set else null;
in
plain {
  networking = pick [ "defaultGateway" "defaultGateway6" "useNetworkd" "enableIPv6" "vlans" "bridges" "bonds" "macvlans" ] networking
  // mapAttrs (_: each (_: { })) (pick [ "sits" "greTunnels" "ipips" "ipvlans" "vswitches" ] networking)
  // lines [ "networking" ] [ "localCommands" ]
  // {
    useDHCP = if isDefault [ "networking" "useDHCP" ] then null else below "useDHCP";
    interfaces = each (pick [ "name" "ipv4" "ipv6" "useDHCP" "mtu" "macAddress" "virtual" "virtualType" "proxyARP" ]) (below "interfaces");
    dhcpcd = pick [ "enable" "allowInterfaces" "denyInterfaces" "extraConfig" "IPv6rs" ] (below "dhcpcd");
    ifstate = whenEnabled [ ] (below "ifstate");
    ucarp = whenEnabled [ ] (below "ucarp");
    wireguard = { enable = networking.wireguard.enable or null; interfaces = each tunnel (networking.wireguard.interfaces or null); };
    wg-quick.interfaces = each tunnel (networking.wg-quick.interfaces or null);
    networkmanager = if ! networking.networkmanager.enable or false then null else pick [ "enable" "unmanaged" ] networking.networkmanager // {
      ensureProfiles.profiles = each (profile: { connection.type = profile.connection.type or null; ipv4.method = profile.ipv4.method or null; })
        (networking.networkmanager.ensureProfiles.profiles or null);
    };
    nat = if ! networking.nat.enable or false then null else pick [
      "enable" "internalInterfaces" "internalIPs" "externalInterface" "externalIP" "forwardPorts" "dmzHost" "extraCommands"
      "enableIPv6" "internalIPv6s" "externalIPv6"
    ] networking.nat;
    firewall = if ! networking.firewall.enable or false then { enable = false; } else pick [
      "enable" "backend" "allowedTCPPorts" "allowedTCPPortRanges" "allowedUDPPorts" "allowedUDPPortRanges" "interfaces"
      "trustedInterfaces" "allowPing" "checkReversePath" "rejectPackets" "filterForward"
    ] networking.firewall
    // lines [ "networking" "firewall" ] [ "extraCommands" "extraInputRules" "extraForwardRules" "extraReversePathFilterRules" ];
    nftables = if ! networking.nftables.enable or false then null else pick [ "enable" "rulesetFile" ] networking.nftables
    // lines [ "networking" "nftables" ] [ "ruleset" ]
    // { tables = each (pick [ "enable" "family" "content" ]) (removeAttrs (networking.nftables.tables or { }) [ "nixos-fw" "nixos-nat" "nixos-nat6" ]); };
  };
  boot.kernel.sysctl = keep isSet (config.boot.kernel.sysctl or { });
  systemd.network = {
    enable = config.systemd.network.enable or false;
    config = pick [ "networkConfig" "routeTables" ] (config.systemd.network.config or null);
    links = units "links";
    netdevs = units "netdevs";
    networks = units "networks";
  };
  services = {
    # The ports that services open are among those of the firewall already.
    openssh.openFirewall = false;
    k3s = whenEnabled [ "role" "extraFlags" "serverAddr" "clusterInit" "configPath" "environmentFile" "nodeIP" "nodeExternalIP" ] (config.services.k3s or null);
    tailscale = whenEnabled [ "authKeyFile" "extraUpFlags" "extraSetFlags" ] (config.services.tailscale or null);
    keepalived = if ! config.services.keepalived.enable or false then null else {
      vrrpInstances = each (pick [ "interface" "state" "virtualIps" "extraConfig" ]) config.services.keepalived.vrrpInstances;
      extraConfig = config.services.keepalived.extraConfig or null;
    };
  };
}
`;
