import {
  type Address,
  cached,
  everyStage,
  firstPlace,
  groupBy,
  type Host,
  rowOf,
  type StagedHost,
} from "#model/index.js";
import {
  broadcastOf,
  buildLongestPrefixMatch,
  compareIps,
  contains,
  familyOf,
  isIPv6,
  isLinkLocalIp,
  isLoopbackIp,
  isUnicastIp,
  LIMITED_BROADCAST,
  type LongestPrefixMatch,
  type Prefix,
  prefix,
  UNSPECIFIED,
  wideBitsOf,
} from "#model/ip/index.js";
import { isMacName, type Name, networkName, networkOfName, prefixOfName } from "./names.js";
import { findRoutedNetworks } from "./routed-networks.js";

/** The host that a name belongs to, by index, and which of that host's names it is. */
export interface Home {
  readonly host: number;
  readonly place: string;
}

/**
 * The owners of a fleet's names. A name has a home if exactly one host claims it (its address, a MAC, or its address's network if no
 * other host has an address there, or a network that only it has a route to), or if it is in a network that has a home. Exchanging two hosts exchanges the names homed on them,
 * position by position, and leaves all others unchanged.
 */
export interface Homes {
  readonly homeOf: (name: Name) => Home | null;
  /** The homed network that contains an address or network, with the offset from its start, or null. */
  readonly placeInNetwork: (name: Name) => string | null;
  /** The networks that are homed on a host because of its routes. */
  readonly routedBy: (host: number) => readonly Prefix[];
}

/**
 * Collects the claims of all hosts in all stages.
 *
 * @param special The networks that the caller tells from others. If null, it may tell any apart, so routes claim none.
 */
export function findHomes(hosts: readonly StagedHost[], special: readonly Prefix[] | null = null): Homes {
  const claims = collectClaims(hosts);
  const routed =
    special === null ? [] : findRoutedNetworks(hosts, () => [...special, ...listClaimed(claims)]);
  const routedBy = groupBy(routed, ({ host }) => host);
  for (const [host, own] of routedBy)
    for (const [place, { network }] of own.entries())
      claims.set(networkName(network), { host, place: `route ${place}`, last: host });
  const networks = keepOwnNetworks(claims);
  const inside = new Map<Name, Home | null>();
  const homeOf = (name: Name): Home | null => {
    const claim = claims.get(name);
    if (claim !== undefined) return claim.host === SEVERAL ? null : claim;
    if (networks === null || isMacName(name)) return null;
    return cached(inside, name, () => lieIn(networks, name));
  };
  return {
    homeOf,
    placeInNetwork: (name) => (networks === null ? null : (lieIn(networks, name)?.place ?? null)),
    routedBy: (host) => routedBy.get(host)?.map(({ network }) => network) ?? [],
  };
}

function listClaimed(claims: ReadonlyMap<Name, Claim>): readonly Prefix[] {
  return [...claims.keys()].flatMap((name) => (isMacName(name) ? [] : prefixOfName(name)));
}

/** A claimed name; `host` is SEVERAL if more than one host claims it. */
interface Claim {
  host: number;
  readonly place: string;
  last: number;
}

const SEVERAL = -1;

function collectClaims(hosts: readonly StagedHost[]): Map<Name, Claim> {
  const claims = new Map<Name, Claim>();
  hosts.forEach((host, index) => {
    let place = 0;
    eachClaim(host, (name) => {
      const known = claims.get(name);
      if (known === undefined) claims.set(name, { host: index, place: placeText(place), last: index });
      else if (known.last === index) return;
      else {
        known.host = SEVERAL;
        known.last = index;
      }
      place += 1;
    });
  });
  return claims;
}

const PLACES: string[] = [];

function placeText(place: number): string {
  const known = PLACES[place];
  if (known !== undefined) return known;
  const text = `${place}`;
  if (place === PLACES.length) PLACES.push(text);
  return text;
}

/** The names that a host claims, in an order that does not depend on their values; a name may come several times. */
export function eachClaim(host: StagedHost, claim: (name: Name) => void): void {
  let last: Host | null = null;
  const seen = new Set<Address>();
  const isNew = (address: Address): boolean => !seen.has(address) && Boolean(seen.add(address));
  for (const stage of everyStage(host)) {
    if (stage.links !== last?.links) claimLinks(stage, claim);
    if (stage.addresses !== last?.addresses) claimAddresses(stage.addresses.filter(isNew), claim);
    if (stage.overlay !== last?.overlay) claimSubnet(stage, claim);
    last = stage;
  }
}

