import { type AttributeKeys, attributeSteps, hundredths, statedAttributes } from "#formats/reading/index.js";
import { type LinkAttributes, type LinkType, linkName } from "#model/index.js";
import type { Boot } from "./boot-state.js";
import type { InterfaceOption, Word } from "./document.js";
import { addStep, type Flavour } from "./draft.js";
import { type Interface, optionOf } from "./interfaces.js";

const BOND: AttributeKeys = {
  "bond-miimon": "bond.miimon",
  "bond-updelay": "bond.updelay",
  "bond-downdelay": "bond.downdelay",
  "bond-use-carrier": "bond.use_carrier",
  "bond-num-grat-arp": "bond.num_peer_notif",
  "bond-num-unsol-na": "bond.num_peer_notif",
  "bond-xmit-hash-policy": "bond.xmit_hash_policy",
  "bond-lacp-rate": "bond.ad_lacp_rate",
  "bond-primary": ["bond.primary", (names) => names.split(/\s/)[0] ?? ""],
  "bond-primary-reselect": "bond.primary_reselect",
};

const BRIDGE: AttributeKeys = {
  "bridge-stp": "bridge.stp_state",
  "bridge-bridgeprio": "bridge.priority",
  "bridge-fd": ["bridge.forward_delay", hundredths],
  "bridge-hello": ["bridge.hello_time", hundredths],
  "bridge-maxage": ["bridge.max_age", hundredths],
  "bridge-ageing": ["bridge.ageing_time", hundredths],
};

/** What the scripts of ifenslave 2.13 and bridge-utils 1.7 read. */
const CLASSIC: Readonly<Record<string, AttributeKeys>> = {
  bond: {
    ...BOND,
    "bond-ad-select": "bond.ad_select",
    "bond-arp-interval": "bond.arp_interval",
    "bond-arp-ip-target": "bond.arp_ip_target",
    "bond-arp-validate": "bond.arp_validate",
    "bond-fail-over-mac": "bond.fail_over_mac",
    "bond-packets-per-slave": "bond.packets_per_slave",
    "bond-tlb-dynamic-lb": "bond.tlb_dynamic_lb",
  },
  bridge: BRIDGE,
};

/** What ifupdown2 3.0 reads, in addons/bond.py and addons/bridge.py. It gives a new link no default of its own. */
const IFUPDOWN2: typeof CLASSIC = {
  bond: {
    ...BOND,
    "bond-min-links": "bond.min_links",
    "bond-ad-sys-priority": "bond.ad_actor_sys_prio",
    "bond-ad-actor-sys-prio": "bond.ad_actor_sys_prio",
    "bond-ad-sys-mac-addr": "bond.ad_actor_system",
    "bond-ad-actor-system": "bond.ad_actor_system",
  },
  bridge: {
    ...BRIDGE,
    "bridge-mcsnoop": "bridge.mcast_snooping",
    "bridge-mcquerier": "bridge.mcast_querier",
    "bridge-mcqifaddr": "bridge.mcast_query_use_ifaddr",
    "bridge-mcrouter": ["bridge.mcast_router", (text) => ({ yes: "1", no: "0" })[text] ?? text],
    "bridge-hashmax": "bridge.mcast_hash_max",
    "bridge-mclmc": "bridge.mcast_last_member_cnt",
    "bridge-mcsqc": "bridge.mcast_startup_query_cnt",
    "bridge-mclmi": ["bridge.mcast_last_member_intvl", hundredths],
    "bridge-mcmi": ["bridge.mcast_membership_intvl", hundredths],
    "bridge-mcqpi": ["bridge.mcast_querier_intvl", hundredths],
    "bridge-mcqi": ["bridge.mcast_query_intvl", hundredths],
    "bridge-mcqri": ["bridge.mcast_query_response_intvl", hundredths],
    "bridge-mcsqi": ["bridge.mcast_startup_query_intvl", hundredths],
    "bridge-igmp-version": "bridge.mcast_igmp_version",
    "bridge-mld-version": "bridge.mcast_mld_version",
    "bridge-mcstats": "bridge.mcast_stats_enabled",
    "bridge-vlan-stats": "bridge.vlan_stats_enabled",
  },
};

/** The key that sets an option of a bond or bridge; undefined if the tool has none. */
export function keyOfAttribute(flavour: Flavour, attribute: string): string | undefined {
  const keys = Object.values(flavour === "ifupdown2" ? IFUPDOWN2 : CLASSIC).flatMap((own) =>
    Object.entries(own),
  );
  return attribute === "bond.mode"
    ? "bond-mode"
    : keys.find(([, rule]) => [rule].flat()[0] === attribute)?.[0];
}

/** The options that the stanzas of a bond or bridge create it with. */
export function attributesOf({ draft, interfaces }: Boot, name: string, { kind }: LinkType): LinkAttributes {
  const isClassic = draft.flavour !== "ifupdown2";
  const options = interfaces.byName.get(name)?.options ?? [];
  const stated = read((isClassic ? CLASSIC : IFUPDOWN2)[kind] ?? {}, options);
  if (!isClassic) return stated;
  // ifenslave sets `miimon` last, which ends an ARP monitor. bridge-utils sets the delay last, and under STP the kernel refuses a short one.
  const isVoid = (attribute: string): boolean =>
    attribute === "bond.arp_interval"
      ? Number(stated["bond.miimon"]) > 0
      : attribute === "bridge.forward_delay" &&
        stated["bridge.stp_state"] === "1" &&
        Number(stated[attribute]) < 200;
  return Object.fromEntries(Object.entries(stated).filter(([attribute]) => !isVoid(attribute)));
}

const PORT: AttributeKeys = {
  "bridge-pathcosts": "bridge_slave.cost",
  "bridge-portprios": "bridge_slave.priority",
  "bridge-learning": "bridge_slave.learning",
  "bridge-unicast-flood": "bridge_slave.flood",
  "bridge-multicast-flood": "bridge_slave.mcast_flood",
  "bridge-portmcfl": "bridge_slave.fastleave",
};

const CLASSIC_PORT: AttributeKeys = {
  "bridge-pathcost": "bridge_slave.cost",
  "bridge-portprio": "bridge_slave.priority",
};

/** The options of a bridge port: `PORT VALUE` in the bridge's stanza for bridge-utils; `PORT=VALUE` there, or a line of its own, for ifupdown2. */
export function setPortAttributes(boot: Boot, port: Word, bridge: Interface, unit: string): void {
  const isClassic = boot.draft.flavour !== "ifupdown2";
  const ofBridge = statedAttributes(isClassic ? CLASSIC_PORT : PORT, (key) => {
    const words = optionOf(bridge.options, key)?.value.text.split(/[\s=]+/) ?? [];
    return words.includes(port.text) ? words[words.indexOf(port.text) + 1] : null;
  });
  const own = isClassic ? {} : read(PORT, boot.interfaces.byName.get(port.text)?.options ?? []);
  for (const operation of attributeSteps(linkName(port.text), { ...ofBridge, ...own }))
    addStep(boot.draft, operation, { unit, source: port.source, isTolerated: true });
}

function read(keys: AttributeKeys, options: readonly InterfaceOption[]): LinkAttributes {
  return statedAttributes(keys, (key) => optionOf(options, key)?.value.text.replace(/\s+#.*/, ""));
}
