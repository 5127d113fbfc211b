import {
  findNodeLink,
  type Host,
  isFlannelLink,
  isFlannelVxlanName,
  type Link,
  type LinkName,
  linkOf,
  memoized,
  type OverlayTable,
  ownedPart,
  rowOf,
  withOwnedPart,
} from "#model/index.js";

/**
 * A node with the flannel backend that it has in another state, and otherwise as it is. The host itself if the backends are the same,
 * or if its pods have IPv6 too.
 */
export function takeBackend(host: Host, other: Host): Host {
  const [own, wanted, announced] = [host.overlay, other.overlay, host.owners?.announced];
  const settings = other.owners?.settings;
  if (!host.owners || settings?.kind !== "backend") return host;
  if (!own || !wanted || !announced || own.table.backend === wanted.table.backend || host.ipv6?.overlay)
    return host;
  // A tunnel's MTU follows that of the interface below it, which may differ between the two states.
  const growth = (findNodeLink(host)?.mtu ?? 0) - (findNodeLink(other)?.mtu ?? 0);
  const adapt = (link: Link): Link => {
    const model = isFlannelLink(link.name) ? linkOf(other, link.name) : null;
    if (model === null) return link;
    const { type } = link;
    const ends = type.kind === "vxlan" && { type: { ...type, local: announced.ip, lower: announced.link } };
    return { ...link, mtu: model.mtu + growth, ...ends };
  };
  const [held, desired] = [ownedPart(host), ownedPart(other)];
  const isTunnel = (name: LinkName | null): boolean => name !== null && isFlannelVxlanName(name);
  const swap = <T>(mine: readonly T[], theirs: readonly T[], linkOfItem: (item: T) => LinkName | null) => [
    ...theirs.filter((item) => isTunnel(linkOfItem(item))),
    ...mine.filter((item) => !isTunnel(linkOfItem(item))),
  ];
  return withOwnedPart(
    { ...host, owners: { ...host.owners, settings } },
    {
      ...held,
      links: swap(held.links, desired.links, ({ name }) => name).map(adapt),
      addresses: swap(held.addresses, desired.addresses, ({ link }) => link),
      routes: swap(held.routes, desired.routes, ({ link }) => link),
      overlay: {
        ...wanted,
        table: withAddressesOf(wanted.table)(own.table),
        link: wanted.table.backend === "vxlan" ? wanted.link : announced.link,
      },
    },
  );
}

/** All nodes of a cluster share one table. */
const withAddressesOf = memoized((table: OverlayTable) =>
  memoized(
    (other: OverlayTable): OverlayTable => ({
      ...table,
      nodes: table.nodes.map((node) => ({
        ...node,
        address: rowOf(other, node.host)?.address ?? node.address,
      })),
    }),
  ),
);
