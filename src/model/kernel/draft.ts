import { EMPTY_IPV6 } from "../family-view.js";
import type { Address, FdbEntry, Host, Neighbour, Route, Rule } from "../host.js";
import type { LinkName } from "../identifiers.js";
import type { Link } from "../link.js";
import { firstPlace } from "../lists.js";
import { areRoutesOrdered, noteRoutesOrdered } from "../route-order.js";
import { canHalve, insertRow, placeBy, type Rows, replaceRows, rowsBy, rowsOf, setRow } from "./rows.js";

/**
 * A host while one operation or one boot changes it. It is private to one call, so its lists may be replaced and its copies changed;
 * the elements are the host's own and are never changed in place. A refused operation leaves it unchanged, except `address-last`.
 */
export interface Draft {
  readonly host: Host;
  readonly links: Rows<Link>;
  readonly addresses: Rows<Address>;
  readonly routes: Rows<Route>;
  rules: readonly Rule[];
  readonly neighbours: Rows<Neighbour>;
  readonly fdb: Rows<FdbEntry>;
  sysctls: ReadonlyMap<string, number>;
  /** The same sysctls, once they are a private copy. */
  ownSysctls: Map<string, number> | null;
  /** The same for IPv6, with the same `links` and `fdb`; null if the host has none. In the draft of an IPv6 view, IPv4 is empty. */
  ipv6: Draft | null;
  /** The changes of links that IPv6 has yet to follow. `now` is null for a deleted link. */
  readonly linkEvents: { readonly old: Link; readonly now: Link | null }[];
}

type Lists = Pick<Host, "addresses" | "routes" | "rules" | "neighbours" | "sysctls">;

/** A draft with no changes yet. */
export function draftOf(host: Host): Draft {
  const shared = { host, links: rowsOf(host.links), fdb: rowsOf(host.fdb) };
  const draft = draftWith(shared, host.isIpv6View ? EMPTY_IPV6 : host);
  const ipv6 = host.isIpv6View ? host : host.ipv6;
  if (ipv6 !== undefined) draft.ipv6 = draftWith(shared, ipv6);
  return draft;
}

/** Scanning so many costs no more than a binary search for each prefix length. */
const FEW_ROUTES = 64;

/** A draft of one family's lists. */
export function draftWith({ host, links, fdb }: Pick<Draft, "host" | "links" | "fdb">, lists: Lists): Draft {
  return {
    host,
    links,
    addresses: rowsOf(lists.addresses),
    routes: rowsOf(lists.routes, lists.routes.length > FEW_ROUTES ? areRoutesOrdered(lists.routes) : null),
    rules: lists.rules,
    neighbours: rowsOf(lists.neighbours),
    fdb,
    sysctls: lists.sysctls,
    ownSysctls: null,
    ipv6: null,
    linkEvents: [],
  };
}

/** The draft as a host, which ends the draft; the same value where nothing has changed. */
export function hostOf(draft: Draft): Host {
  const [links, fdb] = [draft.links.list, draft.fdb.list];
  const host =
    links === draft.host.links && fdb === draft.host.fdb ? draft.host : { ...draft.host, links, fdb };
  if (draft.ipv6 === null) return withLists(host, draft);
  if (host.isIpv6View) return withLists(host, draft.ipv6);
  const ipv6 = withLists(host.ipv6 ?? EMPTY_IPV6, draft.ipv6);
  return withLists(ipv6 === host.ipv6 ? host : { ...host, ipv6 }, draft);
}

function withLists<T extends Lists>(old: T, draft: Draft): T {
  const { rules, sysctls } = draft;
  const addresses = draft.addresses.list;
  const routes = draft.routes.list;
  const neighbours = draft.neighbours.list;
  if (draft.routes.isOrdered) noteRoutesOrdered(routes);
  const isSame =
    addresses === old.addresses &&
    routes === old.routes &&
    rules === old.rules &&
    neighbours === old.neighbours &&
    sysctls === old.sysctls;
  return isSame ? old : { ...old, addresses, routes, rules, neighbours, sysctls };
}

