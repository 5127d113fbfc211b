import { type Ipv6Switch, linkSysctlKey } from "#model/index.js";
import { IPV6, isIPv6 } from "#model/ip/index.js";
import type { DeclaredAddress, DeclaredRoute, DeclaredSysctl } from "./declared-link.js";

type Switches = readonly Omit<Ipv6Switch, "link">[];

interface Addressed {
  readonly addresses: readonly DeclaredAddress[];
  readonly routes: readonly DeclaredRoute[];
}

/** Whether a link has an IPv6 address or route. */
export function hasStaticIpv6({ addresses, routes }: Addressed): boolean {
  return (
    addresses.some(({ ip }) => isIPv6(ip)) || routes.some(({ destination }) => isIPv6(destination.address))
  );
}

/**
 * The IPv6 sysctls that networkd sets on a link (networkd-sysctl.c). It always turns `accept_ra` off, and listens
 * itself. Here the kernel keeps listening unless the files refuse advertisements, because networkd does not yet manage a link that a plan
 * creates.
 */
export function ipv6Habits(
  link: string,
  { addresses }: Addressed,
  switches: Switches,
): readonly DeclaredSysctl[] {
  const address = addresses.find(({ ip }) => isIPv6(ip));
  const off = (name: Ipv6Switch["feature"]) =>
    switches.find(({ feature, isOn }) => feature === name && !isOn);
  const habits = [
    ["accept_ra", 0, off("accept-ra")],
    ["addr_gen_mode", 1, address && off("link-local")],
    ["disable_ipv6", 0, address],
  ] as const;
  return habits.flatMap(([key, value, cause]) =>
    cause
      ? { value: { key: linkSysctlKey(link, key), value }, source: cause.source, family: IPV6, isHabit: true }
      : [],
  );
}

/** Unless a file says otherwise, networkd takes advertisements where it has not itself turned forwarding on; systemd.network(5). */
export function listensToRouters(switches: Switches, isForwarding: boolean): boolean {
  return (
    switches.every(({ isOn }) => isOn) &&
    (!isForwarding || switches.some(({ feature }) => feature === "accept-ra"))
  );
}
