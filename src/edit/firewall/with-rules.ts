import {
  changeViews,
  type Host,
  type HostId,
  type Issue,
  mapHosts,
  tellNetworks,
  viewOf,
  withView,
} from "#model/index.js";
import { FAMILIES, type Family, IPV6 } from "#model/ip/index.js";
import { deriveFirewalls, type Network } from "#simulate/boot/index.js";

/** A network in which these hosts have the rules from these files instead of their own. */
export function withRulesOf(
  network: Network,
  configurations: Network["configurations"],
  hosts: readonly HostId[],
): Network {
  const { snapshot, fleet } = network;
  const bare = ({ firewall: _, filter: __, ...host }: Host): Host => {
    const issue = configurations
      .get(host.id)
      ?.issues.find(({ concerns, isOfIpv6 }: Issue) => concerns === "packet-filter" && !isOfIpv6);
    return issue === undefined ? host : { ...host, filter: { issue, seesBridged: true } };
  };
  const chosen = new Map(
    hosts.flatMap((id) => snapshot.hosts.get(id) ?? []).map((host) => [host.id, changeViews(host, bare)]),
  );
  const clusters = (fleet?.clusters ?? []).map((cluster) => tellNetworks(cluster, configurations));
  const loaded = deriveFirewalls(chosen, configurations, clusters).hosts;
  return { ...network, snapshot: { ...snapshot, hosts: new Map([...snapshot.hosts, ...loaded]) } };
}

/**
 * A start whose firewalls are unknown wherever those of the target are. An unknown firewall lacks the cluster's rules too, so a comparison
 * with a known one would show that pods are no longer masqueraded.
 */
export function shareUnread(start: Network, target: Network): Network {
  const share = (host: Host, family: Family): Host => {
    const later = target.snapshot.hosts.get(host.id);
    const filter = later && viewOf(later, family).filter;
    if (filter === undefined || (family === IPV6 && !host.ipv6)) return host;
    const { firewall: _, ...view } = viewOf(host, family);
    return withView(host, { ...view, filter });
  };
  return { ...start, snapshot: mapHosts(start.snapshot, (host) => FAMILIES.reduce(share, host)) };
}

/** The hosts that have rules in files in any of these networks. */
export function findRuledHosts(...networks: readonly Network[]): readonly HostId[] {
  const ids = networks.flatMap(({ configurations }) =>
    [...configurations].flatMap(([id, { rules }]) => (rules === undefined ? [] : [id])),
  );
  return [...new Set(ids)];
}