/** The link of that name, or null. */
export function findLink(draft: Draft, name: LinkName | null): Link | null {
  const place = name === null ? -1 : placeOfLink(draft, name);
  return place < 0 ? null : (draft.links.list[place] ?? null);
}

function placeOfLink(draft: Draft, name: LinkName): number {
  return placeBy(draft.links, nameOf, name);
}

function nameOf(link: Link): LinkName {
  return link.name;
}

/** The ports of a bridge, bond or VRF. */
export function portsOf(draft: Draft, master: LinkName | null): readonly Link[] {
  return master === null ? [] : rowsBy(draft.links, masterOf, master);
}

function masterOf(link: Link): LinkName | null {
  return link.master;
}

/** The table of the VRF that a link is or is a port of, else null; net/l3mdev/l3mdev.c, l3mdev_fib_table. */
export function vrfTableIn(draft: Draft, link: Link | null): number | null {
  const type = link?.type.kind === "vrf" ? link.type : findLink(draft, link?.master ?? null)?.type;
  return type?.kind === "vrf" ? type.table : null;
}

/** Adds a link after the others. */
export function appendLink(draft: Draft, link: Link): void {
  insertRow(draft.links, draft.links.list.length, link);
}

/** Changes some facts of the link that has this name. */
export function changeLink(draft: Draft, name: LinkName, change: Partial<Link>): void {
  const link = findLink(draft, name);
  if (link !== null) replaceLink(draft, { ...link, ...change });
}

/** Puts a link in the place of the one that has its name. */
export function replaceLink(draft: Draft, link: Link): void {
  const place = placeOfLink(draft, link.name);
  const old = draft.links.list[place];
  if (draft.ipv6 !== null && old !== undefined) draft.linkEvents.push({ old, now: link });
  setRow(draft.links, place, link);
}

/** The addresses of one link, in the kernel's order. */
export function addressesOn(draft: Draft, link: LinkName): readonly Address[] {
  const { list } = draft.addresses;
  const span = spanOfLink(draft, link);
  return span === null ? list.filter((address) => address.link === link) : list.slice(...span);
}

/**
 * Inserts an address after the given number of its link's addresses. A link's addresses are contiguous and follow those of earlier
 * links.
 */
export function insertAddress(draft: Draft, address: Address, behind: number): void {
  const start = spanOfLink(draft, address.link)?.[0] ?? gatherAddresses(draft, address.link);
  insertRow(draft.addresses, start + behind, address);
}

/** Where a link's addresses begin and end; null if they have to be searched for. */
function spanOfLink(draft: Draft, link: LinkName): readonly [number, number] | null {
  const placeOf = (address: Address): number => placeOfLink(draft, address.link);
  if (!canHalve(draft.addresses, (a, b) => placeOf(a) - placeOf(b))) return null;
  const { list } = draft.addresses;
  const place = placeOfLink(draft, link);
  if (place < 0) return null;
  return [firstPlace(list, (one) => placeOf(one) >= place), firstPlace(list, (one) => placeOf(one) > place)];
}

/** Moves a link's addresses between those of the links before and after it, and returns where they begin. */
function gatherAddresses(draft: Draft, link: LinkName): number {
  const place = placeOfLink(draft, link);
  const [before, onLink, behind]: [Address[], Address[], Address[]] = [[], [], []];
  for (const address of draft.addresses.list) {
    if (address.link === link) onLink.push(address);
    else (placeOfLink(draft, address.link) < place ? before : behind).push(address);
  }
  replaceRows(draft.addresses, before.concat(onLink, behind));
  return before.length;
}

/** Sets one sysctl. */
export function setSysctl(draft: Draft, key: string, value: number): void {
  if (draft.sysctls.get(key) === value) return;
  draft.ownSysctls ??= new Map(draft.sysctls);
  draft.sysctls = draft.ownSysctls.set(key, value);
}

/** Removes the sysctls of one link. */
export function forgetSysctls(draft: Draft, name: LinkName): void {
  const prefix = `conf.${name.replaceAll(".", "/")}.`;
  const kept = [...draft.sysctls].filter(([key]) => !key.startsWith(prefix));
  if (kept.length === draft.sysctls.size) return;
  draft.ownSysctls = new Map(kept);
  draft.sysctls = draft.ownSysctls;
}
