import { type ConfigurationDraft, wordSet } from "#formats/reading/index.js";
import { isTrue, optionValue, type UciDocument, type UciSection } from "./document.js";
import { say } from "./messages.js";

/** Options that are read, or that change nothing the model holds: names, DNS, DHCP client behaviour, offloads, snooping, IPv6 hints. */
const KNOWN: ReadonlyMap<string, ReadonlySet<string>> = new Map([
  [
    "interface",
    wordSet(`device ifname type proto ipaddr netmask broadcast ptpaddr gateway metric mtu macaddr ip4table ip6table disabled auto
      dns dns_search dns_metric peerdns hostname clientid vendorid reqopts sendopts norelease leasetime defaultroute delegate
      classlessroute customroutes broadcast6 ip6addr ip6gw ip6prefix ip6assign ip6hint ip6ifaceid ip6class ip6deprecated ipv6
      reqaddress reqprefix noslaaconly forceprefix extendprefix iface_dslite iface_map iface_464xlat ifaceid userclass verbose
      force_link zone defaultreqopts sourcefilter keep_ra_dnslifetime soltimeout fakeroutes ra_holdoff noserverunicast noclientfqdn
      acceptra igmp_snooping multicast_querier bridge_empty stp isolate multipath nohostroute username password service ac keepalive
      demand pppd_options mesh private_key listen_port addresses fwmark apn pincode pdptype dialnumber delay modes
      ip6weight accept_ra send_rs ra vendorclass noacceptreconfig master mld_snooping txqueuelen forward_delay priority renew
      jail jail_device jail_ifname host_device ports vlan_filtering multicast_to_unicast`),
  ],
  [
    "device",
    wordSet(`name type ifname ports vid mode macaddr mtu mtu6 ipv6 bridge_empty stp forward_delay hello_time max_age ageing_time
      priority igmp_snooping multicast_querier multicast_to_unicast vlan_filtering txqueuelen promisc multicast acceptlocal isolate
      learning unicast_flood hash_max robustness query_interval last_member_interval query_response_interval speed duplex autoneg
      pause asym_pause rxpause txpause gro eee rps xps dadtransmits ip6segmentrouting neighreachabletime neighgcstaletime
      ingress_qos_mapping egress_qos_mapping has_vlans hash_elasticity multicast_fast_leave macvlan_mode sendredirects rpfilter arp_accept
      drop_v4_unicast_in_l2_multicast drop_v6_unicast_in_l2_multicast drop_gratuitous_arp drop_unsolicited_na
      enabled igmpversion mldversion mld_snooping multicast_router neighlocktime conduit stp_kernel stp_proto peer_name peer_macaddr auth vlan`),
  ],
]);

/**
 * Reports unmodelled netifd options that affect packets, and warns about options that netifd ignores, as they may be misspelt. Options
 * that start with `_` are notes from other tools, and other protocols and bonds have their own options.
 */
export function reportOptions({ sections }: UciDocument, draft: ConfigurationDraft): void {
  for (const section of sections) {
    for (const name of unmodelledOptions(section)) {
      const value = optionValue(section, name);
      if (value !== null) draft.issues.push(say.unmodelledOption(section, name, value));
    }
    reportUnknown(section, draft);
  }
}

function unmodelledOptions(section: UciSection): readonly string[] {
  if (section.type !== "device") return section.type === "bridge-vlan" ? ["alias"] : [];
  return ["vlan", ...(isTrue(section, "auth") ? ["auth"] : [])];
}

function reportUnknown(section: UciSection, draft: ConfigurationDraft): void {
  const known = KNOWN.get(section.type);
  const kind = optionValue(section, section.type === "device" ? "type" : "proto")?.text ?? "none";
  if (known === undefined || !["none", "static", "dhcp", "bridge", "8021q"].includes(kind)) return;
  for (const { name, source } of section.options)
    if (!name.startsWith("_") && !known.has(name))
      draft.issues.push(say.unknownOption(source, section, name));
}
