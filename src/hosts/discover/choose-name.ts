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

/** The names of hosts and devices, in their order. */
interface ChosenNames {
  readonly ids: readonly HostId[];
  readonly renamed: ReadonlyMap<string, string>;
}

/**
 * Names hosts and devices in order. Each gets the fleet file's name for the owner of one of its MAC addresses, or for a device that was
 * listed only by its address, or else the first unused name that is valid in a fleet file. Domains are stripped. A device that was named
 * after its address for want of a login gets a real name with its first login; `renamed` has those by their old names.
 */
export function chooseNames(all: readonly Nameable[], known: KnownFleet): ChosenNames {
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
  const renamed = new Map<string, string>();
  const ids = all.map((one, index) => {
    const old = kept[index] ?? null;
    const real = old === null ? undefined : findRealName(one, old, known, taken);
    if (old !== null && real !== undefined) renamed.set(old, real);
    const name = real ?? old ?? firstFree(one, taken);
    taken.add(name);
    return hostId(name);
  });
  return { ids, renamed };
}

function findRealName(
  one: Nameable,
  old: string,
  known: KnownFleet,
  taken: ReadonlySet<string>,
): string | undefined {
  const wasDevice = known.hosts.some(({ name, isDevice }) => name === old && isDevice);
  if (one.isDevice || !wasDevice || !/^device(?:-\d+){4}$/.test(old)) return undefined;
  return one.names
    .flatMap((name) => plainName(name) ?? [])
    .find((name) => !taken.has(name) && !known.hosts.some((host) => host.name === name));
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
