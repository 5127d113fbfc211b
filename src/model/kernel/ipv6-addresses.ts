import {
  hostPrefix,
  IPV6,
  type Ip,
  isLinkLocalIp,
  isLoopbackIp,
  isUnicastIp,
  prefix,
} from "#model/ip/index.js";
import { type Address, LOCAL_TABLE, MAIN_TABLE, type Route, type Scope } from "../host.js";
import type { LinkName } from "../identifiers.js";
import type { Link } from "../link.js";
import { operation } from "../operation.js";
import { isSameNetwork } from "./address-network.js";
import type { AddressKey } from "./addresses.js";
import { addressesOn, type Draft, findLink, insertAddress, vrfTableIn } from "./draft.js";
import { scopeNumber } from "./fib-lookup.js";
import { isDisabled, isOwnSource } from "./ipv6-routes.js";
import { refuse, refuse6 } from "./messages.js";
import type { Refusal } from "./refusal.js";
import { placeRoute, routesTo } from "./route-rows.js";
import { removeRow, setRow } from "./rows.js";

/** IP6_RT_PRIO_ADDRCONF. */
const PREFIX_METRIC = 256;

/** `ip -6 addr add`: a link has an address once, whatever its length, and the newest comes first (net/ipv6/addrconf.c, inet6_addr_add). */
export function addAddress6(draft: Draft, given: Address): Refusal | null {
  const link = findLink(draft, given.link);
  if (link === null) return refuse.noSuchLink(given.link);
  if (link.mtu < IPV6.minMtu) return refuse6.mtuTooSmall();
  if (findAddress(draft, given) !== undefined) return refuse6.addressExists();
  if (isDisabled(draft, link)) return refuse6.disabled();
  if (!isUnicastIp(given.ip) && !(isLoopbackIp(given.ip) && link.type.kind === "loopback"))
    return refuse6.notAssignable();
  const address = { ...given, scope: scopeOf(given.ip), broadcast: null, isSecondary: false };
  const wider = addressesOn(draft, link.name).filter(
    ({ scope }) => scopeNumber(scope) < scopeNumber(address.scope),
  );
  insertAddress(draft, address, wider.length);
  addRoutesOf(draft, link, address);
  return null;
}

function findAddress(draft: Draft, key: { readonly link: LinkName; readonly ip: Ip }): Address | undefined {
  return addressesOn(draft, key.link).find(({ ip }) => ip === key.ip);
}

function scopeOf(ip: Ip): Scope {
  if (isLoopbackIp(ip)) return "host";
  if (isLinkLocalIp(ip)) return "link";
  return /^fe[c-f].:/.test(String(ip)) ? "site" : "global";
}

/** Adds the routes that the kernel keeps for an address, unless they are there. Its subnet's route does not wait for duplicate detection. */
export function addRoutesOf(draft: Draft, link: Link, address: Address): void {
  const { local, subnet, peer } = routesOf(draft, link, address);
  const isRouted = link.isUp && !address.hasNoPrefixRoute && !isLoopbackIp(address.ip);
  const isUsable = address.dad === undefined;
  for (const route of [isRouted && subnet, isUsable && local, isUsable && link.isUp && peer])
    if (route && findRoute(draft, route) === undefined) placeRoute(draft, route);
}

function routesOf(
  draft: Draft,
  link: Link,
  { ip, length, peer, source }: Address,
): { readonly local: Route; readonly subnet: Route; readonly peer: Route | null } {
  const table = vrfTableIn(draft, link);
  const base = {
    link: link.name,
    protocol: "kernel",
    source,
    metric: PREFIX_METRIC,
    table: table ?? MAIN_TABLE,
  };
  const local = { type: "local", scope: "host", metric: 0, table: table ?? LOCAL_TABLE } as const;
  return {
    local: operation.route({ ...base, ...local, destination: hostPrefix(ip) }),
    subnet: operation.route({ ...base, destination: prefix(ip, length) }),
    peer: peer && operation.route({ ...base, destination: hostPrefix(peer) }),
  };
}