function claimLinks({ links }: Host, claim: (name: Name) => void): void {
  for (const { mac, type } of links) {
    if (mac !== null) claim(mac);
    if (type.kind === "vxlan" && type.local !== null) claim(type.local);
  }
}

function claimAddresses(addresses: readonly Address[], claim: (name: Name) => void): void {
  for (const { ip, length, broadcast } of addresses) {
    if (isLoopbackIp(ip) || ip === UNSPECIFIED) continue;
    claim(ip);
    if (broadcast !== null && broadcast !== LIMITED_BROADCAST) claim(broadcast);
    if (length >= familyOf(ip).bits) continue;
    const network = prefix(ip, length);
    claim(networkName(network));
    // The routers of an IPv6 subnet own its first address.
    if (isIPv6(ip)) claim(network.address);
    else if (length < 31) claim(broadcastOf(ip, length));
  }
}

/** A node has its pod network before it has a bridge for it. */
function claimSubnet({ id, overlay }: Host, claim: (name: Name) => void): void {
  const row = overlay === undefined ? null : rowOf(overlay.table, id);
  if (row !== null) claim(networkName(row.subnet));
}

/** A homed network, by the claim of its only host. */
interface OwnNetwork {
  readonly network: Prefix;
  readonly home: Claim;
}

type OwnNetworks = LongestPrefixMatch<OwnNetwork>;

/** A network in which another host has an address has no owner. Returns null if no network has a home. */
function keepOwnNetworks(claims: ReadonlyMap<Name, Claim>): OwnNetworks | null {
  const candidates: OwnNetwork[] = [];
  for (const [name, home] of claims) {
    const network = home.host === SEVERAL ? null : networkOfName(name);
    if (network === null) continue;
    if (isOrdinary(network)) candidates.push({ network, home });
    else home.host = SEVERAL;
  }
  if (candidates.length === 0) return null;
  const areAllOf = indexAddresses(claims);
  const own = candidates.filter(({ network, home }) => {
    const isOwn = areAllOf(home.host, network);
    if (!isOwn) home.host = SEVERAL;
    return isOwn;
  });
  if (own.length === 0) return null;
  return buildLongestPrefixMatch(own.map((value) => ({ prefix: value.network, value })));
}

/** Wider networks and special-use ones contain addresses that have a meaning everywhere; RFC 6890. */
function isOrdinary({ address, length }: Prefix): boolean {
  return isUnicastIp(address) && (isIPv6(address) ? length >= 32 && !isLinkLocalIp(address) : length >= 8);
}

/** Tells whether every claimed address of a network is claimed by one host alone. */
function indexAddresses(claims: ReadonlyMap<Name, Claim>): (host: number, network: Prefix) => boolean {
  const sorted = [...claims]
    .flatMap(([name, { host }]) =>
      !isMacName(name) && networkOfName(name) === null ? [{ ip: prefixOfName(name).address, host }] : [],
    )
    .sort((a, b) => compareIps(a.ip, b.ip));
  const stretchEnds = new Int32Array(sorted.length);
  for (let at = sorted.length - 1; at >= 0; at -= 1) {
    stretchEnds[at] = sorted[at]?.host === sorted[at + 1]?.host ? (stretchEnds[at + 1] ?? 0) : at;
  }
  return (host, network) => {
    const at = firstPlace(sorted, ({ ip }) => compareIps(ip, network.address) >= 0);
    const first = sorted[at];
    if (first === undefined || !contains(network, first.ip)) return true;
    const next = sorted[(stretchEnds[at] ?? 0) + 1];
    return first.host === host && (next === undefined || !contains(network, next.ip));
  };
}

/**
 * The widest homed network that contains the name, and the name's position in it. The same offset in another host's network is the same
 * position.
 */
function lieIn(networks: OwnNetworks, name: Name): Home | null {
  if (isMacName(name)) return null;
  const { address, length } = prefixOfName(name);
  let widest: Home | null = null;
  networks.search(address, ([own], ownLength) => {
    if (own === undefined || ownLength > length) return false;
    const { home, network } = own;
    widest = {
      host: home.host,
      place: `${home.place}+${wideBitsOf(address) - wideBitsOf(network.address)}/${length}`,
    };
    return false;
  });
  return widest;
}
