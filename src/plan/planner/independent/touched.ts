import {
  type Host,
  isSameList,
  isSameValue,
  type Link,
  type LinkName,
  LOCAL_TABLE,
  linkOfSysctl,
  memoized,
  type Route,
  soleRouteChange,
} from "#model/index.js";

/** What one command changes on a host. */
interface Touched {
  /** These have changed themselves, or in their addresses, cache entries or sysctls. */
  readonly links: readonly LinkName[];
  readonly routes: readonly Route[];
  /** If all that happens is that one bridge or port starts or stops passing tagged VLANs. */
  readonly tags?: readonly number[];
}

/** Compares the stages around a command. Returns null if it changes something that concerns the whole host. */
export function findTouched(before: Host, after: Host): Touched | null {
  return remembered(before)(after);
}

const remembered = memoized((before: Host) => memoized((after: Host) => compare(before, after)));

function compare(before: Host, after: Host): Touched | null {
  const { links, addresses, routes, neighbours, fdb, sysctls } = after;
  if (!hasSameFields({ ...before, links, addresses, routes, neighbours, fdb, sysctls }, after)) return null;
  const entries = [
    ...inOneOf(before.addresses, addresses),
    ...inOneOf(before.neighbours, neighbours),
    ...inOneOf(before.fdb, fdb),
  ];
  const changed = inOneOf(before.links, links);
  const keys = before.sysctls === sysctls ? [] : [...before.sysctls.keys(), ...sysctls.keys()];
  const names = [
    ...changed.map(({ name }) => name),
    ...entries.map(({ link }) => link),
    ...keys.filter((key) => before.sysctls.get(key) !== sysctls.get(key)).map(linkOfSysctl),
  ];
  if (!names.every((name) => name !== null)) return null;
  const tags = names.length === 2 && before.routes === routes ? findTags(changed) : null;
  if (tags !== null) return { links: names, routes: [], tags };
  if (names.length > 0 || before.routes === routes)
    return { links: names, routes: inOneOf(before.routes, routes) };
  const change = soleRouteChange(before.routes, routes);
  if (change === null) return null;
  const isPlain =
    change.added.every((route) => actsOnlyByLookups(route, before)) &&
    change.removed.every((route) => actsOnlyByLookups(route, after));
  return isPlain ? { links: [], routes: [...change.removed, ...change.added] } : null;
}

/** Whether two views consist of the very same values. */
export function hasSameFields({ unmodelled, owners, ...one }: Host, other: Host): boolean {
  const { unmodelled: doubts, owners: told, ...rest } = other;
  const parts = Object.entries(one);
  return (
    parts.length === Object.keys(rest).length &&
    parts.every(([key, part]) => part === Reflect.get(rest, key)) &&
    isSameList(unmodelled, doubts) &&
    isSameValue(owners, told)
  );
}

function findTags([old, next]: readonly Link[]): readonly number[] | null {
  if (old?.bridgeVlans === undefined || next?.bridgeVlans === undefined) return null;
  const { tagged } = next.bridgeVlans;
  const isRestSame = isSameValue({ ...old, bridgeVlans: { ...old.bridgeVlans, tagged } }, next);
  return isRestSame ? inOneOf(old.bridgeVlans.tagged, tagged) : null;
}

/** Stages share the values that a command leaves alone. */
export function inOneOf<T>(some: readonly T[], others: readonly T[]): readonly T[] {
  if (some === others) return [];
  const left = new Set(some);
  const added = others.filter((item) => !left.delete(item));
  return [...left, ...added];
}

/**
 * Local and source-specific routes change how all sources are validated. Without `shared_media`, a redirect is accepted only to the
 * gateway of some route; net/ipv4/route.c, __ip_do_redirect.
 */
function actsOnlyByLookups({ type, table, from, gateway, link }: Route, without: Host): boolean {
  if (type === "local" || table === LOCAL_TABLE || from !== undefined) return false;
  return (
    without.sysctls.get("conf.all.shared_media") !== 0 ||
    without.routes.some((other) => other.gateway === gateway && other.link === link)
  );
}
