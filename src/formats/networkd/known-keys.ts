import { wordSet } from "#formats/reading/index.js";

/** Keys without effect on the state of a cold boot, and keys that are known and not modelled, by section; networkd-network-gperf.gperf. */
export const NETWORK_KEYS = {
  harmless:
    wordSet(`Description DNS Domains DNSDefaultRoute DNSOverTLS DNSSEC DNSSECNegativeTrustAnchors NTP LLMNR MulticastDNS LLDP EmitLLDP
    IPv6PrivacyExtensions IPv6DuplicateAddressDetection IPv6HopLimit IPv6RetransmissionTimeSec
    IPv6LinkLocalAddressGenerationMode IPv6StableSecretAddress IPv6Token
    IgnoreCarrierLoss KeepConfiguration ActiveSlave PrimarySlave BindCarrier
    UseDomains MPLSRouting MulticastIGMPVersion IPv4LLStartAddress IPv4DuplicateAddressDetectionTimeoutSec`),
} as const;

/** Keys added after systemd 252 that affect packet paths, with their release. */
export const LATER_KEYS: ReadonlyMap<string, number> = new Map([
  ["IPv4ReversePathFilter", 255],
  ["IPv4Forwarding", 256],
  ["IPv6Forwarding", 256],
  ["IPv4ProxyARPPrivateVLAN", 256],
  ["IPv4SrcValidMark", 261],
]);

export const LINK_KEYS = {
  harmless: wordSet(`RequiredForOnline RequiredFamilyForOnline Group Multicast AllMulticast Promiscuous`),
} as const;

export const ADDRESS_KEYS = {
  harmless: wordSet(
    "DuplicateAddressDetection HomeAddress ManageTemporaryAddress AutoJoin NetLabel NFTSet PreferredLifetime",
  ),
} as const;

/** The kernel has no use for the `Source=` of an IPv4 route. */
export const ROUTE_KEYS = {
  harmless:
    wordSet(`InitialCongestionWindow InitialAdvertisedReceiveWindow QuickAck FastOpenNoCookie TTLPropagate TCPAdvertisedMaximumSegmentSize
    TCPCongestionControlAlgorithm TCPRetransmissionTimeoutSec HopLimit IPv6Preference`),
  unmodelled: wordSet("NextHop"),
} as const;

export const DHCP_CLIENT_KEYS = {
  harmless:
    wordSet(`AllowList Anonymize BlackList BOOTP ClientIdentifier CriticalConnection DUIDRawData DUIDType DenyList FallbackLeaseLifetimeSec
    ForceDHCPv6PDOtherInformation Hostname IAID IPServiceType IPv6OnlyMode InitialAdvertisedReceiveWindow InitialCongestionWindow Label ListenPort MUDURL
    MaxAttempts NFTSet NetLabel QuickAck RapidCommit RequestAddress RequestBroadcast RequestOptions RouteMTUBytes RoutesToDNS RoutesToNTP SendDecline
    SendHostname SendOption SendRelease SendVendorOption ServerPort SocketPriority UnassignedSubnetPolicy Use6RD UseCaptivePortal UseDNR UseDNS
    UseDomainName UseDomains UseHostname UseMTU UseNTP UseSIP UseTimezone UserClass VendorClassIdentifier`),
} as const;

export const DHCP_SERVER_KEYS = {
  harmless:
    wordSet(`DefaultLeaseTimeSec MaxLeaseTimeSec UplinkInterface EmitDNS DNS EmitNTP NTP EmitSIP SIP EmitPOP3 POP3 EmitSMTP SMTP EmitLPR LPR
    EmitTimezone Timezone BootServerAddress BootServerName BootFilename SendVendorOption BindToInterface RelayAgentCircuitId RelayAgentRemoteId
    RapidCommit PersistLeases LocalLeaseDomain IPv6OnlyPreferredSec EmitDomain Domain`),
} as const;

