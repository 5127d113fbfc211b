import { type AttributeKeys, hundredths, optionsFor, statedAttributes } from "#formats/reading/index.js";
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

const XMIT: AttributeKeys = { xmit_hash_policy: "bond.xmit_hash_policy" };
const PRIMARY: AttributeKeys = { primary: "bond.primary", primary_reselect: "bond.primary_reselect" };
const DELAYS: AttributeKeys = { updelay: "bond.updelay", downdelay: "bond.downdelay" };
const ARP: AttributeKeys = { arp_all_targets: "bond.arp_all_targets", arp_validate: "bond.arp_validate" };
const LACP: AttributeKeys = {
  ...XMIT,
  min_links: "bond.min_links",
  ad_actor_system: "bond.ad_actor_system",
  ad_actor_sys_prio: "bond.ad_actor_sys_prio",
  ad_select: "bond.ad_select",
  lacp_rate: "bond.ad_lacp_rate",
};

/** netifd writes these in some modes only; system-linux.c, system_bonding_set_device. */
const DEVICE_BY_MODE: Readonly<Record<string, AttributeKeys>> = {
  "balance-rr": { packets_per_port: "bond.packets_per_slave" },
  "balance-xor": XMIT,
  "802.3ad": LACP,
  "balance-tlb": { ...XMIT, lp_interval: "bond.lp_interval", dynamic_lb: "bond.tlb_dynamic_lb" },
  "balance-alb": { lp_interval: "bond.lp_interval" },
};

/** The options of a `device` section of type `bonding`. netifd writes 0 for most that are not stated; bonding.c, bonding_apply_settings. */
export function bondAttributes(section: UciSection): LinkAttributes {
  const mode = optionValue(section, "policy")?.text ?? "balance-rr";
  const isByArp = optionValue(section, "monitor_mode")?.text === "arp";
  const isByMii = !isByArp && Number(optionValue(section, "monitor_interval")?.text) > 0;
  const keys: AttributeKeys = {
    ...{ ...PRIMARY, ...ARP, ...DEVICE_BY_MODE[mode], ...(isByMii && DELAYS) },
    monitor_interval: isByArp ? "bond.arp_interval" : "bond.miimon",
    arp_target: "bond.arp_ip_target",
    all_ports_active: "bond.all_slaves_active",
    resend_igmp: "bond.resend_igmp",
    num_peer_notif: "bond.num_peer_notif",
    failover_mac: "bond.fail_over_mac",
    use_carrier: "bond.use_carrier",
  };
  return {
    ...{ "bond.miimon": "0", "bond.use_carrier": "0", "bond.packets_per_slave": "0" },
    ...(mode === "balance-tlb" && { "bond.tlb_dynamic_lb": "0" }),
    ...read(keys, section),
  };
}

/** The options of a `device` section that set some attributes. */
export function deviceOptions(
  attributes: Readonly<Record<string, string | null>>,
): Readonly<Record<string, string | null>> {
  const keys = {
    policy: "bond.mode",
    monitor_interval: "bond.miimon",
    ...PRIMARY,
    ...DELAYS,
    ...LACP,
    ...BRIDGE,
  };
  const stp = attributes["bridge.stp_state"];
  return { ...optionsFor(keys, attributes), ...(stp && { stp }) };
}

const BALANCED: AttributeKeys = {
  ...{ ...XMIT, ...PRIMARY },
  lp_interval: "bond.lp_interval",
  tlb_dynamic_lb: "bond.tlb_dynamic_lb",
  resend_igmp: "bond.resend_igmp",
};

/** The package `proto-bonding`; bonding.sh, proto_bonding_setup. Without `bonding_policy` it writes none of these. */
const PROTOCOL_BY_MODE: Readonly<Record<string, AttributeKeys>> = {
  "balance-rr": { ...XMIT, packets_per_slave: "bond.packets_per_slave" },
  "active-backup": { ...XMIT, ...PRIMARY, fail_over_mac: "bond.fail_over_mac" },
  "balance-xor": XMIT,
  "802.3ad": LACP,
  "balance-tlb": BALANCED,
  "balance-alb": BALANCED,
};

const PROTOCOL_BY_MONITOR: Readonly<Record<string, AttributeKeys>> = {
  arp: { ...ARP, arp_interval: "bond.arp_interval", arp_ip_target: "bond.arp_ip_target" },
  mii: { ...DELAYS, miimon: "bond.miimon", use_carrier: "bond.use_carrier" },
};

/** The options of an interface with `proto bonding`, which have the kernel's names. */
export function bondingProtocolAttributes(section: UciSection): LinkAttributes {
  const keys: AttributeKeys = {
    ...PROTOCOL_BY_MODE[optionValue(section, "bonding_policy")?.text ?? ""],
    ...PROTOCOL_BY_MONITOR[optionValue(section, "link_monitoring")?.text ?? ""],
    all_slaves_active: "bond.all_slaves_active",
  };
  return read(keys, section);
}

function read(keys: AttributeKeys, section: UciSection): LinkAttributes {
  return statedAttributes(keys, (key) => optionWords(section, key).join(" ") || null);
}
