import { IPV6 } from "#model/ip/index.js";
import { familyOfHost, viewOf, withWholeView } from "../family-view.js";
import type { Host, OwnedPart, Route } from "../host.js";
import type { LinkName } from "../identifiers.js";
import { isSameList } from "../lists.js";
import { memoized } from "../memoized.js";
import { compareRoutes, isSameRoute, routesBeside } from "../route-order.js";
import { ownerOfAddress, ownerOfLink, ownerOfRoute, ownerOfRule, virtualAddressesOf } from "./owner.js";

/** Both parts of a host; together they are the whole. */
interface Split {
  /** What its configuration owns. */
  readonly own: OwnedPart;
  readonly owned: OwnedPart;
}

/** The part that commands may not touch: it changes when its owner acts. Empty if the host's owners are unknown. */
export function ownedPart(host: Host): OwnedPart {
  return split(host).owned;
}

/** A host with its own part unchanged and its owned part replaced. */
export function withOwnedPart(host: Host, owned: OwnedPart): Host {
  const { own, owned: old } = split(host);
  if (old === owned) return host;
  const links = [...own.links, ...owned.links];
  const place = new Map(links.map(({ name }, index) => [name, index]));
  const placeOf = (link: LinkName): number => place.get(link) ?? links.length;
  const { overlay: _, ...rest } = host;
  return {
    ...rest,
    ...(owned.overlay === undefined ? {} : { overlay: owned.overlay }),
    links: reuse(host.links, links),
    addresses: reuse(
      host.addresses,
      [...own.addresses, ...owned.addresses].sort((a, b) => placeOf(a.link) - placeOf(b.link)),
    ),
    routes: reuse(host.routes, mergeRoutes(host.routes, own.routes, owned.routes)),
    rules: reuse(
      host.rules,
      [...own.rules, ...owned.rules].sort((a, b) => a.priority - b.priority),
    ),
    neighbours: reuse(host.neighbours, [...own.neighbours, ...owned.neighbours]),
    fdb: reuse(host.fdb, [...own.fdb, ...owned.fdb]),
  };
}

/** Of the routes with one prefix and metric, the kernel uses the first. So an owner's route keeps its place among the host's own; a new one comes last. */
function mergeRoutes(
  old: readonly Route[],
  own: readonly Route[],
  owned: readonly Route[],
): readonly Route[] {
  const countOwnUpTo = (route: Route): number => {
    const slot = routesBeside(old, route).filter(({ metric }) => metric === route.metric);
    const end = slot.findIndex((other) => isSameRoute(other, route)) + 1 || slot.length;
    return routesBeside(own, route).filter((other) => slot.slice(0, end).includes(other)).length;
  };
  return [...own, ...owned].sort((a, b) => compareRoutes(a, b) || countOwnUpTo(a) - countOwnUpTo(b));
}

/** Comparisons and caches recognise an unchanged list by its identity. */
function reuse<T>(old: readonly T[], list: readonly T[]): readonly T[] {
  return isSameList(old, list) ? old : list;
}

/**
 * A host without what its CNI has set up, since it is unknown how that follows a change. Everything else that other software manages
 * stays.
 */
export function withoutPodNetwork(host: Host): Host {
  const bare = withoutInFamily(host);
  return host.owners?.ipv6 ? withWholeView(bare, withoutInFamily(viewOf(host, IPV6))) : bare;
}

function withoutInFamily(host: Host): Host {
  if (host.owners === undefined) return host;
  const { links, addresses, routes, rules, neighbours, fdb } = ownedPart(host);
  const laid = new Set(links.filter((link) => ownerOfLink(link) === "pod network").map(({ name }) => name));
  for (const { name, master } of links) if (master !== null && laid.has(master)) laid.add(name);
  const stays = ({ link }: { readonly link: LinkName | null }): boolean => link === null || !laid.has(link);
  const bare = withOwnedPart(host, {
    links: links.filter(({ name }) => !laid.has(name)),
    addresses: addresses.filter(stays),
    routes: routes.filter((route) => stays(route) && ownerOfRoute(route, host) !== "pod network"),
    rules: rules.filter((rule) => ownerOfRule(rule, host) !== "pod network"),
    neighbours: neighbours.filter(stays),
    fdb: fdb.filter(stays),
  });
  return { ...bare, owners: { ...host.owners, announced: null } };
}

/** Hosts never change, and each is asked about many times. */
const split = memoized(findSplit);

/** A part that holds nothing. */
export const EMPTY_PART: OwnedPart = {
  links: [],
  addresses: [],
  routes: [],
  rules: [],
  neighbours: [],
  fdb: [],
};

function findSplit(host: Host): Split {
  if (host.owners === undefined) return { own: host, owned: EMPTY_PART };
  const links = ownedLinks(host);
  const isOn = (link: LinkName | null): boolean => link !== null && links.has(link);
  const addresses = new Set(
    host.addresses.filter((each) => isOn(each.link) || ownerOfAddress(each, host) !== null),
  );
  const moving = new Set(virtualAddressesOf(host));
  const lists = {
    links: divide(host.links, ({ name }) => links.has(name)),
    addresses: divide(host.addresses, (each) => addresses.has(each)),
    routes: divide(
      host.routes,
      (route) =>
        isOn(route.link) ||
        ownerOfRoute(route, host) !== null ||
        (route.type === "local" &&
          route.destination.length === familyOfHost(host).bits &&
          moving.has(route.destination.address)),
    ),
    rules: divide(host.rules, (rule) => ownerOfRule(rule, host) !== null),
    neighbours: divide(host.neighbours, ({ link }) => isOn(link)),
    fdb: divide(host.fdb, ({ link, master }) => isOn(link) || isOn(master)),
  };
  const pick = (side: "kept" | "taken"): OwnedPart => ({
    links: lists.links[side],
    addresses: lists.addresses[side],
    routes: lists.routes[side],
    rules: lists.rules[side],
    neighbours: lists.neighbours[side],
    fdb: lists.fdb[side],
  });
  const { overlay } = host;
  return { own: pick("kept"), owned: overlay === undefined ? pick("taken") : { ...pick("taken"), overlay } };
}

/** A port of an owned bridge is owned with it: the other end of it is in a container. */
function ownedLinks({ links }: Host): ReadonlySet<LinkName> {
  const owned = new Set(links.filter((link) => ownerOfLink(link) !== null).map(({ name }) => name));
  const ports = links.filter(({ master }) => master !== null && owned.has(master));
  return new Set([...owned, ...ports.map(({ name }) => name)]);
}

function divide<T>(
  list: readonly T[],
  isTaken: (value: T) => boolean,
): { readonly kept: readonly T[]; readonly taken: readonly T[] } {
  const kept: T[] = [];
  const taken: T[] = [];
  for (const value of list) (isTaken(value) ? taken : kept).push(value);
  return { kept: taken.length === 0 ? list : kept, taken };
}
