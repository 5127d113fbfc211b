import type { ConfigurationDraft } from "#formats/reading/index.js";
import { type LinkType, linkName } from "#model/index.js";
import { IPV6, parseMac } from "#model/ip/index.js";
import { bondAttributes, bondingProtocolAttributes, bridgeAttributes } from "./attributes.js";
import { type BridgeVlan, readBridgeVlans } from "./bridge-vlans.js";
import { buildDevice, type Device, type DeviceSysctl, implicitDevice, type UciDevices } from "./device.js";
import {
  isFalse,
  isTrue,
  optionValue,
  optionValues,
  type UciDocument,
  type UciSection,
  type UciValue,
} from "./document.js";
import {
  bootInterfaces,
  interfaceBridgeName,
  interfaceLink,
  isLinkName,
  ownLinkName,
  resolveAlias,
} from "./interface-links.js";
import { say } from "./messages.js";
import { protocolOf } from "./protocols.js";

/** Options of a device section that are sysctls, with the words netifd knows (system-linux.c, system_if_apply_settings). */
export const SYSCTLS: ReadonlyMap<string, string> = new Map([
  ["rpfilter", "rp_filter"],
  ["acceptlocal", "accept_local"],
  ["sendredirects", "send_redirects"],
  ["arp_accept", "arp_accept"],
]);
const SYSCTL_VALUES: ReadonlyMap<string, number> = new Map([
  ["0", 0],
  ["1", 1],
  ["2", 2],
  ["none", 0],
  ["strict", 1],
  ["loose", 2],
]);

interface Reading {
  readonly document: UciDocument;
  readonly vlans: ReadonlyMap<string, readonly BridgeVlan[]>;
  readonly draft: ConfigurationDraft;
}

/** Collects the `device` sections, the bridges that older files write into their interfaces, and the links that protocols make. */
export function readDevices(document: UciDocument, draft: ConfigurationDraft): UciDevices {
  const reading = { document, vlans: readBridgeVlans(document), draft };
  const devices = new Map<string, Device>();
  for (const section of document.sections) {
    const device = section.type === "device" ? readDevice(section, reading) : null;
    if (device !== null) devices.set(device.name, device);
  }
  const interfaces = bootInterfaces(document, { ...draft, issues: [] });
  for (const section of interfaces) {
    const bridge = interfaceBridgeName(section);
    if (bridge !== null && !devices.has(bridge)) devices.set(bridge, readBridge(section, bridge, reading));
    const own = readOwnLink(section, draft);
    if (own !== null) devices.set(own.name, own);
  }
  for (const section of interfaces) joinTunnel(devices, section, document);
  return devices;
}

function readDevice(section: UciSection, reading: Reading): Device | null {
  const { document, draft } = reading;
  const name = optionValue(section, "name");
  if (name === null || !isLinkName(name.text)) {
    draft.issues.push(name === null ? say.missingOption(section, "name") : say.badDevice(section, name));
    return null;
  }
  const kind = optionValue(section, "type")?.text;
  if (kind === "bridge") return readBridge(section, name.text, reading);
  const lower = resolveAlias(document, optionValue(section, "ifname")?.text ?? "@");
  const type = readType(section, { name: name.text, lower }, draft);
  return {
    ...implicitDevice(name.text, section.source),
    ...(type === null ? {} : { type, lower }),
    ...(kind === "macvlan" && lower !== null ? { attributes: { "link.link": lower } } : {}),
    ...(type?.kind === "bond"
      ? { ports: optionValues(section, "ports"), attributes: bondAttributes(section) }
      : {}),
    ...readSection(section, draft),
  };
}

/** netifd adds every link that a VLAN names as a port (bridge.c, bridge_config_init); `ifname` is the old name of `ports`. */
function readBridge(section: UciSection, name: string, { document, vlans, draft }: Reading): Device {
  const own = vlans.get(name) ?? [];
  const written = optionValues(section, optionValue(section, "ports") === null ? "ifname" : "ports");
  const ofVlans = own.flatMap(({ ports }) => ports.map(({ name: text, source }) => ({ text, source })));
  const ports = [...written, ...ofVlans].flatMap((port): readonly UciValue[] =>
    (port.text.match(/\S+/g) ?? []).flatMap((word) => {
      const text = resolveAlias(document, word);
      return text === null || text === name ? [] : [{ ...port, text }];
    }),
  );
  const isVlanAware =
    isTrue(section, "vlan_filtering") || (own.length > 0 && !isFalse(section, "vlan_filtering"));
  return buildDevice({
    name,
    type: { kind: "bridge", isVlanAware },
    attributes: bridgeAttributes(section),
    ports,
    needsPort: !isTrue(section, "bridge_empty"),
    ...(own.length > 0 && isVlanAware ? { vlans: own } : {}),
    ...readSection(section, draft),
  });
}

function readSection(
  section: UciSection,
  draft: ConfigurationDraft,
): Omit<Device, "name" | "type" | "ports" | "lower"> {
  return {
    ...readSettings(section, draft),
    sysctls: [...readSysctls(section, draft), ...readIpv6Sysctls(section)],
    hasSection: true,
    isPresent: !isFalse(section, "enabled"),
    isIsolated: isTrue(section, "isolate"),
    source: section.source,
  };
}

