import {
  changeViews,
  configuredAddresses,
  familyOfHost,
  type Host,
  isSameValue,
  type Link,
  type LinkName,
  linkOf,
  linkOfSysctl,
  linksBelow,
  ownedPart,
  viewOf,
} from "#model/index.js";

/** For each interface that gives up its addresses, the one that takes them over. */
type Heirs = ReadonlyMap<LinkName, LinkName>;

/**
 * A host with the VLANs, bonds and bridges of its target, and otherwise as it is now: its addresses and routes have only moved to the
 * interfaces that take over, and no MTU has changed. The host itself if its interfaces stay, or if one goes without a successor.
 */
export function takeLinks(host: Host, target: Host): Host {
  const [old, next] = [ownLinksOf(host), ownLinksOf(target)];
  const isKept = (link: Link): boolean => isSameLink(link, linkOf(host, link.name));
  const heirs = old.length === next.length && next.every(isKept) ? null : findHeirs(host, target);
  if (heirs === null) return host;
  const rebuilt = new Set(next.flatMap((link) => (isKept(link) ? [] : link.name)));
  const links = [
    ...next.map((link) => ({ ...link, mtu: findPresentMtu(host, target, link) })),
    ...ownedPart(host).links.map((link) => moveTunnel(link, heirs)),
  ];
  return changeViews({ ...host, links }, (view) => ({
    ...moveToHeirs(view, heirs),
    sysctls: mixSysctls(view, viewOf(target, familyOfHost(view)), rebuilt),
  }));
}

/** The same with only the new VLANs of the target, or with all its interfaces but those. */
export function takeLayer(layer: "vlans" | "below-vlans"): typeof takeLinks {
  return (host, target) => {
    const isLater = ({ name, type }: Link): boolean =>
      type.kind !== "ethernet" &&
      linkOf(host, name) === null &&
      (type.kind === "vlan") !== (layer === "vlans");
    const later = ownLinksOf(target).filter(isLater);
    const below = new Map(
      later.map((link) => [link.name, linksBelow(target.links, link)[0]?.name ?? link.name]),
    );
    const links = target.links
      .filter(({ name }) => !below.has(name))
      .map((link) =>
        link.master !== null && below.has(link.master) ? (linkOf(host, link.name) ?? link) : link,
      );
    return takeLinks(
      host,
      changeViews({ ...target, links }, (view) => moveToHeirs(view, below)),
    );
  };
}

function ownLinksOf(host: Host): readonly Link[] {
  const owned = new Set(ownedPart(host).links);
  return host.links.filter((link) => !owned.has(link));
}

function isSameLink({ type, master, isUp }: Link, other: Link | null): boolean {
  return other !== null && isSameValue(type, other.type) && master === other.master && isUp === other.isUp;
}

/** null if an interface with addresses is removed, and no other takes its place. */
function findHeirs(host: Host, target: Host): Heirs | null {
  const heirs = new Map<LinkName, LinkName>();
  for (const link of ownLinksOf(host)) {
    if (!isAddressed(host, link)) continue;
    const heir = findHeir(host, target, link);
    if (heir !== undefined) heirs.set(link.name, heir);
    else if (linkOf(target, link.name) === null) return null;
  }
  return heirs;
}

/** The interface that gets one of its addresses. If the addresses change too, the only new one with addresses on the same NIC. */
function findHeir(host: Host, target: Host, link: Link): LinkName | undefined {
  if (isAddressed(target, link)) return link.name;
  const held = new Set(configuredAddresses(host).flatMap((each) => (each.link === link.name ? each.ip : [])));
  const holder = configuredAddresses(target).find(({ ip }) => held.has(ip));
  if (holder !== undefined) return holder.link;
  const stack = new Set([link, ...linksBelow(host.links, link)].map(({ name }) => name));
  const [heir, ...others] = target.links.filter(
    (other) =>
      isAddressed(target, other) &&
      !isAddressed(host, other) &&
      [other, ...linksBelow(target.links, other)].some(({ name }) => stack.has(name)),
  );
  return others.length === 0 ? heir?.name : undefined;
}

function isAddressed(host: Host, { name }: Link): boolean {
  return configuredAddresses(host).some(({ link }) => link === name);
}

/** A new interface gets the MTU of the NIC below it. A NIC that comes into use gets that of the others in its bond or bridge. */
function findPresentMtu(host: Host, target: Host, link: Link): number {
  const own = linkOf(host, link.name);
  if (own?.isUp) return own.mtu;
  const top = (link.master && linkOf(target, link.master)) || link;
  const inUse = linksBelow(target.links, top).flatMap(({ name }) => linkOf(host, name) ?? []);
  return Math.min(link.mtu, ...inUse.flatMap(({ isUp, mtu }) => (isUp ? mtu : [])));
}

function moveTunnel(link: Link, heirs: Heirs): Link {
  const { type } = link;
  const lower = type.kind === "vxlan" && type.lower !== null ? heirs.get(type.lower) : undefined;
  return type.kind !== "vxlan" || lower === undefined ? link : { ...link, type: { ...type, lower } };
}

function moveToHeirs(view: Host, heirs: Heirs): Host {
  const move = <T extends { readonly link: LinkName | null }>(item: T): T => {
    const link = item.link === null ? undefined : heirs.get(item.link);
    return link === undefined || link === item.link ? item : { ...item, link };
  };
  const { addresses, routes, neighbours, overlay, owners } = view;
  return {
    ...view,
    addresses: addresses.map(move),
    routes: routes
      .map(move)
      .map((each) => (each.nextHops ? { ...each, nextHops: each.nextHops.map(move) } : each)),
    neighbours: neighbours.map(move),
    ...(overlay && { overlay: move(overlay) }),
    ...(owners?.announced && { owners: { ...owners, announced: move(owners.announced) } }),
  };
}

/** An interface that is rebuilt starts with its new settings. */
function mixSysctls(view: Host, target: Host, rebuilt: ReadonlySet<LinkName | null>): Host["sysctls"] {
  const exists = (link: LinkName | null): boolean => link === null || linkOf(view, link) !== null;
  return new Map([
    ...[...view.sysctls].filter(([key]) => exists(linkOfSysctl(key)) && !rebuilt.has(linkOfSysctl(key))),
    ...[...target.sysctls].filter(([key]) => rebuilt.has(linkOfSysctl(key))),
  ]);
}
