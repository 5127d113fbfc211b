import { prefix, UNSPECIFIED } from "#model/ip/index.js";
import type { Address } from "../host.js";
import type { Link } from "../link.js";
import type { Operation } from "../operation.js";
import { isSysctlOn } from "../sysctl.js";
import { isSameNetwork, networkOf } from "./address-network.js";
import { routesOfAddress } from "./address-routes.js";
import { disableIp } from "./disable-ip.js";
import { addressesOn, type Draft, findLink, insertAddress, vrfTableIn } from "./draft.js";
import { removeAddressRoutes } from "./fib-address.js";
import { scopeNumber } from "./fib-lookup.js";
import { insertRoute } from "./fib-table.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";
import { removeRow } from "./rows.js";

/** `ip addr add` (net/ipv4/devinet.c, __inet_insert_ifa). */
export function addAddress(draft: Draft, given: Address): Refusal | null {
  const link = findLink(draft, given.link);
  if (link === null) return refuse.noSuchLink(given.link);
  const onLink = addressesOn(draft, given.link);
  const network = onLink.filter((other) => isSameNetwork(other, given));
  if (network.some((other) => other.ip === given.ip)) return refuse.addressExists();
  if (given.ip === UNSPECIFIED) return null;
  if (network.some((other) => other.scope !== given.scope)) return refuse.addressScope();
  const address = { ...given, isSecondary: network.length > 0 };
  insertAddress(draft, address, placeAmong(onLink, address));
  addAddressRoutes(draft, link, address);
  return null;
}

/** A primary goes after the primaries of at least its own scope number, a secondary to the end. */
function placeAmong(onLink: readonly Address[], address: Address): number {
  if (address.isSecondary) return onLink.length;
  return onLink.findLastIndex((other) => !other.isSecondary && isBefore(other, address)) + 1;
}

function isBefore(other: Address, address: Address): boolean {
  return scopeNumber(address.scope) <= scopeNumber(other.scope);
}

/** What fib_add_ifaddr does; a route that is there already stays as it is. */
export function addAddressRoutes(draft: Draft, link: Link, address: Address): void {
  for (const route of routesOfAddress(
    link,
    address,
    addressesOn(draft, link.name),
    vrfTableIn(draft, link),
  )) {
    insertRoute(draft, route, "append");
  }
}

/** Which address `ip addr del` means. */
export type AddressKey = Omit<Extract<Operation, { readonly kind: "address-delete" }>, "kind">;

/** `ip addr del IP/LENGTH` (net/ipv4/devinet.c, inet_rtm_deladdr and __inet_del_ifa). */
export function deleteAddress(draft: Draft, key: AddressKey): Refusal | null {
  const link = findLink(draft, key.link);
  if (link === null) return refuse.noSuchLink(key.link);
  const network = prefix(key.peer ?? key.ip, key.length);
  const address = addressesOn(draft, key.link).find(
    (other) =>
      other.ip === key.ip && other.length === key.length && networkOf(other).address === network.address,
  );
  if (address === undefined) return refuse.noSuchAddress();
  removeAddress(draft, link, address);
  return null;
}

function removeAddress(draft: Draft, link: Link, address: Address): void {
  const secondaries = address.isSecondary
    ? []
    : addressesOn(draft, link.name).filter((other) => other.isSecondary && isSameNetwork(other, address));
  const [heir] = isSysctlOn(draft.sysctls, link.name, "promote_secondaries") ? secondaries : [];
  if (heir === undefined) {
    for (const secondary of secondaries) unlinkAddress(draft, link, secondary);
    unlinkAddress(draft, link, address);
    return;
  }
  const place = placeOfHeir(addressesOn(draft, link.name), address, heir);
  for (const secondary of secondaries)
    removeAddressRoutes(draft, link, { address: secondary, replaced: address });
  unlinkAddress(draft, link, address);
  promote(draft, link, { address, heir, place });
}

/** After the last primary of its scope between the two, otherwise where the old primary was; counted without the old primary. */
function placeOfHeir(onLink: readonly Address[], address: Address, heir: Address): number {
  const first = onLink.indexOf(address);
  const last = onLink
    .slice(0, onLink.indexOf(heir))
    .findLastIndex((other, index) => index > first && !other.isSecondary && isBefore(other, address));
  return Math.max(last, first);
}

/** The address is already off the list when its routes are examined; removing a link's last address disables IP on it. */
function unlinkAddress(draft: Draft, link: Link, address: Address): void {
  removeRow(draft.addresses, address);
  removeAddressRoutes(draft, link, { address, replaced: null });
  if (addressesOn(draft, link.name).length === 0) disableIp(draft, link.name, "forced");
}

/** The first secondary becomes the primary, and all its network's routes come back. */
function promote(
  draft: Draft,
  link: Link,
  given: { readonly address: Address; readonly heir: Address; readonly place: number },
): void {
  const primary = { ...given.heir, isSecondary: false };
  const rest = addressesOn(draft, link.name).filter((other) => other !== given.heir);
  removeRow(draft.addresses, given.heir);
  insertAddress(draft, primary, Math.min(given.place, rest.length));
  addAddressRoutes(draft, link, primary);
  for (const other of rest) {
    if (isSameNetwork(other, given.address)) addAddressRoutes(draft, link, other);
  }
}
