import { parseNetworkText } from "#formats/reading/index.js";
import { type DeclaredRoute, type Placed, readBoolean, VXLAN_PORT } from "#formats/systemd/index.js";
import { BOND_MODES, type LinkType } from "#model/index.js";
import { mac, parseIPv4 } from "#model/ip/index.js";
import type { NetdevDocument, NetdevOwn } from "./document.js";
import { NETDEV_SECTIONS, OTHER_KINDS, STACKED_KINDS } from "./known-keys.js";
import { say } from "./messages.js";
import { parseNetdevAttributes } from "./parse-attributes.js";
import { readPvid } from "./parse-entries.js";
import { parseMatch } from "./parse-match.js";
import { takeTable } from "./parse-table.js";
import { reportSections } from "./report-sections.js";
import {
  eachSettings,
  joinedSettings,
  type OpenFile,
  type Settings,
  takeAll,
  takeBoolean,
  takeChoice,
  takeMtu,
  takeNumber,
  takeOwnMac,
  takeParsed,
  takeText,
} from "./settings.js";

/** The name and kind of a netdev. */
interface Head {
  readonly name: Placed<string>;
  readonly kind: Placed<string>;
}

/** Reads a `.netdev` file; null if it is for another host, or lacks its name or kind (reported). */
export function parseNetdev(file: OpenFile): NetdevDocument | null {
  const match = parseMatch(file, "Name");
  if (match === null) return null;
  const netdev = joinedSettings(file, "NetDev");
  const name = takeParsed(netdev, "Name", "a name of at most 15 characters", readLinkName);
  const kind = takeText(netdev, "Kind");
  if (name === null || kind === null) {
    const source = netdev?.source ?? file.source;
    if (!netdev?.refused.has("Name"))
      file.issues.push(say.missingKey(source, name === null ? "Name" : "Kind", "NetDev"));
    return null;
  }
  for (const { value, source } of match.others) file.issues.push(say.unmodelledKey(source, "Match", value));
  reportSections(file, (section) => NETDEV_SECTIONS.has(section));
  const isIndependent =
    takeBoolean(joinedSettings(file, "VXLAN", "Tunnel", "Xfrm"), "Independent")?.value === true;
  return {
    name: name.value,
    kind: kind.value,
    source: name.source,
    mtu: takeMtu(netdev),
    mac: takeText(netdev, "MACAddress")?.value === "none" ? null : takeOwnMac(netdev),
    stackedBy: isIndependent ? null : (STACKED_KINDS.get(kind.value) ?? null),
    own: parseOwn(file, { name, kind }),
    attributes: parseNetdevAttributes(file, kind.value),
  };
}

/** Reads the name of a link; socket-util.c, ifname_valid_full. */
export function readLinkName(text: string): string | null {
  return /^[!-~]{1,15}$/.test(text) && !/[:/%]|^\d+$|^\.\.?$/.test(text) ? text : null;
}

function parseOwn(file: OpenFile, head: Head): NetdevOwn {
  switch (head.kind.value) {
    case "bridge":
      return parseBridge(joinedSettings(file, "Bridge"));
    case "bond": {
      const mode = takeChoice(joinedSettings(file, "Bond"), "Mode", BOND_MODES);
      return { kind: "ready", type: { kind: "bond", mode: mode?.value ?? "balance-rr" } };
    }
    case "dummy":
      return { kind: "ready", type: { kind: "dummy" } };
    case "tap":
      return { kind: "ready", type: { kind: "ethernet" } };
    case "vlan":
      return parseVlan(file, head);
    case "vxlan":
      return parseVxlan(file, head);
    case "vrf":
      return parseVrf(file, head);
    case "veth":
      return parsePair(file, head);
    case "wireguard":
      notModelled(file, head);
      return { kind: "wireguard", routes: parsePeerRoutes(file) };
    default:
      return parseOther(file, head);
  }
}

/** A MACVLAN link is an ordinary port on the segment that the fleet file wires it to. */
function parseOther(file: OpenFile, head: Head): NetdevOwn {
  const { name, kind } = head;
  const isWired = file.host?.ports.some((port) => port.name === name.value) ?? true;
  if (kind.value === "macvlan" && isWired) return { kind: "ready", type: { kind: "ethernet" } };
  if (STACKED_KINDS.has(kind.value) || OTHER_KINDS.has(kind.value)) return notModelled(file, head);
  file.issues.push(say.wrongValue(kind.source, "a netdev kind", "Kind", kind.value));
  return { kind: "incomplete" };
}

/** Traffic sent by such a link is unknown; the rest of the host stays known. */
function notModelled(file: OpenFile, { name, kind }: Head, detail = ""): NetdevOwn {
  file.issues.push({
    ...say.netdevKind(kind.source, kind.value, name.value, detail),
    concerns: "route",
  });
  return { kind: "ready", type: { kind: "other", name: kind.value } };
}