export const BRIDGE_PORT_KEYS = {
  harmless:
    wordSet(`Isolated HairPin UseBPDU FastLeave AllowPortToBeRoot UnicastFlood MulticastFlood MulticastToUnicast MulticastRouter Learning Cost Priority
    MACAuthenticationBypass`),
  unmodelled: wordSet("ProxyARP ProxyARPWiFi NeighborSuppression Locked VLANTunnel"),
} as const;

/** For a section all of whose keys are read. */
export const NO_KEYS = { harmless: wordSet("") } as const;

/** Sections of a `.network` file whose settings do not change the state of a cold boot. */
const HARMLESS_NETWORK_SECTIONS: ReadonlySet<string> =
  wordSet(`DHCPv6 IPv6AcceptRA IPv6SendRA IPv6Prefix IPv6RoutePrefix IPv6PREF64Prefix IPv6PrefixDelegation DHCPv6PrefixDelegation BridgeMDB NextHop
  IPv6AddressLabel DHCPPrefixDelegation LLDP MobileNetwork SR-IOV CAN IPoIB QDisc NetworkEmulator TokenBucketFilter TrafficControlQueueingDiscipline
  PIE FlowQueuePIE StochasticFairBlue StochasticFairnessQueueing BFIFO PFIFO PFIFOHeadDrop PFIFOFast CAKE ControlledDelay DeficitRoundRobinScheduler
  DeficitRoundRobinSchedulerClass EnhancedTransmissionSelection GenericRandomEarlyDetection FairQueueingControlledDelay FairQueueing BandMultiQueueing
  TrivialLinkEqualizer HierarchyTokenBucket HierarchyTokenBucketClass HeavyHitterFilter QuickFairQueueing QuickFairQueueingClass ClassfulMultiQueueing`);

/** Sections of a `.netdev` file; netdev-gperf.gperf. */
export const NETDEV_SECTIONS: ReadonlySet<string> =
  wordSet(`Match NetDev Bridge Bond VLAN VXLAN VRF Peer MACVLAN MACVTAP IPVLAN IPVTAP Tun Tap Tunnel WireGuard WireGuardPeer GENEVE BareUDP
  BatmanAdvanced FooOverUDP IPoIB L2TP L2TPSession MACsec MACsecReceiveAssociation MACsecReceiveChannel MACsecTransmitAssociation VXCAN WLAN Xfrm HSR`);

/** Sections of a `.network` file that are read. */
export const READ_SECTIONS: ReadonlySet<string> = wordSet(
  "Match Link Network Address Route RoutingPolicyRule DHCPv4 DHCP DHCPServer DHCPServerStaticLease Bridge BridgeVLAN BridgeFDB Neighbor",
);

/** The netdev kinds that are stacked on another link, with the `[Network]` key that attaches them; systemd.netdev(5). */
export const STACKED_KINDS: ReadonlyMap<string, string> = new Map([
  ...[..."VLAN VXLAN MACVLAN MACVTAP IPVLAN IPVTAP MACsec L2TP Xfrm IPoIB".split(" ")].map(
    (key) => [key.toLowerCase(), key] as const,
  ),
  ...[...wordSet("erspan gre gretap ip6gre ip6gretap ip6tnl ipip sit vti vti6")].map(
    (kind) => [kind, "Tunnel"] as const,
  ),
]);

/** The other kinds that are not modelled. */
export const OTHER_KINDS = wordSet("tun geneve bareudp batadv fou hsr ifb netdevsim nlmon vcan vxcan wlan");

/** All sections that the reader knows, in the spelling of systemd. */
export const SECTION_NAMES: readonly string[] = [
  ...READ_SECTIONS,
  ...HARMLESS_NETWORK_SECTIONS,
  ...NETDEV_SECTIONS,
];

/** Whether no value in this section changes what is read. */
export function isHarmlessSection(name: string): boolean {
  return HARMLESS_NETWORK_SECTIONS.has(name) || name === "Tap" || name === "Tun";
}
