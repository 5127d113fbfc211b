import type { Ip } from "#model/ip/index.js";
import type { Address, Host } from "../host.js";
import type { LinkName } from "../identifiers.js";

/**
 * The address of a link that flannel announces when it starts. Since 0.28 it skips deprecated ones, and prefers static to dynamic to
 * temporary ones; otherwise it takes the first (pkg/ip/iface.go, compareAddrs).
 */
export function flannelAddress({ addresses }: Host, name: LinkName | null | undefined): Address | undefined {
  const usable = addresses.filter(
    ({ link, scope, isDeprecated }) => link === name && scope === "global" && !isDeprecated,
  );
  return (
    usable.find(({ origin }) => origin === undefined) ??
    usable.find(({ origin }) => origin === "dynamic") ??
    usable[0]
  );
}

/**
 * The address of a link that flannel has announced under `host-gw`. In IPv6 each new address comes first, so it is the one in `gateways`,
 * if there is one.
 */
export function routedAddress(
  host: Host,
  name: LinkName | null | undefined,
  gateways: ReadonlySet<Ip>,
): Address | undefined {
  const [used, other] = host.addresses.filter(
    ({ link, ip, scope }) => link === name && scope === "global" && gateways.has(ip),
  );
  return used !== undefined && other === undefined ? used : flannelAddress(host, name);
}

/** The next hops of the IPv6 routes that flannel may have set: it gives them no protocol. */
export function findIpv6Gateways(hosts: Iterable<Host>): ReadonlySet<Ip> {
  const routes = [...hosts].flatMap((host) => (host.isIpv6View ? host : host.ipv6)?.routes ?? []);
  return new Set(routes.flatMap(({ protocol, gateway }) => (protocol === "boot" ? (gateway ?? []) : [])));
}
