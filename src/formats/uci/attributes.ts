import { type AttributeKeys, hundredths, statedAttributes } from "#formats/reading/index.js";
import type { LinkAttributes } from "#model/index.js";
import { optionValue, optionWords, type UciSection } from "./document.js";

/** netifd's bridge.c, bridge_apply_settings. */
const BRIDGE_DEFAULTS: LinkAttributes = {
  "bridge.forward_delay": "800",
  "bridge.hello_time": "100",
  "bridge.max_age": "1000",
  "bridge.priority": "32767",
  "bridge.mcast_snooping": "0",
  "bridge.mcast_hash_max": "512",
};

const BRIDGE: AttributeKeys = {
  stp: "bridge.stp_state",
  priority: "bridge.priority",
  forward_delay: ["bridge.forward_delay", hundredths],
  hello_time: ["bridge.hello_time", hundredths],
  max_age: ["bridge.max_age", hundredths],
  ageing_time: ["bridge.ageing_time", hundredths],
  igmp_snooping: "bridge.mcast_snooping",
  multicast_querier: "bridge.mcast_querier",
  hash_max: "bridge.mcast_hash_max",
};

/** The options that netifd creates a bridge with; its querier follows `igmp_snooping` unless it is stated. */
export function bridgeAttributes(section: UciSection): LinkAttributes {
  const querier = read({ igmp_snooping: "bridge.mcast_querier" }, section);
  return { ...BRIDGE_DEFAULTS, ...querier, ...read(BRIDGE, section) };
}

const BOND: AttributeKeys = {
  xmit_hash_policy: "bond.xmit_hash_policy",
  min_links: "bond.min_links",
  ad_actor_system: "bond.ad_actor_system",
  ad_actor_sys_prio: "bond.ad_actor_sys_prio",
  ad_select: "bond.ad_select",
  lacp_rate: "bond.ad_lacp_rate",
  lp_interval: "bond.lp_interval",
  resend_igmp: "bond.resend_igmp",
  primary: "bond.primary",
  primary_reselect: "bond.primary_reselect",
  arp_validate: "bond.arp_validate",
  use_carrier: "bond.use_carrier",
  updelay: "bond.updelay",
  downdelay: "bond.downdelay",
};

/** netifd writes 0 for each of these that is not stated; bonding.c, bonding_apply_settings, and system-linux.c, system_bonding_set_device. */
const BOND_DEFAULTS: LinkAttributes = {
  "bond.miimon": "0",
  "bond.use_carrier": "0",
  "bond.packets_per_slave": "0",
};

/** The options of a `device` section of type `bonding`. */
export function bondAttributes(section: UciSection): LinkAttributes {
  const isByArp = optionValue(section, "monitor_mode")?.text === "arp";
  const keys: AttributeKeys = {
    ...BOND,
    monitor_interval: isByArp ? "bond.arp_interval" : "bond.miimon",
    arp_target: "bond.arp_ip_target",
    arp_all_targets: "bond.arp_all_targets",
    all_ports_active: "bond.all_slaves_active",
    packets_per_port: "bond.packets_per_slave",
    dynamic_lb: "bond.tlb_dynamic_lb",
    num_peer_notif: "bond.num_peer_notif",
    failover_mac: "bond.fail_over_mac",
  };
  return { ...BOND_DEFAULTS, ...read(keys, section) };
}

/** The options of an interface with `proto bonding`, which have the kernel's names. */
export function bondingProtocolAttributes(section: UciSection): LinkAttributes {
  const isByArp = optionValue(section, "link_monitoring")?.text === "arp";
  const monitor = isByArp
    ? { arp_interval: "bond.arp_interval", arp_ip_target: "bond.arp_ip_target" }
    : { miimon: "bond.miimon" };
  return read({ ...BOND, ...monitor, all_slaves_active: "bond.all_slaves_active" }, section);
}

function read(keys: AttributeKeys, section: UciSection): LinkAttributes {
  return statedAttributes(keys, (key) => optionWords(section, key).join(" ") || null);
}
