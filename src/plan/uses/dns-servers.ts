import { type DnsEndpoint, dnsPortOf, parseSystemdServer } from "#model/dns/index.js";
import { type HostId, holdsIp, listRemoteServers } from "#model/index.js";
import { type Ip, isLoopbackIp, isOnEveryLink } from "#model/ip/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import {
  findLooseFiles,
  isResolverFile,
  listLaterDnsServers,
  onlyResolvesNames,
} from "#plan/guarded/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { listNewAnswers } from "./answers.js";
import { listMovedNames } from "./host-names.js";
import { listLookups } from "./lookups.js";
import type { Use } from "./use.js";

/** The DNS servers that a host asks or forwards to now, by whether it still does after the change. */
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
    const [old = [], next = []] = [before, after].map(({ configurations }) =>
      listRemoteServers(configurations.get(host)?.dns, ["upstream"]),
    );
    const upstream = without(old, [...without(old, next), ...used]);
    if (used.length === 0) return { kept: upstream, dropped: [] };
    loose ??= findLooseFiles(ends, "none");
    const files = ends.requested.get(host)?.files ?? loose.get(host) ?? [];
    const later = listRemoteServers(after.configurations.get(host)?.dns);
    const dropped = files.some(isResolverFile) ? used : without(stated, later);
    return { dropped, kept: [...without(used, dropped), ...upstream] };
  };
}

/**
 * The hosts of the fleet that a change makes another host's DNS server, the lookups that it sends another way, and what its DHCP and DNS
 * servers and `/etc/hosts` start to answer. `served` has the same ends with their copied servers.
 */
export function listNewServers(ends: OpenedChange, served: NetworkEnds): readonly Use[] {
  const { before, after, requested } = ends;
  const loose = findLooseFiles(ends, "none");
  const filesOf = (host: HostId) => requested.get(host)?.files ?? loose.get(host) ?? [];
  let changed: ReturnType<typeof findChangedFiles> | undefined;
  const getsPrograms = (id: HostId): boolean => {
    changed ??= findChangedFiles(ends);
    return ![...filesOf(id), ...changed.filter(({ host }) => host === id)].every(
      ({ at }) => at !== null && onlyResolvesNames({ at }),
    );
  };
  const resolvers = (after.fleet?.hosts ?? []).flatMap((host) => {
    const [old = [], next = []] = [before, after].map((end) =>
      listRemoteServers(end.configurations.get(host.id)?.dns),
    );
    if (without(next, old).length === 0 && !filesOf(host.id).some(isResolverFile)) return [];
    const { all, added } = listLaterDnsServers(host, ends, filesOf(host.id));
    return added.flatMap((server): readonly Use[] => {
      if (isLoopbackIp(server.ip) || isOnEveryLink(server.ip)) return [];
      const owner = [...after.snapshot.hosts.values()].find((each) => holdsIp(each, server.ip))?.id;
      if (owner === undefined || owner === host.id) return [];
      const running = before.snapshot.hosts.get(owner);
      const mayStart = running === undefined || !holdsIp(running, server.ip) || getsPrograms(owner);
      const isOnly = without(all, [server]).length === 0;
      return [
        { kind: "resolver", host: host.id, server, owner, isOnly, mayStart, evidence: { kind: "dns" } },
      ];
    });
  });
  const names = (after.fleet?.hosts ?? []).flatMap(({ id }) =>
    listMovedNames(served, id, filesOf).map((use) => ({ ...use, getsPrograms })),
  );
  return [...resolvers, ...names, ...listLookups(served, filesOf), ...listNewAnswers(served, getsPrograms)];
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
