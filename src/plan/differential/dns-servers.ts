import { cached, type HostId } from "#model/index.js";
import { type Ip, parseIp } from "#model/ip/index.js";
import { findLooseFiles, isResolverFile } from "#plan/guarded/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { listStatedServers } from "#plan/review/index.js";
import type { Network } from "#simulate/boot/index.js";

/** The DNS servers that a host uses now, by whether it still does after the change. */
export type DnsServersOf = (host: HostId) => Readonly<Record<"kept" | "dropped", readonly Ip[]>>;

/** Reads a host's files when it is first asked for. With a new resolv.conf, no server counts as kept: its guarded step tests them. */
export function indexDnsServers(ends: NetworkEnds): DnsServersOf {
  const { before, after } = ends;
  let loose: ReturnType<typeof findLooseFiles> | undefined;
  const read: DnsServersOf = (host) => {
    const stated = statedIn(before, host);
    const asked = before.snapshot.hosts.get(host)?.dnsServers;
    const used =
      asked?.flatMap(({ address, answers }) => (answers ? (parseIp(address) ?? []) : [])) ?? stated;
    if (used.length === 0) return { kept: [], dropped: [] };
    loose ??= findLooseFiles(ends, "none");
    const files = after.requested?.get(host)?.files ?? loose.get(host) ?? [];
    const later = statedIn(after, host);
    const dropped = files.some(isResolverFile) ? used : stated.filter((server) => !later.includes(server));
    return { dropped, kept: used.filter((server) => !dropped.includes(server)) };
  };
  const known = new Map<HostId, ReturnType<DnsServersOf>>();
  return (host) => cached(known, host, read);
}

function statedIn(network: Network, host: HostId): readonly Ip[] {
  const entry = network.fleet?.hosts.find(({ id }) => id === host);
  return entry === undefined ? [] : listStatedServers(network, entry).map(({ ip }) => ip);
}
