import { wordSet } from "#formats/reading/index.js";

/** The type of an option, as far as it is checked. `any` is an option that exists. */
export type OptionType =
  | "any"
  | "boolean"
  | "integer"
  | "string"
  /** A string that NixOS computes only where its scripts carry the options out. */
  | "string-of-scripts"
  | { readonly kind: "list" | "by-name"; readonly of: OptionType }
  /** NixOS has removed it. */
  | { readonly kind: "removed"; readonly instead: string }
  | { readonly kind: "range"; readonly most: number }
  | { readonly kind: "pattern"; readonly pattern: RegExp; readonly what: string }
  | { readonly kind: "one-of"; readonly words: readonly (string | boolean)[] }
  /** A string, or a list of them. */
  | { readonly kind: "words" }
  | OptionSet;

/** Options below one name. */
export interface OptionSet {
  readonly kind: "set";
  readonly options: Options;
  /** A string may stand for the set. */
  readonly text?: true;
  /**
   * What an unlisted name may be. `none`: nothing, as in a link. `newer`: an option of a later release. `added`: that, or an option
   * that a module adds. `unlisted`: a NixOS option, unless it is a typo of a listed one. `any`: anything.
   */
  readonly others: "none" | "newer" | "added" | "unlisted" | "any";
}

type Options = Readonly<Record<string, OptionType>>;

const listOf = (of: OptionType): OptionType => ({ kind: "list", of });
const byName = (of: OptionType): OptionType => ({ kind: "by-name", of });
const group = (others: OptionSet["others"], options: Options): OptionSet => ({
  kind: "set",
  options,
  others,
});
const set = (options: Options): OptionSet => group("none", options);
const oneOf = (...words: readonly (string | boolean)[]): OptionType => ({ kind: "one-of", words });
const upTo = (most: number): OptionType => ({ kind: "range", most });
const removed = (instead: string): OptionType => ({ kind: "removed", instead });
const all = (type: OptionType, names: string): Options =>
  Object.fromEntries(names.split(/\s+/).map((name) => [name, type]));

const ROUTE_OPTIONS = group("any", {
  ...all("string", "metric mtu table src scope advmss initcwnd initrwnd protocol"),
  ...all("string-of-scripts", "onlink window preference priority"),
});
const ROUTE: Options = {
  via: "string",
  type: oneOf("unicast", "local", "broadcast", "multicast"),
  options: ROUTE_OPTIONS,
};
const pair = (bits: number): Options => ({ address: "string", prefixLength: upTo(bits) });
const family = (bits: number): OptionType =>
  set({ addresses: listOf(set(pair(bits))), routes: listOf(set({ ...pair(bits), ...ROUTE })) });
const GATEWAY: OptionType = {
  ...set({ ...all("string", "address interface source"), metric: "integer" }),
  text: true,
};
const TEMPORARY = oneOf("default", "enabled", "disabled");

const INTERFACE = set({
  ipv4: family(32),
  ipv6: family(128),
  ip4: listOf(set(pair(32))),
  ip6: listOf(set(pair(128))),
  subnetMask: removed("Set `prefixLength` in `ipv4.addresses`."),
  ...all("string", "name macAddress virtualOwner ipAddress ipv6Address"),
  ...all("integer", "mtu prefixLength ipv6PrefixLength"),
  ...all("boolean", "useDHCP virtual proxyARP preferTempAddress"),
  tempAddress: TEMPORARY,
  virtualType: oneOf("tun", "tap"),
  wakeOnLan: set({
    enable: "boolean",
    policy: listOf(oneOf("phy", "unicast", "multicast", "broadcast", "arp", "magic", "secureon")),
  }),
});

const OPENINGS: Options = {
  ...all(listOf(upTo(65535)), "allowedTCPPorts allowedUDPPorts"),
  ...all(listOf(byName(upTo(65535))), "allowedTCPPortRanges allowedUDPPortRanges"),
};

const FIREWALL = group("newer", {
  ...OPENINGS,
  interfaces: byName(group("newer", OPENINGS)),
  trustedInterfaces: listOf("string"),
  ...all("boolean", "enable allowPing rejectPackets filterForward autoLoadConntrackHelpers"),
  ...all("boolean", "logRefusedConnections logRefusedPackets logRefusedUnicastsOnly logReversePathDrops"),
  ...all("string", "extraCommands extraStopCommands extraInputRules extraForwardRules"),
  ...all("string", "extraReversePathFilterRules pingLimit"),
  backend: oneOf("iptables", "nftables", "firewalld"),
  checkReversePath: oneOf(true, false, "strict", "loose"),
  connectionTrackingModules: listOf("string"),
  ...all("any", "package extraPackages allInterfaces"),
});

