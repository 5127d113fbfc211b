import { parseIPv4, parseMac } from "#model/ip/index.js";

/** How `ip link` sets one attribute, and when the kernel lets it. */
export interface AttributeRule {
  /** Its keyword in a command, if that differs from its name in `ip -j`. */
  readonly word?: string;
  /** The kernel's default; null if it is derived from the hardware and no command restores it. */
  readonly usual: string | null;
  /** Converts the kernel's or a file's spelling to the value that `ip` prints; null if it is invalid. */
  readonly read: (text: string) => string | null;
  /** The modes of a bond that have it; missing: all. */
  readonly modes?: readonly string[];
  /** What a bond must not have while this is set: the `up` state, or also any ports. */
  readonly without?: "up" | "ports";
  /** A plan sets it only on a new link: what a later change does to the ports is not modelled. */
  readonly isFixed?: true;
  /** It decides which frames pass, and the data plane does not follow it. */
  readonly isFilter?: true;
}

/** In the order of their numbers; include/uapi/linux/if_bonding.h. */
export const BOND_MODES = [
  "balance-rr",
  "active-backup",
  "balance-xor",
  "broadcast",
  "802.3ad",
  "balance-tlb",
  "balance-alb",
] as const;

/** The modes that cannot do without `miimon`; include/net/bonding.h, bond_mode_uses_arp. */
export const MII_MODES: readonly string[] = BOND_MODES.slice(4);

const LACP = ["802.3ad"];
const ARP = BOND_MODES.slice(0, 4);

function number(usual: number | null, least = 0, most = 2 ** 31 - 1): AttributeRule {
  const read = (text: string): string | null => {
    const value = /^(?:\d{1,10}|0x[\da-f]{1,8})$/i.test(text) ? Number(text) : Number.NaN;
    return value >= least && value <= most ? String(value) : null;
  };
  return { usual: usual === null ? null : String(usual), read };
}

/** The first word is the default, and the kernel takes the number of each too. */
function choice(...words: readonly string[]): AttributeRule {
  const read = (text: string): string | null =>
    words.find((word, place) => word.toLowerCase() === text.toLowerCase() || String(place) === text) ?? null;
  return { usual: words[0] ?? null, read };
}

function toggle(usual: "0" | "1" | "off" | "on"): AttributeRule {
  const [off, on] = usual.length === 1 ? ["0", "1"] : ["off", "on"];
  const read = (text: string): string | null => {
    if (/^(?:1|on|y(?:es)?|true)$/i.test(text)) return on;
    return /^(?:0|off|no?|false)$/i.test(text) ? off : null;
  };
  return { usual, read };
}

/** Hundredths of a second. The kernel keeps jiffies, and so prints one less at some clock rates. */
function time(usual: number, least = 0, most = 2 ** 31 - 1): AttributeRule {
  const rule = number(usual, least, most);
  const exact = (text: string): string => (/^\d*(?:99|3124)$/.test(text) ? String(Number(text) + 1) : text);
  return { ...rule, read: (text) => rule.read(exact(text)) };
}

function mac(usual: string): AttributeRule {
  return { usual, read: parseMac };
}

function text(usual: string, form: RegExp): AttributeRule {
  return { usual, read: (given) => (form.test(given) ? given : null) };
}

function readTargets(given: string): string | null {
  const targets = given.split(/[\s,]+/).filter((word) => word !== "");
  return targets.every((word) => parseIPv4(word) !== null) ? targets.join(",") : null;
}

function filter(rule: AttributeRule): AttributeRule {
  return { ...rule, isFilter: true };
}

/** drivers/net/bonding/bond_options.c, bond_opts. */
const BOND = {
  mode: { ...choice(...BOND_MODES), without: "ports" },
  miimon: number(0),
  updelay: number(0),
  downdelay: number(0),
  peer_notify_delay: number(0),
  use_carrier: toggle("1"),
  arp_interval: { ...number(0), modes: ARP },
  arp_ip_target: { usual: "", read: readTargets },
  arp_validate: {
    ...choice("none", "active", "backup", "all", "filter", "filter_active", "filter_backup"),
    modes: ARP,
  },
  arp_all_targets: choice("any", "all"),
  arp_missed_max: { ...number(2, 1, 255), modes: ARP },
  primary: { ...text("", /^[^\s/]{0,15}$/), modes: ["active-backup", "balance-tlb", "balance-alb"] },
  primary_reselect: choice("always", "better", "failure"),
  fail_over_mac: { ...choice("none", "active", "follow"), without: "ports" },
  xmit_hash_policy: choice("layer2", "layer3+4", "layer2+3", "encap2+3", "encap3+4", "vlan+srcmac"),
  resend_igmp: number(1, 0, 255),
  num_peer_notif: { ...number(1, 0, 255), word: "num_grat_arp" },
  all_slaves_active: toggle("0"),
  min_links: number(0),
  lp_interval: number(1, 1),
  packets_per_slave: { ...number(1, 0, 65535), modes: ["balance-rr"] },
  ad_lacp_active: { ...toggle("on"), word: "lacp_active", modes: LACP, without: "up" },
  ad_lacp_rate: { ...choice("slow", "fast"), word: "lacp_rate", modes: LACP, without: "up" },
  ad_select: { ...choice("stable", "bandwidth", "count"), without: "up" },
  ad_actor_sys_prio: { ...number(65535, 1, 65535), modes: LACP },
  ad_user_port_key: { ...number(0, 0, 1023), modes: LACP, without: "up" },
  ad_actor_system: { ...mac("00:00:00:00:00:00"), modes: LACP },
  tlb_dynamic_lb: { ...toggle("1"), modes: ["balance-tlb", "balance-alb"], without: "up" },
  coupled_control: { ...toggle("on"), modes: LACP, without: "up" },
} satisfies Rules;