function incomplete(file: OpenFile, { name }: Head, key: string, section: string): NetdevOwn {
  file.issues.push(say.missingKey(name.source, key, section, ` for \`${name.value}\``));
  return { kind: "incomplete" };
}

function parseBridge(bridge: Settings | null): NetdevOwn {
  const isVlanAware = takeBoolean(bridge, "VLANFiltering")?.value ?? false;
  const pvid = takeParsed(bridge, "DefaultPVID", "a VLAN ID from 1 to 4094, or `none`", readPvid)?.value ?? 1;
  if (isVlanAware) reportServiceTags(bridge, "VLANProtocol");
  return { kind: "bridge", isVlanAware, defaultPvid: pvid === "none" ? null : pvid };
}

function reportServiceTags(settings: Settings | null, key: string): void {
  const protocol = takeText(settings, key);
  if (settings !== null && protocol?.value.toLowerCase() === "802.1ad")
    settings.issues.push(say.unmodelledKey(protocol.source, settings.section, `${key}=${protocol.value}`));
}

function parseVlan(file: OpenFile, head: Head): NetdevOwn {
  const vlan = joinedSettings(file, "VLAN");
  const id = takeNumber(vlan, "Id", 0, 4094);
  reportServiceTags(vlan, "Protocol");
  return id === null ? incomplete(file, head, "Id", "VLAN") : { kind: "vlan", id: id.value };
}

const ALL_STATIONS = mac([0, 0, 0, 0, 0, 0]);

function parseVxlan(file: OpenFile, head: Head): NetdevOwn {
  const vxlan = joinedSettings(file, "VXLAN");
  const id = takeNumber(vxlan, "VNI", 0, 2 ** 24 - 1) ?? takeNumber(vxlan, "Id", 0, 2 ** 24 - 1);
  const odd = vxlan?.entries.find(({ key, value }) => {
    if (key === "Local" || key === "Remote") return value !== "" && parseIPv4(value) === null;
    return ["Group", "External", "GenericProtocolExtension"].includes(key) && readBoolean(value) !== false;
  });
  if (odd !== undefined) return notModelled(file, head, ` with \`${odd.key}=${odd.value}\``);
  if (id === null) return incomplete(file, head, "VNI", "VXLAN");
  const remote = takeParsed(vxlan, "Remote", "an IPv4 address", parseIPv4);
  const type: Extract<LinkType, { kind: "vxlan" }> = {
    kind: "vxlan",
    id: id.value,
    local: takeParsed(vxlan, "Local", "an IPv4 address", parseIPv4)?.value ?? null,
    lower: null,
    port: takeNumber(vxlan, "DestinationPort", 1, 65535)?.value ?? VXLAN_PORT,
    isLearning: takeBoolean(vxlan, "MacLearning")?.value ?? true,
  };
  return {
    kind: "vxlan",
    type,
    remote: remote && { value: { ip: remote.value, mac: ALL_STATIONS }, source: remote.source },
  };
}

function parseVrf(file: OpenFile, head: Head): NetdevOwn {
  const vrf = joinedSettings(file, "VRF");
  const table = takeTable(vrf, "Table") ?? takeTable(vrf, "TableId");
  if (table === null) return incomplete(file, head, "Table", "VRF");
  return { kind: "vrf", table: table.value };
}

function parsePair(file: OpenFile, head: Head): NetdevOwn {
  const peer = takeParsed(
    joinedSettings(file, "Peer"),
    "Name",
    "a name of at most 15 characters",
    readLinkName,
  );
  if (peer === null) return incomplete(file, head, "Name", "Peer");
  file.issues.push(say.virtualEthernet(head.name.source, head.name.value, peer.value));
  return { kind: "veth", peer: peer.value };
}

/** With `RouteTable=`, of the link or of a peer, networkd routes the `AllowedIPs=`; systemd.netdev(5). */
function parsePeerRoutes(file: OpenFile): readonly DeclaredRoute[] {
  const own = joinedSettings(file, "WireGuard");
  return eachSettings(file, "WireGuardPeer").flatMap((peer) => {
    const deciding = (key: string): Settings | null => (takeText(peer, key) === null ? own : peer);
    if (readBoolean(takeText(deciding("RouteTable"), "RouteTable")?.value ?? "no") === false) return [];
    const table = takeTable(deciding("RouteTable"), "RouteTable")?.value ?? null;
    const metric = takeNumber(deciding("RouteMetric"), "RouteMetric")?.value ?? 0;
    return takeAll(table === null ? null : peer, "AllowedIPs").flatMap(({ value, source }) =>
      value
        .split(/[\s,]+/)
        .flatMap((word) => parseNetworkText(word) ?? [])
        .map((destination) => ({ destination, table, metric, source })),
    );
  });
}
