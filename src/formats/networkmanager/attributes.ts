import { type AttributeKeys, hundredths, statedAttributes } from "#formats/reading/index.js";
import { ATTRIBUTE_RULES, type LinkAttributes, scopeOf, wordOf } from "#model/index.js";
import { booleanOf, numberOf, type Setting, textOf } from "./settings.js";

/** The options of a bond have the names of the kernel's sysfs, which are the words of `ip` but for two. */
const BOND: AttributeKeys = {
  ...Object.fromEntries(
    [...ATTRIBUTE_RULES.keys()]
      .filter((name) => scopeOf(name) === "bond" && name !== "bond.mode")
      .map((name) => [wordOf(name), name]),
  ),
  num_unsol_na: "bond.num_peer_notif",
  peer_notif_delay: "bond.peer_notify_delay",
};

const BRIDGE: AttributeKeys = {
  priority: "bridge.priority",
  "forward-delay": ["bridge.forward_delay", hundredths],
  "hello-time": ["bridge.hello_time", hundredths],
  "max-age": ["bridge.max_age", hundredths],
  "ageing-time": ["bridge.ageing_time", hundredths],
  "group-forward-mask": "bridge.group_fwd_mask",
  "multicast-snooping": "bridge.mcast_snooping",
  "multicast-querier": "bridge.mcast_querier",
  "multicast-query-use-ifaddr": "bridge.mcast_query_use_ifaddr",
  "multicast-hash-max": "bridge.mcast_hash_max",
  "vlan-protocol": "bridge.vlan_protocol",
  "vlan-stats-enabled": "bridge.vlan_stats_enabled",
};

/** The bits of `vlan.flags`, from the lowest. */
const VLAN_FLAGS = ["vlan.reorder_hdr", "vlan.gvrp", "vlan.loose_binding", "vlan.mvrp"];

/** The options that a profile creates its link with. Unlike the kernel, NetworkManager turns on `miimon` and STP; nm-settings(5). */
export function parseAttributes(own: Setting): LinkAttributes {
  const read = (keys: AttributeKeys): LinkAttributes =>
    statedAttributes(keys, (key) => textOf(own, key)?.value);
  if (own.name === "bond") return { "bond.miimon": "100", ...read(BOND) };
  if (own.name === "bridge")
    return { "bridge.stp_state": booleanOf(own, "stp", true) ? "1" : "0", ...read(BRIDGE) };
  if (own.name !== "vlan") return {};
  const flags = numberOf(own, "flags", 0, 15)?.value;
  const toggles =
    flags === undefined ? [] : VLAN_FLAGS.map((name, bit) => [name, (flags >> bit) & 1 ? "on" : "off"]);
  return {
    ...Object.fromEntries(toggles),
    ...read({ "egress-priority-map": "vlan.egress_qos", "ingress-priority-map": "vlan.ingress_qos" }),
  };
}

const PORT: AttributeKeys = {
  "path-cost": "bridge_slave.cost",
  priority: "bridge_slave.priority",
  "hairpin-mode": "bridge_slave.hairpin",
};

/** The options of a bridge port; NetworkManager gives each the cost 100, whatever its speed. */
export function parsePortAttributes(port: Setting): LinkAttributes {
  return { "bridge_slave.cost": "100", ...statedAttributes(PORT, (key) => textOf(port, key)?.value) };
}
