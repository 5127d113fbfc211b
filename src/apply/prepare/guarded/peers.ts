import { groupBy, type HostId, readSysctl, type Snapshot } from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";

/** Up to this many hosts, all pairs are measured at every gate. */
export const SMALL_FLEET = 16;

/** Of the servers, and of the networks' first hosts, this many are peers of every host. */
const MAX_HUBS = 5;

/**
 * The hosts that each host exchanges probes with, itself included. In a large fleet these are its two neighbours in each of its
 * networks, the first hosts of the largest networks, and its cluster's servers; so the number of pairs grows like that of the hosts.
 */
export function choosePeers(
  networks: ReadonlyMap<HostId, readonly string[]>,
  serversOf: (host: HostId) => readonly HostId[],
): ReadonlyMap<HostId, ReadonlySet<HostId>> {
  const hosts = [...networks.keys()];
  if (hosts.length <= SMALL_FLEET) return new Map(hosts.map((host) => [host, new Set(hosts)]));
  const peers = new Map(hosts.map((host) => [host, new Set([host])]));
  const join = (one: HostId, other: HostId): void => {
    peers.get(one)?.add(other);
    peers.get(other)?.add(one);
  };
  const places = [...networks].flatMap(([host, own]) =>
    [...new Set(own)].map((network) => ({ host, network })),
  );
  const rings = [...groupBy(places, ({ network }) => network).values()]
    .map((members) => members.map(({ host }) => host))
    .filter(({ length }) => length > 1)
    .sort((a, b) => b.length - a.length);
  for (const ring of [hosts, ...rings])
    for (const [index, host] of ring.entries()) join(host, ring.at(index - 1) ?? host);
  const hubs = rings.slice(0, MAX_HUBS).flatMap((ring) => ring.slice(0, 1));
  for (const host of hosts)
    for (const hub of [...hubs, ...serversOf(host).slice(0, MAX_HUBS)]) join(host, hub);
  return peers;
}

/** Whether a host routes or bridges for others, so that a change to it can break pairs that it is no end of. */
export function carriesOthers({ hosts, segments }: Snapshot, id: HostId): boolean {
  const host = hosts.get(id);
  if (host === undefined) return false;
  const cables = segments.flatMap(({ ports }) => ports.filter((port) => port.host === id));
  const isBridge = host.links.some((link) => link.type.kind === "bridge" && !isClusterLink(link));
  const isRouter = readSysctl(host.sysctls, "ip_forward") !== 0 && !host.links.some(isClusterLink);
  return isRouter || (isBridge && cables.length > 1);
}
