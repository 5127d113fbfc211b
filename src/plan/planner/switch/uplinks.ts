import {
  addressesOfLink,
  type Host,
  type HostId,
  indexSockets,
  isTransientLink,
  type Link,
  type LinkName,
  leasesOf,
  linkOf,
  memoized,
  type Plug,
  type Segment,
  type SegmentId,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { type StackHop, walkStack } from "#model/stack/index.js";

/** Where the frames of an interface leave their host. */
export interface Uplink {
  readonly nic: LinkName;
  readonly segment: SegmentId;
  /** 0: untagged, or the native VLAN of a port that follows its host. */
  readonly tag: number;
}

/** An interface of the target that depends on a NIC and tag which carry none of its host's traffic now. */
export interface NewUplink extends Uplink {
  readonly host: HostId;
  readonly link: LinkName;
}

/** The uplinks that no file and no working flow vouches for. Those of a bridge without an address serve guests. */
export function findNewUplinks(before: Snapshot, after: Snapshot, id: HostId): readonly NewUplink[] {
  const [start, target] = [before.hosts.get(id), after.hosts.get(id)];
  if (start === undefined || target === undefined) return [];
  const keyOf = ({ nic, tag }: Uplink): string => `${nic} ${tag}`;
  const usedBy = (links: readonly Link[]): ReadonlySet<string> =>
    new Set(links.flatMap((link) => uplinksOf(start, link, before.segments).map(keyOf)));
  const [byAny, byHost] = [
    usedBy(usersOf(start)),
    usedBy(start.links.filter((link) => isAddressed(start, link))),
  ];
  return usersOf(target).flatMap((link) => {
    const used = isAddressed(target, link) ? byHost : byAny;
    const uplinks = uplinksOf(target, link, after.segments);
    const kept = uplinks.filter((uplink) => used.has(keyOf(uplink)));
    // A bridge that keeps its uplink does not depend on a further port. Its neighbours could answer there only through a loop.
    const isKnown = ({ nic, segment, tag }: Uplink): boolean =>
      kept.some((other) =>
        other.segment === segment ? other.tag === tag : !isBondedWith(target, nic, other.nic),
      );
    return uplinks.flatMap((uplink) => (isKnown(uplink) ? [] : { ...uplink, host: id, link: link.name }));
  });
}

function isBondedWith(host: Host, nic: LinkName, other: LinkName): boolean {
  const master = linkOf(host, nic)?.master ?? null;
  return (
    master !== null && master === linkOf(host, other)?.master && linkOf(host, master)?.type.kind === "bond"
  );
}

/** The interfaces through which a host or its guests use the network. */
export function usersOf(host: Host): readonly Link[] {
  return host.links.filter(
    (link) => !isClusterLink(link) && (link.type.kind === "bridge" || isAddressed(host, link)),
  );
}

function isAddressed(host: Host, { name }: Link): boolean {
  const hasIpv6 =
    host.ipv6 !== undefined && addressesOfLink(viewOf(host, IPV6), name).some(({ origin }) => !origin);
  return (
    hasIpv6 || addressesOfLink(host, name).length > 0 || leasesOf(host).some(({ link }) => link === name)
  );
}

/** Follows an interface down to its wired NICs. Of stacked tags, a switch sees only the outer one. */
export function uplinksOf(host: Host, top: Link, segments: readonly Segment[]): readonly Uplink[] {
  const sockets = socketsOf(segments);
  const socketOf = (hop: StackHop | null): Plug | null =>
    hop && (sockets.get(`${host.id} ${hop.link.name}`) ?? socketOf(hop.above));
  return walkStack(host, top, ({ link }) => !isTransientLink(link.name)).flatMap((hop) => {
    const { link, tag } = hop;
    const socket = link.type.kind === "ethernet" ? socketOf(hop) : null;
    if (socket === null || tag === null) return [];
    return {
      nic: link.name,
      segment: socket.segment,
      tag: socket.followsHost && tag === socket.vlan ? 0 : tag,
    };
  });
}

const socketsOf = memoized(indexSockets);