function findRoute(draft: Draft, route: Route): Route | undefined {
  return directRoutes(draft, route).find(({ metric }) => metric === route.metric);
}

function directRoutes(draft: Draft, route: Route): readonly Route[] {
  return routesTo(draft, route).filter(({ link, gateway }) => link === route.link && gateway === null);
}

/** `ip -6 addr del`. Unlike in IPv4, routes through its subnet stay, and those that name it as `src` only lose that. */
export function deleteAddress6(draft: Draft, key: AddressKey): Refusal | null {
  const link = findLink(draft, key.link);
  if (link === null) return refuse.noSuchLink(key.link);
  const address = findAddress(draft, key);
  if (address?.length !== key.length) return refuse6.noSuchAddress();
  removeAddress6(draft, link, address);
  return null;
}

/** ipv6_del_addr. */
export function removeAddress6(draft: Draft, link: Link, address: Address): void {
  removeRow(draft.addresses, address);
  const { local, peer } = routesOf(draft, link, address);
  for (const route of [local, peer]) if (route !== null) removeDirect(draft, route);
  removeSubnetRoute(draft, link, address);
  for (const [place, route] of draft.routes.list.entries())
    if (route.preferredSource === address.ip && !isOwnSource(draft, address.ip, route.link))
      setRow(draft.routes, place, { ...route, preferredSource: null });
}

/** The route of an advertised prefix outlives its addresses; check_cleanup_prefix_route. */
function removeSubnetRoute(draft: Draft, link: Link, address: Address): void {
  if (address.hasNoPrefixRoute || address.origin === "dynamic" || address.origin === "temporary") return;
  const others = addressesOn(draft, link.name).filter(({ ip }) => ip !== address.ip);
  if (!others.some((other) => isSameNetwork({ ...other, peer: null }, { ...address, peer: null })))
    removeDirect(draft, routesOf(draft, link, address).subnet);
}

/** The kernel takes the first route of the link without a gateway, whoever added it; addrconf_get_prefix_route. */
function removeDirect(draft: Draft, route: Route): void {
  const [found] = directRoutes(draft, route);
  if (found !== undefined) removeRow(draft.routes, found);
}

/** `ip -6 addr change`, which keeps the prefix length, and adds an address that is missing (inet6_rtm_newaddr, inet6_addr_modify). */
export function changeAddress6(draft: Draft, given: Address): Refusal | null {
  const [link, old] = [findLink(draft, given.link), findAddress(draft, given)];
  if (link === null || old === undefined) return addAddress6(draft, given);
  const { origin: _origin, isDeprecated: _isDeprecated, ...kept } = old;
  const { hasNoPrefixRoute, isDeprecated } = given;
  if (hasNoPrefixRoute) removeSubnetRoute(draft, link, old);
  replaceAddress(draft, link, old, { ...kept, hasNoPrefixRoute, ...(isDeprecated && { isDeprecated }) });
  return null;
}

/** Duplicate address detection has passed. Whether another host has the address is a question for the fleet. */
export function awaitAddress6(
  draft: Draft,
  key: { readonly link: LinkName; readonly ip: Ip },
): Refusal | null {
  const [link, old] = [findLink(draft, key.link), findAddress(draft, key)];
  if (link === null || old === undefined) return refuse6.noSuchAddress();
  const { dad, ...usable } = old;
  if (dad === undefined) return null;
  if (dad === "failed" || !link.hasCarrier) return refuse6.staysTentative();
  replaceAddress(draft, link, old, usable);
  return null;
}

function replaceAddress(draft: Draft, link: Link, old: Address, now: Address): void {
  setRow(draft.addresses, draft.addresses.list.indexOf(old), now);
  addRoutesOf(draft, link, now);
}
