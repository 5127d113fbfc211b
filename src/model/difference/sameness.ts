import {
  areHostsSame,
  describeHostDifference,
  diffHosts,
  type Host,
  type Ignored,
  isSameList,
  isSameValue,
  type Link,
  linkOf,
  type OwnedPart,
  ownedPart,
  soleRouteChange,
  viewOf,
  withAttributes,
} from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import { withMacsOf } from "./known-macs.js";
import { plannedIpv6 } from "./planned-ipv6.js";

/** What a plan has no step for, because the kernel derives it or it moves no packet. Any other difference needs one, or there is no plan. */
export const NOT_PLANNED = {
  kinds: ["order"],
  fields: {
    link: ["hasCarrier", "permanentMac", "bondState", "isNoArp"],
    address: ["isSecondary", "broadcast", "hasNoPrefixRoute", "dad"],
    route: ["isDead"],
    fdb: ["isPermanent", "isStatic", "isSticky"],
  },
  learnt: true,
  foreignSysctls: true,
} as const satisfies Ignored;

/** Whether a host holds what the target does, so that no step is left. */
export function holdsTarget(host: Host, target: Host): boolean {
  const family = familyOfOtherRoutes(host, target);
  if (family && isRestored(viewOf(host, family).routes, viewOf(target, family).routes)) return true;
  if (!areHostsSame(host, comparable(host, target), NOT_PLANNED)) return false;
  const views = plannedIpv6(host, target);
  return views === null || areHostsSame(views[0], comparable(...views), SHARED_WITH_IPV4);
}

/** Shorter tables cost too little for a shortcut. */
const MANY_ROUTES = 32;

/** If two stages share all their values but the long routing table of one family, that family; otherwise null. */
export function familyOfOtherRoutes(host: Host, other: Host): Family | null {
  if (host.ipv6 === other.ipv6)
    return host.routes.length >= MANY_ROUTES && sharesAllBut("routes", host, other) ? IPV4 : null;
  if (!host.ipv6 || !other.ipv6 || host.ipv6.routes.length < MANY_ROUTES) return null;
  return sharesAllBut("ipv6", host, other) && sharesAllBut("routes", host.ipv6, other.ipv6) ? IPV6 : null;
}

function sharesAllBut<T extends object>(field: keyof T, one: T, other: T): boolean {
  for (const key in one) if (key !== field && one[key] !== other[key]) return false;
  for (const key in other) if (!(key in one)) return false;
  return true;
}

/** Whether two tables share all their routes but at most one, which is equal. */
function isRestored(routes: Host["routes"], others: Host["routes"]): boolean {
  if (isSameList(routes, others)) return true;
  const change = soleRouteChange(routes, others);
  if (change === null) return false;
  return (
    change.added[0]?.protocol === change.removed[0]?.protocol && isSameValue(change.added, change.removed)
  );
}

const SHARED_WITH_IPV4: Ignored = { ...NOT_PLANNED, kinds: [...NOT_PLANNED.kinds, "link", "fdb"] };

/** One line for each thing the host lacks or has extra compared with the target; empty if they match. */
export function describeDifference(host: Host, target: Host): readonly string[] {
  const views = plannedIpv6(host, target);
  const ofIpv6 = views === null ? [] : diffHosts(views[0], comparable(...views), SHARED_WITH_IPV4);
  return [
    ...diffHosts(host, comparable(host, target), NOT_PLANNED).map(describeHostDifference),
    ...ofIpv6.map((difference) => `${describeHostDifference(difference)} (IPv6)`),
  ];
}

/** `holdsTarget` for the part of a host that other software owns. */
export function isSamePart(host: Host, one: OwnedPart, other: OwnedPart): boolean {
  if (sharesItems(one, other)) return true;
  const { overlay: _, ...rest } = host;
  return areHostsSame({ ...rest, ...one }, { ...rest, ...other }, NOT_OF_OWNERS);
}

/** Whether both consist of the very same values, so that nothing needs comparing. */
export function sharesItems(one: OwnedPart, other: OwnedPart): boolean {
  return one.overlay === other.overlay && LISTS.every((list) => isSameList<unknown>(one[list], other[list]));
}

const LISTS = ["links", "addresses", "routes", "rules", "neighbours", "fdb"] as const;

/** Software gives its interfaces and routes the attributes that it likes. */
const NOT_OF_OWNERS: Ignored = {
  ...NOT_PLANNED,
  fields: {
    ...NOT_PLANNED.fields,
    link: [...NOT_PLANNED.fields.link, "attributes"],
    route: [...NOT_PLANNED.fields.route, "options"],
  },
};

function comparable(host: Host, desired: Host): Host {
  const target = withOpenMacs(host, desired);
  if (host.owners === undefined || target.owners === undefined) return target;
  return withOwnedAttributes(host, withMacsOf(host, target));
}

/** A bridge or bond that never had a port has no MAC address in the model, so any will do. */
function withOpenMacs(host: Host, target: Host): Host {
  const isOpen = ({ type, mac }: Link): boolean =>
    mac === null && (type.kind === "bridge" || type.kind === "bond");
  if (host.links === target.links || !target.links.some(isOpen)) return target;
  const links = target.links.map((link) =>
    isOpen(link) ? { ...link, mac: linkOf(host, link.name)?.mac ?? null } : link,
  );
  return { ...target, links };
}

function withOwnedAttributes(host: Host, target: Host): Host {
  const differs = (link: Link): boolean => link.attributes !== linkOf(host, link.name)?.attributes;
  if (host.links === target.links || !target.links.some(differs)) return target;
  const owned = new Set(ownedPart(target).links);
  const links = target.links.map((link) =>
    owned.has(link) ? withAttributes(link, linkOf(host, link.name)?.attributes ?? {}) : link,
  );
  return { ...target, links };
}