const NAT = group("newer", {
  ...all("boolean", "enable enableIPv6"),
  ...all(listOf("string"), "internalInterfaces internalIPs internalIPv6s"),
  ...all("string", "externalInterface externalIP externalIPv6 dmzHost extraCommands extraStopCommands"),
  forwardPorts: listOf(
    group("newer", {
      ...all("string", "destination proto"),
      sourcePort: "any",
      loopbackIPs: listOf("string"),
    }),
  ),
});

const NFTABLES = group("added", {
  ...all("boolean", "enable checkRuleset flattenRulesetFile flushRuleset"),
  ...all("string", "ruleset preCheckRuleset extraDeletions"),
  ...all("any", "rulesetFile checkRulesetRedirects"),
  tables: byName(
    group("newer", {
      ...all("string", "name content"),
      enable: "boolean",
      family: oneOf("ip", "ip6", "inet", "arp", "bridge", "netdev"),
    }),
  ),
});

const DHCPCD = group("newer", {
  ...all("boolean", "enable persistent setHostname IPv6rs allowSetuid"),
  ...all(listOf("string"), "allowInterfaces denyInterfaces"),
  ...all("string", "extraConfig runHook readGroup"),
  wait: oneOf("background", "any", "ipv4", "ipv6", "both", "if-carrier-up"),
});

/** Options of `networking` that exist in some release and are not inspected; `domains` comes from NixOS-DNS. */
const OTHERS = `connman defaultMailServer dnsExtensionMechanism dnsSingleRequest domains enableB43Firmware
  enableIntel2200BGFirmware extraResolvconfConf fooOverUDP fqdn fqdnOrHostName getaddrinfo greTunnels hostFiles
  ifstate ipips iproute2 ipvlans jool modemmanager netplan openconnect proxy resolvconf resolvconfOptions rxe sits
  stevenblack supplicant tcpcrypt ucarp vswitches wg-quick wireguard wireless wlanInterfaces`;

const NETWORKING = group("added", {
  ...all("any", OTHERS),
  ...all(removed("Remove it."), "vpnc wicd"),
  ...all("boolean", "useDHCP useNetworkd enableIPv6 useHostResolvConf usePredictableInterfaceNames"),
  ...all("string", "hostName domain extraHosts localCommands"),
  hostId: { kind: "pattern", pattern: /^[\da-f]{8}$/i, what: "eight hexadecimal digits" },
  hosts: byName(listOf("string")),
  tempAddresses: TEMPORARY,
  ...all(listOf("string"), "nameservers search timeServers"),
  ...all(GATEWAY, "defaultGateway defaultGateway6"),
  defaultGatewayWindowSize: "integer",
  interfaces: byName(INTERFACE),
  vlans: byName(set({ id: "integer", interface: "string" })),
  macvlans: byName(set({ interface: "string", mode: "string" })),
  bridges: byName(set({ interfaces: listOf("string"), rstp: "boolean" })),
  bonds: byName(
    set({
      interfaces: listOf("string"),
      driverOptions: byName("string"),
      miimon: "integer",
      ...all("string", "mode lacp_rate xmit_hash_policy"),
    }),
  ),
  dhcpcd: DHCPCD,
  firewall: FIREWALL,
  nat: NAT,
  nftables: NFTABLES,
  networkmanager: group("unlisted", {
    enable: "boolean",
    unmanaged: listOf("string"),
    ensureProfiles: "any",
  }),
});

const sections = (names: string): Options => all(byName("any"), names.replaceAll(/\w+/g, "$&Config"));
/** NixOS rejects an unknown key, whereas networkd would ignore it. */
const keys = (names: string): OptionType => group("unlisted", all("any", names));
const UNIT: Options = { enable: "boolean", extraConfig: "string", matchConfig: keys("Name MACAddress") };

const LINK_UNIT = group("newer", { ...UNIT, linkConfig: keys("Name MACAddress MTUBytes") });

const NETDEV_UNIT = group("newer", {
  ...UNIT,
  netdevConfig: keys("Name Kind MTUBytes"),
  vlanConfig: keys("Id"),
  ...sections(`bridge macvlan macvtap ipvlan ipvtap vxlan geneve hsr bareUDP l2tp macsec tunnel fooOverUDP peer vxcan
    tun tap wireguard bond xfrm vrf batmanAdvanced ipoib wlan`),
  ...all(listOf("any"), "wireguardPeers l2tpSessions macsecReceiveChannels"),
  ...all(listOf("any"), "macsecTransmitAssociations macsecReceiveAssociations"),
});

