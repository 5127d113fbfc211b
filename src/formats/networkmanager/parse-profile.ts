import {
  type AttributeKeys,
  baseName,
  hundredths,
  MAX_U32,
  optionsFor,
  readIn,
  statedAttributes,
  wordSet,
} from "#formats/reading/index.js";
import type { Placed } from "#formats/systemd/index.js";
import { ATTRIBUTE_RULES, type Issue, type LinkAttributes, scopeOf, wordOf } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import type { Keyfile } from "./keyfile.js";
import { say } from "./messages.js";
import { parseDevice, parseVlans } from "./parse-device.js";
import { parseIpSetting, parseIpv6Metric } from "./parse-ip.js";
import type { Profile, ProfileMatch } from "./profile.js";
import {
  booleanOf,
  listOf,
  numberOf,
  parsedOf,
  parseHardwareAddress,
  type Setting,
  settingOf,
  shortName,
  textOf,
} from "./settings.js";
import { verifyProfile } from "./verify.js";

const TYPES =
  wordSet(`ethernet wifi bridge bond vlan dummy loopback vpn wireguard pppoe gsm cdma adsl bluetooth team vrf
  vxlan macvlan ipvlan macsec ip-tunnel tun veth infiniband generic hsr ovs-bridge ovs-port ovs-interface wifi-p2p
  6lowpan wpan wimax 802-11-olpc-mesh`);
const OTHER_GROUPS =
  wordSet(`connection ipv4 ipv6 match proxy wifi-security 802-1x bridge-port bond-port team-port ethtool
  sriov tc dcb ppp serial user hostname link vpn-secrets .nmmeta ethernet-s390-options prefix-delegation`);
const NAMED = wordSet("bridge bond dummy wireguard team");
const REFUSING = /\/(?:refused-value|refused-key|missing-key)$/;

type Settings = (name: string) => Setting;

/** Reads one keyfile; null if NetworkManager drops it. Its errors are added to `issues`. */
export function parseProfile(file: Keyfile, issues: Issue[]): Profile | null {
  const known = issues.length;
  const settings: Settings = (name) => settingOf(file, name, issues);
  const connection = settings("connection");
  const type = parseType(file, connection);
  if (type === null) return null;
  verifyProfile(settings, type);
  const own = settings(type);
  const nic = type === "wifi" ? own : settings("ethernet");
  const gaps = [...findGaps(file, settings)];
  const controller = parseController(connection, settings);
  const mtu = numberOf(type === "wireguard" || type === "loopback" ? own : nic, "mtu", 0, MAX_U32);
  const profile: Profile = {
    id: textOf(connection, "id")?.value ?? baseName(file.path),
    uuid: textOf(connection, "uuid"),
    stableId: textOf(connection, "stable-id")?.value ?? null,
    addressMode: textOf(settings("ipv6"), "addr-gen-mode")?.value ?? null,
    source: connection.source,
    type,
    name: parseName(connection, own),
    device: parseDevice(file, own, gaps),
    match: parseMatch(nic, settings("match")),
    ...parseActivation(connection),
    controller,
    mtu: mtu?.value === 0 ? null : mtu,
    clonedMac: parseClonedMac(nic, own),
    attributes: parseAttributes(own),
    portAttributes: parsePortAttributes(settings("bridge-port")),
    portVlans: parseVlans(settings("bridge-port")),
    ...parseIp(settings, type, controller, gaps),
    zone: textOf(connection, "zone"),
    needsDnsOverTls: textOf(connection, "dns-over-tls")?.value.trim() === "2",
    gaps,
  };
  if (profile.device.kind === "vlan" && profile.device.parent === null && profile.match.mac === null)
    issues.push(say.missingKey(own.source, "parent", "`[vlan]`"));
  return issues.slice(known).some(({ code }) => REFUSING.test(code)) ? null : profile;
}

/** Without the key, the type comes from the only group named after a type; nm-connection.c, _normalize_connection_type. */
function parseType(file: Keyfile, connection: Setting): string | null {
  const { issues } = connection;
  for (const { name, source } of file.groups) {
    const isKnown = TYPES.has(shortName(name)) || OTHER_GROUPS.has(shortName(name));
    if (!isKnown && !/^(?:wireguard-peer\.|ovs-)/.test(name)) issues.push(say.ignoredGroup(source, name));
  }
  const given = textOf(connection, "type");
  if (given !== null) {
    if (TYPES.has(shortName(given.value))) return shortName(given.value);
    issues.push(say.refusedValue(given.source, "a connection type", "type", given.value));
    return null;
  }
  const types = new Set(file.groups.map(({ name }) => shortName(name)).filter((name) => TYPES.has(name)));
  if (types.size > 1) types.delete("ethernet");
  if (types.size === 1) return [...types].join();
  issues.push(say.missingKey(connection.source, "type", "`[connection]`"));
  return null;
}

function* findGaps(file: Keyfile, settings: Settings): Iterable<Issue> {
  const secondaries = textOf(settings("connection"), "secondaries");
  if (secondaries !== null) yield say.notModelled(secondaries.source, "a VPN that starts with this profile");
  const entries = file.groups.flatMap((group) => (group.name === "tc" ? group.entries : []));
  const filter = entries.find(({ key }) => key.startsWith("tfilter."));
  if (filter !== undefined) yield say.notModelled(filter.source, "a `tc` filter");
}

