import { type Host, mapHosts, type Snapshot, viewOf, withView } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";

/** The target with the current network's firewalls and WireGuard peers. No command changes them, whatever the target shows. */
export function keepFilters(now: Snapshot, target: Snapshot): Snapshot {
  return mapHosts(target, (host) => {
    const old = now.hosts.get(host.id);
    const kept = withFiltersOf(old, host);
    return old?.ipv6 && kept.ipv6
      ? withView(kept, withFiltersOf(viewOf(old, IPV6), viewOf(kept, IPV6)))
      : kept;
  });
}

function withFiltersOf(now: Host | undefined, host: Host): Host {
  const { filter, firewall, wireguard, ...rest } = host;
  if (filter === now?.filter && firewall === now?.firewall && wireguard === now?.wireguard) return host;
  return {
    ...rest,
    ...(now?.filter === undefined ? {} : { filter: now.filter }),
    ...(now?.firewall === undefined ? {} : { firewall: now.firewall }),
    ...(now?.wireguard === undefined ? {} : { wireguard: now.wireguard }),
  };
}