const NETWORK_UNIT = group("newer", {
  ...UNIT,
  linkConfig: keys("MACAddress MTUBytes"),
  networkConfig: keys("Address Gateway DHCP Bridge Bond VLAN"),
  addresses: listOf(keys("Address")),
  routes: listOf(keys("Destination Gateway Metric Table")),
  ...sections(`sriov dhcpV4 dhcpV6 dhcpPrefixDelegation ipv6AcceptRA dhcpServer ipv6SendRA bridge lldp can ipoIB qdisc
    networkEmulator tokenBucketFilter pie flowQueuePIE stochasticFairBlue stochasticFairnessQueueing bfifo pfifo
    pfifoHeadDrop pfifoFast cake controlledDelay deficitRoundRobinScheduler deficitRoundRobinSchedulerClass
    enhancedTransmissionSelection genericRandomEarlyDetection fairQueueingControlledDelay fairQueueing
    trivialLinkEqualizer hierarchyTokenBucket hierarchyTokenBucketClass classfulMultiQueueing bandMultiQueueing
    heavyHitterFilter quickFairQueueing mobileNetwork`),
  quickFairQueueingConfigClass: byName("any"),
  ...all(listOf("string"), "address gateway dns ntp domains bridge bond vrf vlan"),
  ...all(listOf("string"), "macvlan ipvlan macvtap vxlan tunnel xfrm"),
  ...all(listOf("any"), "neighbors routingPolicyRules nextHops dhcpServerStaticLeases"),
  ...all(listOf("any"), "bridgeFDBs bridgeMDBs bridgeVLANs"),
  ...all(listOf("any"), "ipv6AddressLabels ipv6Prefixes ipv6RoutePrefixes ipv6PREF64Prefixes"),
  ...all("string", "name DHCP"),
  dhcpConfig: removed("Use `dhcpV4Config`."),
  dhcpV6PrefixDelegationConfig: removed("Use `dhcpPrefixDelegationConfig`."),
  ipv6PrefixDelegationConfig: removed("Use `ipv6SendRAConfig`."),
});

const K3S = group("newer", {
  ...all("boolean", "enable clusterInit disableAgent selinux"),
  ...all("string", "serverAddr token agentToken nodeName nodeIP nodeExternalIP containerdConfigTemplate"),
  ...all(listOf("string"), "disable nodeLabel nodeTaint"),
  ...all("any", "package tokenFile agentTokenFile environmentFile configPath manifests images charts"),
  ...all("any", "autoDeployCharts gracefulNodeShutdown extraKubeletConfig extraKubeProxyConfig"),
  role: oneOf("server", "agent"),
  extraFlags: { kind: "words" },
  docker: removed("Remove it."),
});

/** The last release that the lists here are complete for; they were read in the main branch after it. */
export const LISTED_RELEASE = "26.05";

/**
 * The options of the network, with their types: nixos/modules/tasks/network-interfaces.nix, system/boot/networkd.nix,
 * services/networking/{dhcpcd,firewall,nat,nftables}.nix, services/cluster/rancher/{default,k3s}.nix and rename.nix.
 */
export const NETWORK_OPTIONS: OptionType = group("any", {
  boot: group("any", { kernel: group("unlisted", { sysctl: "any" }) }),
  networking: NETWORKING,
  systemd: group("unlisted", {
    network: group("newer", {
      enable: "boolean",
      networks: byName(NETWORK_UNIT),
      netdevs: byName(NETDEV_UNIT),
      links: byName(LINK_UNIT),
      ...all("any", "units config wait-online"),
    }),
  }),
  services: group("any", { k3s: K3S }),
});

/** Whether NixOS or a common module may act on an option. Only below `networking` are all of their names known. */
export function mayBeOfNixos([root = "", name = ""]: readonly string[]): boolean {
  // Deployment tools only log in and copy secrets.
  if (root === "deployment") return /^(?:target|keys$|secrets$)/.test(name);
  return root === "networking" ? Object.hasOwn(NETWORKING.options, name) : ROOT_OPTIONS.has(root);
}

/** The top-level option names of NixOS, and of the modules that hosts commonly add. */
export const ROOT_OPTIONS =
  wordSet(`_module appstream assertions boot console containers documentation ec2 environment fileSystems fonts gtk hardware
  i18n image isoImage lib location meta networking nix nixpkgs openstack power powerManagement programs qt sdImage
  security services sound specialisation swapDevices system systemd time users virtualisation warnings xdg zramSwap
  age catppuccin deployment disko home-manager preservation sops stylix`);
