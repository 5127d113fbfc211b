import { fixedIpv6, type HostId, type LinkName, linkOf, linkSysctl } from "#model/index.js";
import { formatIp, IPV6, type Ip, linkLocalOf, moveIp, networkPart } from "#model/ip/index.js";
import { listExpiring, type NetworkEnds } from "#plan/planner/index.js";

/**
 * The IPv6 addresses that hosts got from router advertisements and stop asking for or making, each with why. Lifetimes do not run out in the
 * model, so no simulated packet is lost.
 */
export function findEndedAddresses({ before, after }: NetworkEnds): ReadonlyMap<Ip, string> {
  const ended = [...before.snapshot.hosts.values()].flatMap((now) => {
    const learnt = now.ipv6?.addresses.filter(({ origin }) => origin === "dynamic") ?? [];
    const then = after.snapshot.hosts.get(now.id);
    if (learnt.length === 0 || then === undefined) return [];
    const isSwitchedOff = ({ configurations, snapshot }: typeof before, name: LinkName): boolean => {
      const sysctls = snapshot.hosts.get(now.id)?.ipv6?.sysctls;
      if (sysctls !== undefined && linkSysctl(sysctls, name, "disable_ipv6") !== 0) return true;
      return (configurations.get(now.id)?.ipv6Switches ?? []).some(
        ({ link, isOn }) => link === name && !isOn,
      );
    };
    const expiring = new Set(listExpiring(now, then).map(({ ip }) => ip));
    const fixed = new Set(fixedIpv6(then).map(({ ip }) => ip));
    return learnt.flatMap(({ ip, link, length }) => {
      const isEnded = expiring.has(ip) || (isSwitchedOff(after, link) && !isSwitchedOff(before, link));
      const cause =
        isEnded || length === IPV6.bits ? null : findOtherIdentity({ before, after }, now.id, link, ip);
      if (fixed.has(ip) || (!isEnded && cause === null)) return [];
      const why = `\`${now.id}\` no longer gets \`${formatIp(ip)}\` from router advertisements${cause === null ? "" : `, because ${cause}`}`;
      return [[ip, why] as const];
    });
  });
  return new Map(ended);
}

/** Why a link makes another address than `ip` from the same prefix; null if it does not. Without `ip`, its kind is not known. */
export function findOtherIdentity(
  { before, after }: NetworkEnds,
  id: HostId,
  name: LinkName,
  ip: Ip | null,
): string | null {
  const [was, is] = [before, after].map(({ snapshot, configurations }) => {
    const host = snapshot.hosts.get(id);
    const identity = configurations.get(id)?.identities?.find(({ link }) => link === name);
    return { mac: host && linkOf(host, name)?.mac, ...identity };
  });
  if (was === undefined || is === undefined) return null;
  // If the address is known, it shows by itself whether it was made from the MAC address (EUI-64), whatever the files
  // say.
  const isOfMac =
    ip === null
      ? was.mode === "mac"
      : was.mac && moveIp(linkLocalOf(was.mac), 64, networkPart(ip, 64)) === ip;
  if (is.mode && is.mode !== was.mode && (is.mode === "mac") !== Boolean(isOfMac))
    return "its `addr-gen-mode` changes";
  if (isOfMac) return is.mac && is.mac !== was.mac ? "its MAC address changes" : null;
  return was.seed !== undefined && is.seed !== undefined && was.seed !== is.seed
    ? `the \`${is.key}\` of its profile changes, from which NetworkManager derives it`
    : null;
}