/** net/bridge/br_netlink.c, br_changelink. */
const BRIDGE = {
  forward_delay: time(1500),
  hello_time: time(200, 100, 1000),
  max_age: time(2000, 600, 4000),
  ageing_time: time(30000),
  stp_state: toggle("0"),
  priority: number(32768, 0, 65535),
  vlan_filtering: toggle("0"),
  vlan_protocol: filter(choice("802.1Q", "802.1ad")),
  vlan_default_pvid: { ...number(1, 0, 4094), isFixed: true },
  vlan_stats_enabled: toggle("0"),
  vlan_stats_per_port: toggle("0"),
  group_fwd_mask: number(0, 0, 65535),
  group_addr: { ...mac("01:80:c2:00:00:00"), word: "group_address" },
  no_linklocal_learn: toggle("0"),
  mcast_snooping: toggle("1"),
  mcast_vlan_snooping: toggle("0"),
  mcast_router: number(1, 0, 2),
  mcast_query_use_ifaddr: toggle("0"),
  mcast_querier: toggle("0"),
  mcast_hash_max: number(4096),
  mcast_last_member_cnt: { ...number(2), word: "mcast_last_member_count" },
  mcast_startup_query_cnt: { ...number(2), word: "mcast_startup_query_count" },
  mcast_last_member_intvl: { ...time(100), word: "mcast_last_member_interval" },
  mcast_membership_intvl: { ...time(26000), word: "mcast_membership_interval" },
  mcast_querier_intvl: { ...time(25500), word: "mcast_querier_interval" },
  mcast_query_intvl: { ...time(12500), word: "mcast_query_interval" },
  mcast_query_response_intvl: { ...time(1000), word: "mcast_query_response_interval" },
  mcast_startup_query_intvl: { ...time(3125), word: "mcast_startup_query_interval" },
  mcast_stats_enabled: toggle("0"),
  mcast_igmp_version: number(2, 2, 3),
  mcast_mld_version: number(1, 1, 2),
  nf_call_iptables: filter(toggle("0")),
  nf_call_ip6tables: toggle("0"),
  nf_call_arptables: filter(toggle("0")),
} satisfies Rules;

/** net/bridge/br_netlink.c, br_setport. */
const BRIDGE_PORT = {
  priority: number(32, 0, 63),
  cost: number(null, 1, 65535),
  hairpin: toggle("off"),
  guard: toggle("off"),
  root_block: toggle("off"),
  fastleave: toggle("off"),
  learning: toggle("on"),
  flood: filter(toggle("on")),
  proxy_arp: filter(toggle("off")),
  proxy_arp_wifi: filter(toggle("off")),
  multicast_router: { ...number(1, 0, 3), word: "mcast_router" },
  mcast_flood: toggle("on"),
  bcast_flood: filter(toggle("on")),
  mcast_to_unicast: toggle("off"),
  neigh_suppress: filter(toggle("off")),
  group_fwd_mask: number(0, 0, 65535),
  vlan_tunnel: filter(toggle("off")),
  isolated: toggle("off"),
  locked: filter(toggle("off")),
} satisfies Rules;

type Rules = Readonly<Record<string, AttributeRule>>;

const BY_SCOPE: Readonly<Record<string, Rules>> = {
  link: {
    txqlen: { ...number(1000), word: "txqueuelen" },
    group: text("default", /^[\w-]+$/),
    ifalias: { ...text("", /^\P{Cc}+$/u), word: "alias" },
    promisc: toggle("off"),
    allmulticast: toggle("off"),
  },
  bond: BOND,
  bond_slave: { queue_id: number(0), prio: number(0) },
  bridge: BRIDGE,
  bridge_slave: BRIDGE_PORT,
  vlan: {
    reorder_hdr: toggle("on"),
    gvrp: toggle("off"),
    mvrp: toggle("off"),
    loose_binding: toggle("off"),
    bridge_binding: toggle("off"),
  },
  // Of `df` and `udp_csum` only the default is known: no plan sets another value.
  vxlan: {
    ageing: number(300),
    ttl: number(0, 0, 255),
    df: text("unset", /^unset$/),
    udp_csum: text("on", /^on$/),
  },
};

/** The attributes that commands can set, by `SCOPE.KEY`, in the order in which the kernel takes them from one command. */
export const ATTRIBUTE_RULES: ReadonlyMap<string, AttributeRule> = new Map(
  Object.entries(BY_SCOPE).flatMap(([scope, rules]) =>
    Object.entries(rules).map(([key, rule]) => [`${scope}.${key}`, rule] as const),
  ),
);
