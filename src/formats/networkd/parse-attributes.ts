import { type AttributeKeys, optionsFor, statedAttributes } from "#formats/reading/index.js";
import { readBoolean, timeSpanIn } from "#formats/systemd/index.js";
import type { LinkAttributes } from "#model/index.js";
import { joinedSettings, type OpenFile, type Settings, takeAll, takeText } from "./settings.js";

const [MILLISECONDS, HUNDREDTHS, SECONDS] = [timeSpanIn(1), timeSpanIn(10), timeSpanIn(1000)];

const BOND: AttributeKeys = {
  MIIMonitorSec: ["bond.miimon", MILLISECONDS],
  UpDelaySec: ["bond.updelay", MILLISECONDS],
  DownDelaySec: ["bond.downdelay", MILLISECONDS],
  PeerNotifyDelaySec: ["bond.peer_notify_delay", MILLISECONDS],
  ARPIntervalSec: ["bond.arp_interval", MILLISECONDS],
  LearnPacketIntervalSec: ["bond.lp_interval", SECONDS],
  TransmitHashPolicy: "bond.xmit_hash_policy",
  LACPTransmitRate: "bond.ad_lacp_rate",
  AdSelect: "bond.ad_select",
  AdActorSystemPriority: "bond.ad_actor_sys_prio",
  AdUserPortKey: "bond.ad_user_port_key",
  AdActorSystem: "bond.ad_actor_system",
  FailOverMACPolicy: "bond.fail_over_mac",
  ARPIPTargets: "bond.arp_ip_target",
  ARPValidate: "bond.arp_validate",
  ARPAllTargets: "bond.arp_all_targets",
  ARPMissedMax: "bond.arp_missed_max",
  PrimaryReselectPolicy: "bond.primary_reselect",
  ResendIGMP: "bond.resend_igmp",
  PacketsPerSlave: "bond.packets_per_slave",
  GratuitousARP: "bond.num_peer_notif",
  AllSlavesActive: "bond.all_slaves_active",
  DynamicTransmitLoadBalancing: "bond.tlb_dynamic_lb",
  MinLinks: "bond.min_links",
};

const BRIDGE: AttributeKeys = {
  STP: "bridge.stp_state",
  Priority: "bridge.priority",
  ForwardDelaySec: ["bridge.forward_delay", HUNDREDTHS],
  HelloTimeSec: ["bridge.hello_time", HUNDREDTHS],
  MaxAgeSec: ["bridge.max_age", HUNDREDTHS],
  AgeingTimeSec: ["bridge.ageing_time", HUNDREDTHS],
  GroupForwardMask: "bridge.group_fwd_mask",
  MulticastQuerier: "bridge.mcast_querier",
  MulticastSnooping: "bridge.mcast_snooping",
  MulticastIGMPVersion: "bridge.mcast_igmp_version",
  VLANProtocol: "bridge.vlan_protocol",
};

const VLAN: AttributeKeys = {
  GVRP: "vlan.gvrp",
  MVRP: "vlan.mvrp",
  LooseBinding: "vlan.loose_binding",
  ReorderHeader: "vlan.reorder_hdr",
  EgressQOSMaps: "vlan.egress_qos",
  IngressQOSMaps: "vlan.ingress_qos",
};

/** By the kind of netdev, its section and keys; systemd.netdev(5). networkd's defaults are the kernel's. */
const OF_KIND: ReadonlyMap<string, readonly [section: string, keys: AttributeKeys]> = new Map([
  ["bond", ["Bond", BOND]],
  ["bridge", ["Bridge", BRIDGE]],
  ["vlan", ["VLAN", VLAN]],
]);

/** The options that a `.netdev` file creates its link with. */
export function parseNetdevAttributes(file: OpenFile, kind: string): LinkAttributes {
  const [section = "", keys = {}] = OF_KIND.get(kind) ?? [];
  const settings = joinedSettings(file, section);
  return statedAttributes(keys, (key) =>
    key === "ARPIPTargets"
      ? takeAll(settings, key)
          .map(({ value }) => value)
          .join(" ") || null
      : takeText(settings, key)?.value,
  );
}

/** The keys of `[Bond]` or `[Bridge]` that set some attributes. */
export function netdevOptions(
  attributes: Readonly<Record<string, string | null>>,
): Readonly<Record<string, string | null>> {
  const options = Object.entries(optionsFor({ Mode: "bond.mode", ...BOND, ...BRIDGE }, attributes));
  const withUnit = (seconds: string): string => `${Math.round(Number(seconds) * 1000)}ms`;
  return Object.fromEntries(
    options.map(([key, value]) => [key, value?.replace(/^\d+\.\d+$/, withUnit) ?? null]),
  );
}

function opposite(text: string): string {
  return readBoolean(text) === true ? "off" : "on";
}

/** systemd.network(5), `[Bridge]`. */
const PORT: AttributeKeys = {
  Cost: "bridge_slave.cost",
  Priority: "bridge_slave.priority",
  Isolated: "bridge_slave.isolated",
  HairPin: "bridge_slave.hairpin",
  UseBPDU: ["bridge_slave.guard", opposite],
  AllowPortToBeRoot: ["bridge_slave.root_block", opposite],
  FastLeave: "bridge_slave.fastleave",
  Learning: "bridge_slave.learning",
  UnicastFlood: "bridge_slave.flood",
  MulticastFlood: "bridge_slave.mcast_flood",
  MulticastToUnicast: "bridge_slave.mcast_to_unicast",
};

/** The options of a bridge port. */
export function parsePortAttributes(bridge: Settings | null): LinkAttributes {
  return statedAttributes(PORT, (key) => takeText(bridge, key)?.value);
}
