import { type DnsEndpoint, dnsPortOf, parseSystemdServer } from "#model/dns/index.js";
import { type HostId, listRemoteServers } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { findLooseFiles, isResolverFile } from "#plan/guarded/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";

/** The DNS servers that a host uses now, by whether it still does after the change. */
export type HostDnsServers = Readonly<Record<"kept" | "dropped", readonly DnsEndpoint[]>>;

/** Compares a host's settings. With a new resolv.conf, no server counts as kept: its guarded step tests them. */
export function indexDnsServers(ends: OpenedChange): (host: HostId) => HostDnsServers {
  const { before, after } = ends;
  let loose: ReturnType<typeof findLooseFiles> | undefined;
  return (host) => {
    const stated = listRemoteServers(before.configurations.get(host)?.dns);
    const asked = before.snapshot.hosts.get(host)?.dnsServers;
    const used =
      asked?.flatMap(({ address, answers }) => (answers ? (parseSystemdServer(address) ?? []) : [])) ??
      stated;
    if (used.length === 0) return { kept: [], dropped: [] };
    loose ??= findLooseFiles(ends, "none");
    const files = ends.requested.get(host)?.files ?? loose.get(host) ?? [];
    const later = listRemoteServers(after.configurations.get(host)?.dns);
    const dropped = files.some(isResolverFile) ? used : without(stated, later);
    return { dropped, kept: without(used, dropped) };
  };
}

function without(servers: readonly DnsEndpoint[], others: readonly DnsEndpoint[]): readonly DnsEndpoint[] {
  return servers.filter(
    (server) => !others.some((other) => isDnsServerAt(other, server.ip, dnsPortOf(server).number)),
  );
}

/** Whether queries to a server go to this address and port. */
export function isDnsServerAt(server: DnsEndpoint, ip: Ip, port: number | null): boolean {
  return server.ip === ip && dnsPortOf(server).number === port;
}
