import { type Host, isSameValue, memoized, networkOf, type Route } from "#model/index.js";
import { contains, covers, type Ip, isIPv6, overlaps, type Prefix } from "#model/ip/index.js";
import { hasSameFields, inOneOf } from "./touched.js";

/** A command that only makes a host's subnet wider or narrower. */
export interface PrefixChange {
  readonly wide: Prefix;
  readonly narrow: Prefix;
  /** The broadcast addresses that come or go with it. */
  readonly broadcasts: readonly Ip[];
}

/** Whether the host may treat some address of this network differently after the command. */
export function concerns({ wide, narrow, broadcasts }: PrefixChange, network: Prefix): boolean {
  if (!overlaps(wide, network)) return false;
  const { address, length } = network;
  return length < HOST_BITS || !contains(narrow, address) || broadcasts.includes(address);
}

const HOST_BITS = 32;

/**
 * Compares the stages around a command, and returns null if it does more than change a prefix length. In IPv6 it always does, because
 * the length takes part in the choice of a source.
 */
export function findPrefixChange(before: Host, after: Host): PrefixChange | null {
  return remembered(before)(after);
}

const remembered = memoized((before: Host) => memoized((after: Host) => compare(before, after)));

function compare(before: Host, after: Host): PrefixChange | null {
  const { addresses, routes, rules } = after;
  const [changed] = inOneOf(before.addresses, addresses);
  if (changed === undefined || isIPv6(changed.ip)) return null;
  if (!hasSameFields({ ...before, addresses, routes }, after)) return null;
  // Such a rule tests the length of the route that was found, so the new length can matter inside the narrow subnet
  // too.
  if (rules.some(({ action }) => action.kind === "lookup" && action.suppressPrefixLength !== null))
    return null;
  const subnets = [...before.addresses, ...addresses]
    .filter(({ ip }) => ip === changed.ip)
    .map(networkOf)
    .toSorted((one, other) => one.length - other.length);
  const [wide, narrow] = [subnets[0], subnets.at(-1)];
  if (wide === undefined || narrow === undefined || !covers(wide, narrow)) return null;
  const isBetween = (network: Prefix): boolean => covers(wide, network) && covers(network, narrow);
  const viewOf = (host: Host): unknown => [
    listAddresses(host, isBetween),
    listRoutesBetween(host, isBetween),
    host.routes.filter((route) => !isBetween(route.destination) && !isBroadcastIn(wide, route)),
  ];
  const broadcasts = [...before.routes, ...routes]
    .filter((route) => isBroadcastIn(wide, route))
    .map(({ destination }) => destination.address);
  return isSameValue(viewOf(before), viewOf(after)) ? { wide, narrow, broadcasts } : null;
}

type IsBetween = (network: Prefix) => boolean;

/** The addresses in their order, without the lengths in question. */
function listAddresses({ addresses }: Host, isBetween: IsBetween): readonly object[] {
  const between = addresses.filter((address) => isBetween(networkOf(address)));
  const first = keepFirst(between, (address) => ({
    ...address,
    length: null,
    broadcast: null,
    source: null,
  }));
  return addresses.flatMap((address) => (between.includes(address) ? (first.get(address) ?? []) : address));
}

/** The routes in the order in which a lookup tries them for an address of the narrow subnet. */
function listRoutesBetween({ routes }: Host, isBetween: IsBetween): readonly object[] {
  const tried = routes
    .filter(({ destination }) => isBetween(destination))
    .toSorted(
      (a, b) => a.table - b.table || b.destination.length - a.destination.length || a.metric - b.metric,
    );
  return [...keepFirst(tried, (route) => ({ ...route, destination: null, source: null })).values()];
}

/** The kernel takes the first entry that fits, so a later one with the same view adds nothing. */
function keepFirst<T>(entries: readonly T[], viewOf: (entry: T) => object): ReadonlyMap<T, object> {
  const kept = new Map<T, object>();
  for (const entry of entries) {
    const view = viewOf(entry);
    if (![...kept.values()].some((other) => isSameValue(other, view))) kept.set(entry, view);
  }
  return kept;
}

function isBroadcastIn(network: Prefix, { type, destination }: Route): boolean {
  return type === "broadcast" && destination.length === HOST_BITS && covers(network, destination);
}
