import type { FdbEntry, Neighbour, Source } from "#model/index.js";
import { linkName } from "#model/index.js";
import { IPV6, isIPv6, isUnicastIp, parseMac } from "#model/ip/index.js";
import { say } from "./messages.js";
import { readIp } from "./read-address.js";
import type { FolderReading } from "./reading.js";
import type { RawFdbEntry, RawNeighbour } from "./schema.js";

/** Entries of `ip -j neigh show [proxy]` in the family of the reading, without those that IPv6 keeps for multicast groups and `::1`. */
export function readNeighbours(
  reading: FolderReading,
  raw: readonly RawNeighbour[],
  source: Source,
): Neighbour[] {
  return raw.flatMap((entry) => {
    const ip = readIp(reading, entry.dst, source);
    if (ip === null || (isIPv6(ip) && !isUnicastIp(ip))) return [];
    const isProxy = entry.proxy !== undefined;
    const state = (entry.state[0] ?? (isProxy ? "permanent" : "none")).toLowerCase();
    return { link: linkName(entry.dev), ip, mac: parseMac(entry.lladdr ?? ""), state, isProxy };
  });
}

/** The entries of `bridge -j fdb show` that are about unicast or flooding; a device's own multicast filter is no forwarding entry. */
export function readFdb(reading: FolderReading, raw: readonly RawFdbEntry[], source: Source): FdbEntry[] {
  return raw.flatMap((entry) => {
    const mac = parseMac(entry.mac);
    if (mac === null) reading.errors.push(say.badValue(source, "a MAC address", entry.mac));
    if (mac === null || isMulticast(mac)) return [];
    const ofRemote = entry.dst?.includes(":") ? { ...reading, family: IPV6 } : reading;
    return [
      {
        mac,
        link: linkName(entry.ifname),
        master: entry.master === undefined ? null : linkName(entry.master),
        vlan: entry.vlan ?? null,
        remote: readIp(ofRemote, entry.dst, source),
        ...permanence(entry),
      },
    ];
  });
}

function permanence({ state, flags }: RawFdbEntry): Pick<FdbEntry, "isPermanent" | "isStatic" | "isSticky"> {
  return {
    isPermanent: state === "permanent" || state === "static",
    ...(state === "static" ? { isStatic: true } : {}),
    ...(flags.includes("sticky") ? { isSticky: true } : {}),
  };
}

function isMulticast(mac: string): boolean {
  return (Number.parseInt(mac.slice(0, 2), 16) & 1) === 1;
}
