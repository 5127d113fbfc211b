import { type HostId, hostId } from "#model/index.js";
import { formatIp, type Ip, type Mac, parseIPv4 } from "#model/ip/index.js";
import type { KnownFleet, KnownHost } from "./fleet-file/known-fleet.js";

/** Candidate names for a host, best first, and the data needed to find its existing name. */
export interface Nameable {
  readonly names: readonly string[];
  readonly macs: readonly Mac[];
  readonly ip: Ip | null;
  readonly isDevice: boolean;
}

/**
 * Names hosts and devices in order. Each gets the fleet file's name for the owner of one of its MAC addresses, or for a device that was
 * listed only by its address, or else the first unused name that is valid in a fleet file. Domains are stripped.
 */
export function chooseNames(all: readonly Nameable[], known: KnownFleet): readonly HostId[] {
  const taken = new Set<string>();
  const kept = all.map(({ macs, ip, isDevice }) => {
    const free = known.hosts.filter(({ name }) => !taken.has(name));
    const hasAddress = ({ addresses }: KnownHost): boolean =>
      isDevice && ip !== null && addresses.some((text) => text.startsWith(`${formatIp(ip)}/`));
    const host =
      free.find((one) => one.macs.some((mac) => macs.includes(mac))) ??
      free.find((one) => one.macs.length === 0 && hasAddress(one));
    if (host !== undefined) taken.add(host.name);
    return host?.name ?? null;
  });
  return all.map((one, index) => {
    const name = kept[index] ?? firstFree(one, taken);
    taken.add(name);
    return hostId(name);
  });
}

function firstFree({ names, ip, isDevice }: Nameable, taken: ReadonlySet<string>): string {
  const fallback = `${isDevice ? "device" : "host"}${ip === null ? "" : `-${formatIp(ip).replaceAll(/[.:]+/g, "-")}`}`;
  const good = names.flatMap((name) => plainName(name) ?? []);
  const free = good.find((name) => !taken.has(name));
  if (free !== undefined) return free;
  const base = good[0] ?? fallback;
  for (let number = 2; ; number += 1) {
    const name = number === 2 && good.length === 0 ? base : `${base}-${number}`;
    if (!taken.has(name)) return name;
  }
}

/** Follows the fleet file schema. Rejects addresses, and names that are meaningless or mean all hosts. */
function plainName(text: string): string | null {
  if (parseIPv4(text) !== null || text.includes(":")) return null;
  const name = text.split(".")[0] ?? "";
  const isGood = /^(?=.*[A-Za-z])[A-Za-z0-9][A-Za-z0-9_-]{0,62}$/.test(name);
  return isGood && !/^(?:any|localhost|openwrt)$/i.test(name) ? name : null;
}