function readSysctls(section: UciSection, draft: ConfigurationDraft): readonly DeviceSysctl[] {
  return [...SYSCTLS].flatMap(([option, key]) => {
    const written = optionValue(section, option);
    const value = SYSCTL_VALUES.get(written?.text ?? "");
    if (written === null) return [];
    if (value !== undefined) return [{ key, value, source: written.source }];
    draft.issues.push(say.ignoredValue(section, option, written, "0, 1 or 2"));
    return [];
  });
}

function readIpv6Sysctls(section: UciSection): readonly DeviceSysctl[] {
  const [ipv6, mtu] = [optionValue(section, "ipv6"), optionValue(section, "mtu6")];
  return [
    ...(ipv6
      ? [{ family: IPV6, key: "disable_ipv6", value: Number(isFalse(section, "ipv6")), source: ipv6.source }]
      : []),
    ...(mtu && /^\d{4,5}$/.test(mtu.text)
      ? [{ family: IPV6, key: "mtu", value: Number(mtu.text), source: mtu.source }]
      : []),
  ];
}

type Place = Pick<Device, "name" | "lower">;

/** null if the name determines the type: netifd treats an unknown type as unset (config.c, config_init_devices). */
function readType(section: UciSection, place: Place, draft: ConfigurationDraft): LinkType | null {
  const { text, source } = optionValue(section, "type") ?? { text: "", source: section.source };
  switch (text) {
    case "8021q":
      return readVlanType(section, place, draft);
    case "bonding":
      return bondType(section, "policy");
    case "macvlan":
    case "veth":
      return { kind: "ethernet" };
    case "8021ad":
    case "tunnel":
      return { kind: "other", name: text };
    case "vrf":
      draft.issues.push(say.deviceType(source, place.name, text));
      return { kind: "other", name: text };
    default:
      return null;
  }
}

function bondType(section: UciSection, option: string): LinkType {
  return { kind: "bond", mode: optionValue(section, option)?.text ?? "balance-rr" };
}

function readVlanType(section: UciSection, { lower }: Place, draft: ConfigurationDraft): LinkType | null {
  const vid = optionValue(section, "vid");
  if (lower === null || vid === null) {
    draft.issues.push(say.missingOption(section, lower === null ? "ifname" : "vid", "error"));
    return null;
  }
  if (!/^\d{1,4}$/.test(vid.text) || Number(vid.text) > 4094) {
    draft.issues.push(say.badValue(section, "vid", vid, "a VLAN ID from 0 to 4094"));
    return null;
  }
  return { kind: "vlan", id: Number(vid.text), lower: linkName(lower) };
}

/** The MAC address and MTU that a section sets; netifd ignores invalid values (device.c, device_init_settings). */
export function readSettings(section: UciSection, draft: ConfigurationDraft): Pick<Device, "mac" | "mtu"> {
  const macaddr = optionValue(section, "macaddr");
  const mac = macaddr === null ? null : parseMac(macaddr.text);
  if (macaddr !== null && mac === null)
    draft.issues.push(say.ignoredValue(section, "macaddr", macaddr, "a MAC address"));
  const mtu = optionValue(section, "mtu");
  const isNumber = mtu !== null && /^\d{2,5}$/.test(mtu.text) && Number(mtu.text) >= 68;
  if (mtu !== null && !isNumber) draft.issues.push(say.ignoredValue(section, "mtu", mtu, "an MTU in bytes"));
  return { mac, mtu: isNumber ? Number(mtu.text) : null };
}

/** The `mtu` of an older batman-adv interface is that of the link below the mesh. */
function readOwnLink(section: UciSection, draft: ConfigurationDraft): Device | null {
  const name = ownLinkName(section);
  const protocol = protocolOf(section);
  if (name === null || protocol.kind === "ipv6") return null;
  const isBelow = optionValue(section, "mesh") !== null;
  const mtu = (isBelow ? null : readSettings(section, draft).mtu) ?? protocol.mtu;
  const own = { name, mtu, hasSection: true, source: section.source };
  return protocol.name === "bonding"
    ? buildDevice({
        ...own,
        type: bondType(section, "bonding_policy"),
        attributes: bondingProtocolAttributes(section),
        ports: optionValues(section, "slaves"),
      })
    : buildDevice({ ...own, type: { kind: "other", name: protocol.name } });
}

/** `option network` of a layer 2 GRE tunnel adds it to the bridge of those interfaces (gre.sh). */
function joinTunnel(devices: Map<string, Device>, section: UciSection, document: UciDocument): void {
  const link = protocolOf(section).name.endsWith("tap") ? interfaceLink(document, section) : null;
  if (link === null) return;
  for (const { text, source } of optionValues(section, "network")) {
    const bridge = devices.get(resolveAlias(document, `@${text}`) ?? "");
    if (bridge?.type?.kind === "bridge")
      devices.set(bridge.name, { ...bridge, ports: [...bridge.ports, { text: link, source }] });
  }
}
