import { type Host, type LinkName, linkOf, type Operation, sysctlKeys, sysctlValue } from "#model/index.js";
import { linkOfSysctl } from "../compare/sysctl-value.js";
import { isSysctlOn, linkSysctlKey } from "../sysctl.js";

/** Sysctls whose larger value drops or refuses more: they are raised last and lowered first. */
const RESTRICTIVE = /\.(?:rp_filter|arp_ignore|arp_announce|arp_filter|disable_ipv6|addr_gen_mode)$/;

/** The sysctls that come before the other commands of a host, or those that come after them. */
export function changeSysctls(state: Host, after: Host, when: "loosen" | "tighten"): readonly Operation[] {
  if (state.sysctls === after.sysctls) return [];
  const keys = sysctlKeys(state, after);
  return (state.isIpv6View ? keys.toSorted((a, b) => rankInIpv6(a) - rankInIpv6(b)) : keys).flatMap(
    (key): readonly Operation[] => {
      const [old, value] = [sysctlValue(state, key), sysctlValue(after, key)];
      if (old === value) return [];
      const isLoosening = RESTRICTIVE.test(key) ? strictness(key, value) < strictness(key, old) : value > old;
      return (isLoosening || preparesLink(state, key)) === (when === "loosen")
        ? [{ kind: "sysctl", key, value }]
        : [];
    },
  );
}

/** Forwarding drops advertised routes unless `accept_ra` is 2 by then. */
function rankInIpv6(key: string): number {
  return Number(key.endsWith(".forwarding"));
}

/** A link asks routers for IPv6 addresses as soon as it is up, so it needs its settings first. */
function preparesLink(state: Host, key: string): boolean {
  const link = state.isIpv6View ? linkOfSysctl(key) : null;
  return link !== null && linkOf(state, link)?.isUp !== true;
}

/** Of the values of `rp_filter` 1 is the strict one and 2 the loose one; Documentation/networking/ip-sysctl.rst. */
function strictness(key: string, value: number): number {
  return key.endsWith(".rp_filter") && value > 0 ? 3 - value : value;
}

/** The operations that make a link's secondary addresses outlive its primary; none if they already do. */
export function keepSecondaries({ sysctls }: Host, link: LinkName): readonly Operation[] {
  const name = "promote_secondaries";
  if (isSysctlOn(sysctls, link, name)) return [];
  return [{ kind: "sysctl", key: linkSysctlKey(link, name), value: 1 }];
}
