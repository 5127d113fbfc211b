import { distinctBy, type HostId, networkOf, type Snapshot } from "#model/index.js";
import { contains, hostPart, type Ip, type Prefix, prefixKey } from "#model/ip/index.js";
import { movesOfQuorum, type Quorum, type QuorumEnd, type QuorumLink } from "#model/quorum/index.js";

interface Ends {
  readonly before: Snapshot;
  readonly after: Snapshot;
}

/** Adds the target of a cluster: what its edited file says, with each address that a host gives up replaced by its successor. */
export function aimQuorum(quorum: Quorum, ends: Ends, edited: readonly Quorum[] = []): Quorum {
  const stated =
    edited.find(({ kind, name }) => kind === quorum.kind && name === quorum.name)?.links ?? quorum.links;
  const front =
    stated === quorum.links ? undefined : stated.find(({ id }) => id === "public_network")?.networks;
  const target = stated.map((link) => {
    const old = quorum.links.find(({ id }) => id === link.id);
    const isEdited = String(link.networks?.map(prefixKey)) !== String(old?.networks?.map(prefixKey));
    const aimed = (old ?? link).ends.map((end) => {
      const wanted = { ...end, ip: link.ends.find(({ name }) => name === end.name)?.ip ?? end.ip };
      const followed = { ...end, ip: findSuccessor(wanted, ends) };
      const networks = link.id === "mon_host" ? front : isEdited && link.networks;
      return networks ? moveInto(networks, followed, ends.after) : followed;
    });
    return isEdited ? { ...link, ends: aimed } : followNetworks({ ...link, ends: aimed }, ends.after);
  });
  const isSame = target.length === quorum.links.length && movesOfQuorum({ ...quorum, target }).length === 0;
  return isSame ? quorum : { ...quorum, target };
}

/** Whether the host of an end has its address. */
export function holdsEnd(snapshot: Snapshot, { host, ip }: QuorumEnd): boolean {
  return addressesOf(snapshot, host).some((address) => address.ip === ip);
}

function addressesOf({ hosts }: Snapshot, host: HostId | null) {
  return (host && hosts.get(host)?.addresses) ?? [];
}

/** The address itself if it stays; else the only new one on its interface, with its host number, or at all. */
function findSuccessor(end: QuorumEnd, { before, after }: Ends): Ip | null {
  const old = addressesOf(before, end.host).find(({ ip }) => ip === end.ip);
  if (old === undefined || holdsEnd(after, end)) return end.ip;
  const added = addressesOf(after, end.host).filter(({ ip }) => !holdsEnd(before, { ...end, ip }));
  const choices = [
    added.filter(({ link }) => link === old.link),
    added.filter(({ ip }) => hostPart(ip, old.length) === hostPart(old.ip, old.length)),
    added,
  ];
  return choices.find(({ length }) => length === 1)?.[0]?.ip ?? null;
}

function moveInto(networks: readonly Prefix[], end: QuorumEnd, after: Snapshot): QuorumEnd {
  if (end.host === null) return end;
  const choices = [end.ip ?? [], addressesOf(after, end.host).map(({ ip }) => ip)].flat();
  return { ...end, ip: choices.find((ip) => networks.some((network) => contains(network, ip))) ?? null };
}

/** If addresses leave Ceph's networks, those must follow. */
function followNetworks(link: QuorumLink, after: Snapshot): QuorumLink {
  const { networks, ends } = link;
  if (networks === undefined) return link;
  const used = ends
    .flatMap((end) => addressesOf(after, end.host).filter(({ ip }) => ip === end.ip))
    .map((address) => networks.find((network) => contains(network, address.ip)) ?? networkOf(address));
  if (used.every((network) => networks.includes(network))) return link;
  const ordered = used.toSorted((a, b) => Number(networks.includes(a)) - Number(networks.includes(b)));
  return { ...link, networks: distinctBy(ordered, prefixKey) };
}