function parseController(connection: Setting, settings: Settings): Placed<string> | null {
  const controller = textOf(connection, "controller", "master");
  const type = textOf(connection, "port-type", "slave-type");
  const hasGroup = ["bridge", "bond", "team"].some((kind) => settings(`${kind}-port`).isGiven);
  if (controller !== null && type === null && !hasGroup)
    connection.issues.push(say.missingKey(controller.source, "slave-type", "a port profile"));
  if (controller === null && type !== null)
    connection.issues.push(say.missingKey(type.source, "master", "a port profile"));
  return controller;
}

/** Old versions wrote the name into the group of the type. */
function parseName(connection: Setting, own: Setting): string | null {
  const name = textOf(connection, "interface-name") ?? textOf(own, "interface-name");
  if (name === null && NAMED.has(own.name))
    own.issues.push(say.missingKey(connection.source, "interface-name", `a ${own.name} profile`));
  return name?.value ?? null;
}

function parseMatch(nic: Setting, match: Setting): ProfileMatch {
  const excluded = listOf(nic, "mac-address-denylist", "mac-address-blacklist");
  return {
    mac: parsedOf(nic, "mac-address", "a MAC address", parseHardwareAddress)?.value ?? null,
    excludedMacs: excluded.flatMap((text) => parseHardwareAddress(text) ?? []),
    names: listOf(match, "interface-name"),
    drivers: listOf(match, "driver"),
    isOpen: textOf(match, "path", "kernel-command-line") !== null,
  };
}

function parseActivation(
  connection: Setting,
): Pick<Profile, "whyNotAtBoot" | "priority" | "isForSeveral" | "takesPorts"> {
  const isManual = !booleanOf(connection, "autoconnect", true);
  const isOfUser = listOf(connection, "permissions").some((item) => item.startsWith("user:"));
  const whyOfUser = isOfUser ? "it waits for its user to log in" : null;
  return {
    whyNotAtBoot: isManual ? "`autoconnect` is off" : whyOfUser,
    priority: numberOf(connection, "autoconnect-priority", -999, 999)?.value ?? 0,
    isForSeveral: numberOf(connection, "multi-connect", 0, 3)?.value === 3,
    takesPorts: textOf(connection, "autoconnect-ports", "autoconnect-slaves")?.value === "1",
  };
}

/** With `preserve`, `permanent`, `random` or `stable`, the file does not determine the address. */
function parseClonedMac(nic: Setting, own: Setting): Profile["clonedMac"] {
  const text =
    textOf(nic, "cloned-mac-address") ?? (own.name === "bridge" ? textOf(own, "mac-address") : null);
  const value = text === null ? null : parseHardwareAddress(text.value);
  return text === null || value === null ? null : { value, source: text.source };
}

/** A port has no IP settings, whatever its file contains; nm-connection.c, _normalize_ip_config. */
function parseIp(
  settings: Settings,
  type: string,
  controller: Placed<string> | null,
  gaps: Issue[],
): Pick<Profile, "ipv4" | "ipv6" | "ipv6Metric"> {
  const [ipv4, ipv6] = [settings("ipv4"), settings("ipv6")];
  const usual = type === "wireguard" || type === "dummy" || type === "loopback" ? "disabled" : "auto";
  if (controller === null)
    return {
      ipv4: parseIpSetting(ipv4, usual, gaps),
      ipv6: readIn(IPV6, gaps, () => parseIpSetting(ipv6, usual === "auto" ? usual : "ignore", gaps)),
      ipv6Metric: parseIpv6Metric(ipv6),
    };
  const [address] = parseIpSetting(ipv4, usual, []).addresses;
  parseIpSetting(ipv6, "auto", []);
  if (address !== undefined) ipv4.issues.push(say.portAddress(address.source, controller.value));
  return {
    ipv4: parseIpSetting({ ...ipv4, isGiven: false, entries: new Map() }, "disabled", gaps),
    ipv6: parseIpSetting({ ...ipv6, isGiven: false, entries: new Map() }, "ignore", gaps),
    ipv6Metric: "none",
  };
}

/** Bond options use the kernel's sysfs names; all but two match the keywords of `ip`. */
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

/** The keys of `[bond]` or `[bridge]` that set some attributes. */
export function profileOptions(
  attributes: Readonly<Record<string, string | null>>,
): Readonly<Record<string, string | null>> {
  return optionsFor({ mode: "bond.mode", stp: "bridge.stp_state", ...BOND, ...BRIDGE }, attributes);
}

/** The bits of `vlan.flags`, from the lowest. */
const VLAN_FLAGS = ["vlan.reorder_hdr", "vlan.gvrp", "vlan.loose_binding", "vlan.mvrp"];

/** The options that a profile creates its link with. Unlike the kernel, NetworkManager turns on `miimon` and STP; nm-settings(5). */
function parseAttributes(own: Setting): LinkAttributes {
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
function parsePortAttributes(port: Setting): LinkAttributes {
  return { "bridge_slave.cost": "100", ...statedAttributes(PORT, (key) => textOf(port, key)?.value) };
}
