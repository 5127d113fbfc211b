import {
  addressesOfLink,
  cached,
  type Host,
  type HostId,
  indexSockets,
  isClusterLink,
  isTransientLink,
  type Link,
  type LinkName,
  leasesOf,
  linkOf,
  portsOfLink,
  type Segment,
  type SegmentId,
  type Snapshot,
  type Sockets,
} from "#model/index.js";

/** Where the frames of an interface leave their host. */
export interface Uplink {
  readonly nic: LinkName;
  readonly segment: SegmentId;
  /** 0: untagged. */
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
    const isKnown = ({ segment, tag }: Uplink): boolean =>
      uplinks.some((other) => other.segment === segment && other.tag === tag && used.has(keyOf(other)));
    return uplinks.flatMap((uplink) => (isKnown(uplink) ? [] : { ...uplink, host: id, link: link.name }));
  });
}

/** The interfaces through which a host or its guests use the network. */
export function usersOf(host: Host): readonly Link[] {
  return host.links.filter(
    (link) => !isClusterLink(link) && (link.type.kind === "bridge" || isAddressed(host, link)),
  );
}

function isAddressed(host: Host, { name }: Link): boolean {
  return addressesOfLink(host, name).length > 0 || leasesOf(host).some(({ link }) => link === name);
}

/** Follows an interface down to its wired NICs. Of stacked tags, a switch sees only the outer one. */
export function uplinksOf(host: Host, top: Link, segments: readonly Segment[]): readonly Uplink[] {
  const descend = (link: Link | null, tag: number | null, above?: SegmentId): readonly Uplink[] => {
    if (link === null || tag === null || !link.isUp || isTransientLink(link.name)) return [];
    const { name, type } = link;
    const segment = cached(INDEXES, segments, indexSockets).get(`${host.id} ${name}`)?.segment ?? above;
    if (type.kind === "vlan") return descend(linkOf(host, type.lower), type.id, segment);
    if (type.kind === "ethernet") return segment === undefined ? [] : [{ nic: name, segment, tag }];
    return portsOfLink(host, name).flatMap((port) => descend(port, tagBehind(link, port, tag), segment));
  };
  return descend(top, 0);
}

const INDEXES = new WeakMap<readonly Segment[], Sockets>();

/** The tag with which a master's own frame leaves a port; null if it does not. */
function tagBehind(master: Link, { bridgeVlans }: Link, tag: number): number | null {
  if (!filtersVlans(master) || bridgeVlans === undefined) return tag;
  const vlan = tag === 0 ? (master.bridgeVlans?.pvid ?? 1) : tag;
  if (bridgeVlans.untagged.includes(vlan)) return 0;
  return bridgeVlans.tagged.includes(vlan) ? vlan : null;
}

/** Whether a link is a VLAN-aware bridge. */
export function filtersVlans(link: Link | null): boolean {
  return link?.type.kind === "bridge" && link.type.isVlanAware;
}
