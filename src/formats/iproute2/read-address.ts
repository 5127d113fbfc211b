import { parseScope } from "#formats/reading/index.js";
import type { Address, Scope, Source } from "#model/index.js";
import { linkName } from "#model/index.js";
import {
  commonLength,
  familyOf,
  IPV6,
  type Ip,
  isLinkLocalIp,
  isLoopbackIp,
  networkPart,
  parseIp,
} from "#model/ip/index.js";
import { say } from "./messages.js";
import type { FolderReading } from "./reading.js";
import type { RawAddress, RawLink } from "./schema.js";

/** A scope as `ip` names it; /etc/iproute2/rt_scopes. An unrecognised scope is read as global and reported. */
export function readScope(reading: FolderReading, text: string, source: Source): Scope {
  const scope = parseScope(text);
  if (scope !== null) return scope;
  reading.unmodelled.push(say.unknownScope(source, text));
  return "global";
}

/** The addresses of all links, in the family of the reading. */
export function readAddresses(reading: FolderReading, links: readonly RawLink[], source: Source): Address[] {
  const wanted = reading.family === IPV6 ? "inet6" : "inet";
  return links.flatMap(({ ifname, addr_info: own }) =>
    own.flatMap((raw) => (raw.family === wanted && readAddress(reading, ifname, raw, source)) || []),
  );
}

function readAddress(reading: FolderReading, link: string, raw: RawAddress, source: Source): Address | null {
  const ip = readIp(reading, raw.local, source);
  const peer = readIp(reading, raw.address, source);
  const broadcast = readIp(reading, raw.broadcast, source);
  const { bits } = reading.family;
  if (!Number.isInteger(raw.prefixlen) || raw.prefixlen < 0 || raw.prefixlen > bits) {
    reading.errors.push(say.badValue(source, `a prefix length from 0 to ${bits}`, String(raw.prefixlen)));
    return null;
  }
  if (ip === null) return null;
  return {
    link: linkName(link),
    ip,
    length: raw.prefixlen,
    peer: peer === ip ? null : peer,
    broadcast,
    scope: readScope(reading, raw.scope, source),
    isSecondary: raw.secondary,
    hasNoPrefixRoute: raw.noprefixroute,
    ...(reading.family === IPV6 && readLife(raw, ip)),
    source,
  };
}

function readLife(raw: RawAddress, ip: Ip): Pick<Address, "isSecondary" | "origin" | "dad" | "isDeprecated"> {
  const origin = originOf(raw, ip);
  return {
    isSecondary: false,
    ...(origin && { origin }),
    ...((raw.dadfailed || raw.tentative) && { dad: raw.dadfailed ? "failed" : "tentative" }),
    ...(raw.deprecated && { isDeprecated: true }),
  };
}

/**
 * busybox calls a temporary address `secondary`: both are the same bit (include/uapi/linux/if_addr.h). A generated link-local address
 * fills its 64 bits, whether the kernel or NetworkManager made it; people choose short ones, such as `fe80::1`.
 */
function originOf({ temporary, secondary, dynamic, protocol }: RawAddress, ip: Ip): Address["origin"] {
  if (temporary || secondary) return "temporary";
  if (dynamic) return "dynamic";
  if (protocol === "static") return undefined;
  const isGenerated = isLinkLocalIp(ip) && commonLength(ip, networkPart(ip, 64)) < 96;
  return isGenerated || isLoopbackIp(ip) || protocol === "kernel_ll" ? "kernel" : undefined;
}

/** An address in the family of the reading; null if there is no text, or after an error was noted. */
export function readIp(reading: FolderReading, text: string | undefined, source: Source): Ip | null {
  if (text === undefined) return null;
  const ip = parseIp(text);
  if (ip !== null && familyOf(ip) === reading.family) return ip;
  reading.errors.push(say.badValue(source, `an ${reading.family.name} address`, text));
  return null;
}
