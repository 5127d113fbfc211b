import { fixedIpv6, type HostId, type LinkName, linkSysctl } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { listExpiring, type NetworkEnds } from "#plan/planner/index.js";

/**
 * The IPv6 addresses that hosts got from router advertisements and stop asking for, each with its host. Lifetimes do not run out in the
 * model, so no simulated packet is lost.
 */
export function findEndedAddresses({ before, after }: NetworkEnds): ReadonlyMap<Ip, HostId> {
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
    return learnt
      .filter(
        ({ ip, link }) => expiring.has(ip) || (isSwitchedOff(after, link) && !isSwitchedOff(before, link)),
      )
      .filter(({ ip }) => !fixed.has(ip))
      .map(({ ip }) => [ip, now.id] as const);
  });
  return new Map(ended);
}
