import {
  distinctBy,
  type Host,
  linkOf,
  MAIN_TABLE,
  networkOf,
  type Route,
  type Snapshot,
} from "#model/index.js";
import { contains, type Ip, offsetIp } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { type ProbedSide, topologyOf } from "#simulate/dataplane/index.js";

/** A link on which a host with firewall rules uses IPv6. */
export interface Ipv6Side extends Omit<ProbedSide, "other"> {
  /** A few addresses of its subnet: those of other hosts, or else a placeholder. */
  readonly neighbours: readonly Ip[];
  /** The routes of `main` that have a gateway on this link. */
  readonly routes: readonly Route[];
  readonly resolves: boolean;
}

const MAX_NEIGHBOURS = 8;

/** The links of an IPv6 view that are up and have a global address. Empty if the host has no rules. */
export function findIpv6Sides(snapshot: Snapshot, host: Host): readonly Ipv6Side[] {
  if (host.firewall === undefined) return [];
  const usable = host.addresses.filter(
    ({ scope, dad, origin }) => scope === "global" && !dad && origin !== "temporary",
  );
  return distinctBy(usable, ({ link }) => link).flatMap((address) => {
    const link = linkOf(host, address.link);
    if (!link?.isUp || link.type.kind === "loopback" || link.type.kind === "dummy" || isClusterLink(link))
      return [];
    const isNeighbour = (ip: Ip): boolean => ip !== address.ip && contains(networkOf(address), ip);
    const known = topologyOf(snapshot)
      .neighboursOf(host, link.name)
      .slice(0, MAX_NEIGHBOURS)
      .flatMap((member) => (member.host === host ? [] : member.host.addresses.map(({ ip }) => ip)))
      .filter(isNeighbour);
    return {
      link: link.name,
      own: address.ip,
      neighbours: known.length > 0 ? known : [offsetIp(address.ip, 0x1234)].filter(isNeighbour),
      routes: host.routes.filter(
        (route) => route.table === MAIN_TABLE && route.link === link.name && route.gateway !== null,
      ),
      resolves: link.mac !== null && !link.isNoArp,
    };
  });
}
