import { familyOfText, readIn } from "#formats/reading/index.js";
import { readBoolean } from "#formats/systemd/index.js";
import { parseIPv4, parseIp } from "#model/ip/index.js";
import type { BridgeVlans, NetworkDocument } from "./document.js";
import { NO_KEYS } from "./known-keys.js";
import { say } from "./messages.js";
import {
  closeSettings,
  eachSettings,
  joinedSettings,
  type OpenFile,
  readMac,
  takeList,
  takeParsed,
  takeText,
} from "./settings.js";

const RANGE = "a VLAN ID from 1 to 4094, or a range of IDs";

/** Reads the `[BridgeVLAN]` sections; null if they set nothing. */
export function parseBridgeVlans(file: OpenFile): BridgeVlans | null {
  const settings = joinedSettings(file, "BridgeVLAN");
  const ranges = (key: string): BridgeVlans["tagged"] =>
    takeList(settings, key, RANGE, readRange).map(({ value }) => value);
  const [tagged, untagged] = [ranges("VLAN"), ranges("EgressUntagged")];
  const pvid = takeParsed(settings, "PVID", "a VLAN ID from 1 to 4094, or `no`", readPvid)?.value ?? "kept";
  closeSettings(settings, NO_KEYS);
  if (settings === null || (tagged.length + untagged.length === 0 && pvid === "kept")) return null;
  return { tagged, untagged, pvid, source: settings.source };
}

function readRange(text: string): readonly [number, number] | null {
  const [, first, last = first] = /^(\d{1,4})(?:-(\d{1,4}))?$/.exec(text) ?? [];
  const range = [Number(first), Number(last)] as const;
  return range[0] >= 1 && range[0] <= range[1] && range[1] <= 4094 ? range : null;
}

/** Reads a port's PVID, which may be none. */
export function readPvid(text: string): number | "none" | null {
  if (text === "none" || readBoolean(text) === false) return "none";
  return text.includes("-") ? null : (readRange(text)?.[0] ?? null);
}

/** Reads the `[Neighbor]` sections. */
export function parseNeighbours(file: OpenFile): NetworkDocument["neighbours"] {
  return eachSettings(file, "Neighbor").flatMap((settings) => {
    const key = takeText(settings, "MACAddress") === null ? "LinkLayerAddress" : "MACAddress";
    // The link-layer address of a tunnel is an IP address, and no tunnel is modelled.
    const isOfTunnel = parseIp(takeText(settings, key)?.value ?? "") !== null;
    if (isOfTunnel) return [];
    const { ip, mac } = readIn(familyOfText(takeText(settings, "Address")?.value ?? ""), file.issues, () => ({
      ip: takeParsed(settings, "Address", "an address without a prefix length", parseIp),
      mac: takeParsed(settings, key, "a MAC address", readMac),
    }));
    closeSettings(settings, NO_KEYS);
    return ip === null || mac === null
      ? []
      : [{ value: { ip: ip.value, mac: mac.value }, source: settings.source }];
  });
}

/** Reads the `[BridgeFDB]` sections that give a VXLAN link a remote end; others are not modelled. */
export function parseRemotes(file: OpenFile): NetworkDocument["remotes"] {
  return eachSettings(file, "BridgeFDB").flatMap((settings) => {
    const mac = readMac(takeText(settings, "MACAddress")?.value ?? "");
    const ip = parseIPv4(takeText(settings, "Destination")?.value ?? "");
    if (mac !== null && ip !== null && settings.entries.length === 2)
      return [{ value: { ip, mac }, source: settings.source }];
    const found = settings.entries.map(({ key, value }) => `${key}=${value}`).join(" ");
    file.issues.push(say.unmodelledKey(settings.source, "BridgeFDB", found));
    return [];
  });
}
