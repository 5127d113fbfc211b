import { wordSet } from "#formats/reading/index.js";

/** Keys without effect on the IPv4 state of a cold boot, and keys that are known and not modelled, by section; systemd.network(5). */
export const NETWORK_KEYS = {
  harmless:
    wordSet(`Description DNS Domains DNSDefaultRoute DNSOverTLS DNSSEC DNSSECNegativeTrustAnchors NTP LLMNR MulticastDNS LLDP EmitLLDP
    IPv6AcceptRA IPv6SendRA IPv6PrivacyExtensions IPv6DuplicateAddressDetection IPv6HopLimit IPv6RetransmissionTimeSec IPv6MTUBytes
    IPv6LinkLocalAddressGenerationMode IPv6StableSecretAddress IPv6Token IPv6ProxyNDP IPv6ProxyNDPAddress IPv6Forwarding IPv6AcceptRouterAdvertisements
    ConfigureWithoutCarrier IgnoreCarrierLoss KeepConfiguration RequiredForOnline ActiveSlave PrimarySlave BindCarrier
    DHCPPrefixDelegation DHCPv6PrefixDelegation UseDomains NFTSet KeepMaster MPLSRouting`),
  unmodelled: wordSet(`IPv4DuplicateAddressDetectionTimeoutSec MACsec Xfrm IPoIB Tunnel
    BatmanAdvanced IPVLAN IPVTAP MACVTAP DHCPv4`),
} as const;

export const LINK_KEYS = {
  harmless: wordSet(`RequiredForOnline RequiredFamilyForOnline Group Multicast AllMulticast Promiscuous`),
  unmodelled: wordSet("ARP"),
} as const;

export const ADDRESS_KEYS = {
  harmless: wordSet(
    "Label DuplicateAddressDetection HomeAddress ManageTemporaryAddress AutoJoin NetLabel NFTSet",
  ),
  unmodelled: wordSet("PreferredLifetime PrefixRoute RouteMetric"),
} as const;

export const ROUTE_KEYS = {
  harmless:
    wordSet(`InitialCongestionWindow InitialAdvertisedReceiveWindow QuickAck FastOpenNoCookie TTLPropagate TCPAdvertisedMaximumSegmentSize
    TCPCongestionControlAlgorithm TCPRetransmissionTimeoutSec HopLimit IPv6Preference Protocol IPServiceType`),
  unmodelled: wordSet("Source NextHop TypeOfService"),
} as const;

export const RULE_KEYS = {
  harmless: wordSet("User"),
  unmodelled: wordSet(""),
} as const;

export const DHCP_SERVER_KEYS = {
  harmless:
    wordSet(`DefaultLeaseTimeSec MaxLeaseTimeSec UplinkInterface EmitDNS DNS EmitNTP NTP EmitSIP SIP EmitPOP3 POP3 EmitSMTP SMTP EmitLPR LPR
    EmitRouter Router EmitTimezone Timezone BootServerAddress BootServerName BootFilename SendOption SendVendorOption BindToInterface
    RapidCommit PersistLeases LocalLeaseDomain IPv6OnlyPreferredSec EmitDomain Domain`),
  unmodelled: wordSet("RelayTarget RelayAgentCircuitId RelayAgentRemoteId"),
} as const;

export const BRIDGE_PORT_KEYS = {
  harmless:
    wordSet(`HairPin UseBPDU FastLeave AllowPortToBeRoot UnicastFlood MulticastFlood MulticastToUnicast MulticastRouter Learning Cost Priority
    Locked MACAuthenticationBypass VLANTunnel`),
  unmodelled: wordSet("Isolated ProxyARP ProxyARPWiFi NeighborSuppression"),
} as const;

export const MATCH_KEYS = {
  harmless: wordSet(""),
  unmodelled:
    wordSet(`PermanentMACAddress Path Driver Type Kind Property WLANInterfaceType SSID BSSID Host Virtualization KernelCommandLine
    KernelVersion Credential Architecture Firmware OriginalName`),
} as const;

/** Sections of a `.network` file whose settings do not change the IPv4 state of a cold boot. */
const HARMLESS_NETWORK_SECTIONS: ReadonlySet<string> =
  wordSet(`DHCPv6 IPv6AcceptRA IPv6SendRA IPv6Prefix IPv6RoutePrefix IPv6PREF64Prefix
  IPv6AddressLabel DHCPPrefixDelegation DHCPServerStaticLease LLDP MobileNetwork SR-IOV CAN IPoIB QDisc NetworkEmulator TokenBucketFilter
  PIE FlowQueuePIE StochasticFairBlue StochasticFairnessQueueing BFIFO PFIFO PFIFOHeadDrop PFIFOFast CAKE ControlledDelay DeficitRoundRobinScheduler
  DeficitRoundRobinSchedulerClass EnhancedTransmissionSelection GenericRandomEarlyDetection FairQueueingControlledDelay FairQueueing
  TrivialLinkEqualizer HierarchyTokenBucket HierarchyTokenBucketClass HeavyHitterFilter QuickFairQueueing QuickFairQueueingClass`);

/** Sections of a `.netdev` file that tune and do not change who reaches whom. */
export const HARMLESS_NETDEV_SECTIONS: ReadonlySet<string> = wordSet(
  "Match NetDev Bridge Bond VLAN VXLAN VRF Peer Dummy MACVLAN",
);

/** Sections of a `.network` file that are read. */
export const READ_SECTIONS: ReadonlySet<string> = wordSet(
  "Match Link Network Address Route RoutingPolicyRule DHCPv4 DHCP DHCPServer Bridge",
);

/** All sections that the reader knows, in the spelling of systemd. */
export const SECTION_NAMES: readonly string[] = [
  ...READ_SECTIONS,
  ...HARMLESS_NETWORK_SECTIONS,
  ...HARMLESS_NETDEV_SECTIONS,
];

/** Whether no value in this section changes what is read. */
export function isHarmlessSection(name: string): boolean {
  return HARMLESS_NETWORK_SECTIONS.has(name) || name === "Tap";
}
