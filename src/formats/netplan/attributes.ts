import { type AttributeKeys, optionsFor, statedAttributes } from "#formats/reading/index.js";
import { timeSpanIn } from "#formats/systemd/index.js";
import { type LinkAttributes, type LinkName, linkName, wordOf } from "#model/index.js";
import type { NetplanDevice } from "./document.js";
import { type Fields, fieldsOf, textOf, textsOf } from "./fields.js";
import type { Master } from "./ports.js";
import type { WrittenSetting } from "./write-ip.js";

/** A bare number means milliseconds here, but seconds in other durations; netplan's networkd.c, interval_has_suffix. */
function milliseconds(text: string): string {
  return /^\d+$/.test(text) ? text : timeSpanIn(1)(text);
}

const BOND: AttributeKeys = {
  "mii-monitor-interval": ["bond.miimon", milliseconds],
  "up-delay": ["bond.updelay", milliseconds],
  "down-delay": ["bond.downdelay", milliseconds],
  "arp-interval": ["bond.arp_interval", milliseconds],
  "learn-packet-interval": ["bond.lp_interval", timeSpanIn(1000)],
  "lacp-rate": "bond.ad_lacp_rate",
  "transmit-hash-policy": "bond.xmit_hash_policy",
  "ad-select": "bond.ad_select",
  "arp-ip-targets": "bond.arp_ip_target",
  "arp-validate": "bond.arp_validate",
  "arp-all-targets": "bond.arp_all_targets",
  "fail-over-mac-policy": "bond.fail_over_mac",
  primary: "bond.primary",
  "primary-reselect-policy": "bond.primary_reselect",
  "min-links": "bond.min_links",
  "gratuitous-arp": "bond.num_peer_notif",
  "gratuitious-arp": "bond.num_peer_notif",
  "packets-per-slave": "bond.packets_per_slave",
  "packets-per-member": "bond.packets_per_slave",
  "resend-igmp": "bond.resend_igmp",
  "all-slaves-active": "bond.all_slaves_active",
  "all-members-active": "bond.all_slaves_active",
};

const BRIDGE: AttributeKeys = {
  stp: "bridge.stp_state",
  priority: ["bridge.priority", (text) => (Number(text) === 0 ? "32768" : text)],
  "forward-delay": ["bridge.forward_delay", timeSpanIn(10)],
  "hello-time": ["bridge.hello_time", timeSpanIn(10)],
  "max-age": ["bridge.max_age", timeSpanIn(10)],
  "ageing-time": ["bridge.ageing_time", timeSpanIn(10)],
  "aging-time": ["bridge.ageing_time", timeSpanIn(10)],
};

/**
 * The options that a bond or bridge is created with; `nameOf` gives the link of an id. STP is on for a bridge that has any `parameters`
 * (netplan's parse.c, handle_bridge).
 */
export function attributesOf(
  { kind, fields }: NetplanDevice,
  nameOf: (id: string) => string,
): LinkAttributes {
  const parameters = fieldsOf(fields, "parameters");
  const text = (key: string): string | undefined => {
    if (key === "arp-ip-targets")
      return (
        textsOf(parameters, key)
          .map(({ value }) => value)
          .join(",") || undefined
      );
    const value = textOf(parameters, key)?.value;
    return key === "primary" && value !== undefined ? nameOf(value) : value;
  };
  if (kind === "bonds") return statedAttributes(BOND, text);
  if (kind !== "bridges" || !fields.has("parameters")) return {};
  return { "bridge.stp_state": "1", ...statedAttributes(BRIDGE, text) };
}

/** The `parameters` that set some attributes; `idOf` gives the id of a link. */
export function parametersOf(
  attributes: Readonly<Record<string, string | null>>,
  idOf: (link: LinkName) => string,
): Readonly<Record<string, string | null>> {
  const primary = attributes["bond.primary"];
  const parameters = optionsFor({ mode: "bond.mode", ...BOND, ...BRIDGE }, attributes);
  return primary ? { ...parameters, primary: idOf(linkName(primary)) } : parameters;
}

const BY_PORT: AttributeKeys = { "path-cost": "bridge_slave.cost", "port-priority": "bridge_slave.priority" };
const PORT: AttributeKeys = { hairpin: "bridge_slave.hairpin", "port-mac-learning": "bridge_slave.learning" };

/** The options of a bridge port, from its own definition and from the `parameters` of its bridge. netplan writes none that is 0. */
export function portAttributesOf({ id, fields }: NetplanDevice, master: Master | null): LinkAttributes {
  if (master?.kind !== "bridges") return {};
  const ofPort = (parameters: Fields, key: string): string | undefined => {
    const text = textOf(fieldsOf(parameters, key), id)?.value;
    return Number(text) === 0 ? undefined : text;
  };
  return {
    ...statedAttributes(BY_PORT, (key) => ofPort(master.parameters, key)),
    ...statedAttributes(PORT, (key) => textOf(fields, key)?.value),
  };
}

/** The same options as keys of a profile of NetworkManager; netplan's nm.c, write_bond_parameters and write_bridge_params. */
export function attributeSettings(device: NetplanDevice, master: Master | null): readonly WrittenSetting[] {
  const all = { ...attributesOf(device, (id) => id), ...portAttributesOf(device, master) };
  return Object.entries(all).map(([name, value]): WrittenSetting => {
    if (name.startsWith("bond.")) return [`bond.${wordOf(name)}`, value];
    const [key = name, convert] = PROFILE_KEYS[name] ?? [];
    return [key, convert?.(value) ?? value];
  });
}

const seconds = (text: string): string => String(Number(text) / 100);

const PROFILE_KEYS: Readonly<Record<string, readonly [string, ((text: string) => string)?]>> = {
  "bridge.stp_state": ["bridge.stp"],
  "bridge.forward_delay": ["bridge.forward-delay", seconds],
  "bridge.hello_time": ["bridge.hello-time", seconds],
  "bridge.max_age": ["bridge.max-age", seconds],
  "bridge.ageing_time": ["bridge.ageing-time", seconds],
  "bridge_slave.cost": ["bridge-port.path-cost"],
  "bridge_slave.priority": ["bridge-port.priority"],
  "bridge_slave.hairpin": ["bridge-port.hairpin-mode"],
  "bridge_slave.learning": ["bridge-port.learning"],
};
