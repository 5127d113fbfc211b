import { type Host, mapHosts, type Snapshot } from "#model/index.js";

/** A network to come with the packet filters and WireGuard peers of the one that is: no command changes them, whatever the other side shows. */
export function keepFilters(now: Snapshot, target: Snapshot): Snapshot {
  return mapHosts(target, (host) => withFiltersOf(now.hosts.get(host.id), host));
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
