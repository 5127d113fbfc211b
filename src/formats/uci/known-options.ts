import { wordSet } from "#formats/reading/index.js";

/** The options of one file in /etc/config. */
export interface KnownOptions {
  /** The program that reads the file. */
  readonly program: string;
  /** By the type of the section. Sections of other types are not checked. */
  readonly sections: ReadonlyMap<string, ReadonlySet<string>>;
  /** Whether the program has more options than these. Then only a name that resembles one of them is taken for a mistake. */
  readonly isPartial?: true;
}

const ROUTE = "interface target netmask gateway metric mtu table valid source onlink type proto disabled";
const RULE = `in out invert src dest priority tos mark lookup suppress_prefixlength uidrange action goto ipproto sport dport
  disabled`;
const NEIGHBOUR = "interface ipaddr mac proxy router";

/** Options that are read, or that change nothing the model holds: names, DNS, DHCP client behaviour, offloads, snooping, IPv6 hints. */
export const OF_NETWORK: KnownOptions = {
  program: "netifd",
  sections: bySection({
    interface: `device ifname type proto ipaddr netmask broadcast ptpaddr gateway metric mtu macaddr ip4table ip6table disabled auto
      dns dns_search dns_metric peerdns hostname clientid vendorid reqopts sendopts norelease leasetime defaultroute delegate
      classlessroute customroutes broadcast6 ip6addr ip6gw ip6prefix ip6assign ip6hint ip6ifaceid ip6class ip6deprecated ipv6
      reqaddress reqprefix noslaaconly forceprefix extendprefix iface_dslite iface_map iface_464xlat ifaceid userclass verbose
      force_link zone defaultreqopts sourcefilter keep_ra_dnslifetime soltimeout fakeroutes ra_holdoff noserverunicast noclientfqdn
      acceptra igmp_snooping multicast_querier bridge_empty stp isolate multipath nohostroute username password service ac keepalive
      demand pppd_options mesh private_key listen_port addresses fwmark apn pincode pdptype dialnumber delay modes
      ip6weight accept_ra send_rs ra vendorclass noacceptreconfig master mld_snooping txqueuelen forward_delay priority renew
      jail jail_device jail_ifname host_device ports vlan_filtering multicast_to_unicast`,
    device: `name type ifname ports vid mode macaddr mtu mtu6 ipv6 bridge_empty stp forward_delay hello_time max_age ageing_time
      priority igmp_snooping multicast_querier multicast_to_unicast vlan_filtering txqueuelen promisc multicast acceptlocal isolate
      learning unicast_flood hash_max robustness query_interval last_member_interval query_response_interval speed duplex autoneg
      pause asym_pause rxpause txpause gro eee rps xps dadtransmits ip6segmentrouting neighreachabletime neighgcstaletime
      ingress_qos_mapping egress_qos_mapping has_vlans hash_elasticity multicast_fast_leave macvlan_mode sendredirects rpfilter arp_accept
      drop_v4_unicast_in_l2_multicast drop_v6_unicast_in_l2_multicast drop_gratuitous_arp drop_unsolicited_na
      enabled igmpversion mldversion mld_snooping multicast_router neighlocktime conduit stp_kernel stp_proto peer_name peer_macaddr auth vlan`,
    route: ROUTE,
    route6: ROUTE,
    rule: RULE,
    rule6: RULE,
    neighbor: NEIGHBOUR,
    neighbor6: NEIGHBOUR,
    "bridge-vlan": "device vlan ports local alias",
    switch_vlan: "device vlan vid ports fid",
  }),
};

const MATCHES = `enabled name family src device ipset proto src_ip src_port dest_ip dest_port extra limit limit_burst utc_time
  start_date stop_date start_time stop_time weekdays monthdays mark counter log log_limit target`;

/** firewall4, fw4.uc. Forks and fw3 have further options in `defaults` and `zone`. */
export const OF_FIREWALL: KnownOptions = {
  program: "The firewall",
  sections: bySection({
    defaults: `fullcone fullcone6 tcp_westwood input output forward drop_invalid tcp_reject_code any_reject_code syn_flood
      synflood_protect synflood_rate synflood_burst tcp_syncookies tcp_ecn tcp_window_scaling accept_redirects accept_source_route
      auto_helper custom_chains disable_ipv6 flow_offloading flow_offloading_hw auto_includes`,
    zone: `fullcone fullcone4 fullcone6 conntrack enabled name family network device subnet input output forward masq
      masq_allow_invalid masq_src masq_dest masq6 extra extra_src extra_dest mtu_fix custom_chains log log_limit auto_helper helper
      counter`,
    forwarding: "enabled name family src dest",
    rule: `${MATCHES} dest direction helper set_helper src_mac icmp_type set_mark set_xmark dscp set_dscp`,
    redirect: `${MATCHES} dest helper src_mac src_dip src_dport reflection reflection_src reflection_zone`,
    nat: `${MATCHES} snat_ip snat_port connlimit_ports`,
    include: "enabled name path type fw4_compatible family reload position chain",
    ipset: `enabled reload_set counters name family storage match iprange portrange netmask maxelem hashsize timeout external entry
      loadfile`,
  }),
};

/** The options that are read, and those whose names resemble them; dnsmasq.init, and config.c of odhcpd. */
export const OF_DHCP: KnownOptions = {
  program: "The DHCP server",
  isPartial: true,
  sections: bySection({
    dhcp: `interface ignore start limit netmask leasetime networkid tag instance master router dhcp_option dhcp_option_force
      dhcpv4 dhcpv6 dhcpv6_na dhcpv6_pd dhcpv6_raw dynamicdhcp dynamicdhcpv4 dynamicdhcpv6`,
    host: "name ip mac tag match_tag enable networkid instance leasetime dhcp_option dhcp_option_force",
    domain: "name ip",
    cname: "cname target",
    dnsmasq: "server address noresolv domain local interface notinterface",
  }),
};

function bySection(words: Readonly<Record<string, string>>): KnownOptions["sections"] {
  return new Map(Object.entries(words).map(([type, text]) => [type, wordSet(text)]));
}
