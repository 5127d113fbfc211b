import {
  addTo,
  compareRoutes,
  type FdbEntry,
  isSameDestination,
  type Neighbour,
  type Route,
  routesBeside,
  soleRouteChange,
} from "#model/index.js";
import { type FactWords, NOBODY, SEVERAL } from "./fact-words.js";
import type { RoutesByNetwork } from "./far-routes.js";
import { type Name, networkName } from "./names.js";

/** How each field is read: as a name, in other words, as plain data, or not at all because no packet depends on it. */
export type FieldKinds<T> = Readonly<Record<keyof Required<T>, "name" | "worded" | "rest" | "origin">>;

/** The fields that are plain data. */
export function restFields<T>(fields: FieldKinds<T>): readonly (keyof T)[] {
  const keys: (keyof T)[] = [];
  for (const key in fields) if (fields[key] === "rest") keys.push(key);
  return keys;
}

/** A kind of host list in which order matters only among items of the same slot. */
interface ListKind<T> {
  readonly fields: FieldKinds<T>;
  readonly names: (item: T) => readonly (Name | null)[];
  readonly worded: (words: FactWords, item: T) => string;
  readonly areOneSlot: (a: T, b: T) => boolean;
  /** The sort order that makes items of one slot adjacent, if such lists have one. */
  readonly compare: ((a: T, b: T) => number) | null;
  readonly slot: (item: T) => Name | string;
}

/** The facts of one list: those that name no other host as one text, and the hosts named by the rest, by fact number. */
export interface ListFacts {
  readonly own: string;
  readonly mentions: ReadonlyMap<number, readonly number[]>;
}

/** Reads one kind of list for a fleet's hosts. */
export type ListReader<T> = (words: FactWords, items: readonly T[]) => ListFacts;

/** Shorter lists are read in full. */
const MANY_ROUTES = 16;

/** Reads routes, but for the `far` ones. If one command changed the host's last list, only the routes to its destination are read. */
export function buildRouteReader(): (
  words: FactWords,
  routes: readonly Route[],
  far?: RoutesByNetwork,
) => ListFacts {
  const read = buildTableReader();
  let last: { readonly words: FactWords; readonly routes: readonly Route[] } | null = null;
  return (words, routes, far) => {
    const before = last?.words === words && routes.length >= MANY_ROUTES ? last.routes : routes;
    const change = soleRouteChange(before, routes);
    last = { words, routes };
    const isNear = ({ destination }: Route): boolean => far?.has(networkName(destination)) !== true;
    if (change === null) return read(words, far?.size ? routes.filter(isNear) : routes);
    const old = read(words, routesBeside(before, change.route));
    const now = read(words, routesBeside(routes, change.route));
    const gone = [...old.mentions].map(([fact, hosts]) => [-1 - fact, hosts] as const);
    return { own: `${old.own} becomes ${now.own}`, mentions: new Map([...gone, ...now.mentions]) };
  };
}

/** Routes with the same destination and table are in the order in which the kernel tries them. */
function buildTableReader(): ListReader<Route> {
  return buildListReader<Route>({
    fields: {
      table: "rest",
      type: "rest",
      destination: "name",
      from: "name",
      gateway: "name",
      link: "worded",
      metric: "rest",
      scope: "rest",
      preferredSource: "name",
      isOnlink: "origin",
      nextHops: "rest",
      isDead: "rest",
      options: "rest",
      protocol: "worded",
      source: "origin",
    },
    names: ({ destination, from, gateway, preferredSource, nextHops }) => [
      networkName(destination),
      gateway,
      preferredSource,
      ...(nextHops?.map((hop) => hop.gateway) ?? (from === undefined ? [] : [networkName(from)])),
    ],
    worded: routeWords,
    compare: compareRoutes,
    areOneSlot: isSameDestination,
    slot: ({ table, destination }) => `${table} ${networkName(destination)}`,
  });
}

/** Config formats differ in which of the two protocols for manual routes they use. */
function routeWords(words: FactWords, { link, protocol, nextHops }: Route): string {
  const others = nextHops?.map((hop) => words.link(hop.link)) ?? "";
  return `${words.link(link)} ${others} ${protocol === "boot" ? "static" : protocol}`;
}

/** Describes a route via one gateway, without its destination. */
export function describeFarRoute(words: FactWords, route: Route): string {
  const { table, metric, scope, isDead, options, gateway, preferredSource } = route;
  const names = [gateway, preferredSource].map((name) => (name === null ? "-" : words.ordered(name)));
  return `${names} ${routeWords(words, route)} ${JSON.stringify([table, metric, scope, isDead, options])}`;
}

/** Reads neighbour entries. */
export function buildNeighbourReader(): ListReader<Neighbour> {
  return buildListReader<Neighbour>({
    fields: { link: "worded", ip: "name", mac: "name", state: "rest", isProxy: "rest" },
    names: ({ ip, mac }) => [ip, mac],
    worded: (words, { link }) => words.link(link),
    compare: null,
    areOneSlot: (a, b) => a.ip === b.ip,
    slot: ({ ip }) => ip,
  });
}

/** Reads forwarding entries. */
export function buildFdbReader(): ListReader<FdbEntry> {
  return buildListReader<FdbEntry>({
    fields: {
      mac: "name",
      link: "worded",
      master: "worded",
      vlan: "rest",
      remote: "name",
      isPermanent: "rest",
      isStatic: "rest",
      isSticky: "rest",
    },
    names: ({ mac, remote }) => [mac, remote],
    worded: (words, { link, master }) => `${words.link(link)} ${words.link(master)}`,
    compare: null,
    areOneSlot: (a, b) => a.mac === b.mac,
    slot: ({ mac }) => mac,
  });
}

function buildListReader<T>(kind: ListKind<T>): ListReader<T> {
  const restOf = rememberRests(kind);
  const known = new Map<T, Fact>();
  let reader: FactWords | null = null;
  return (words, items) => {
    // Most items of a stage are the same values as in the stage before it.
    if (words !== reader) known.clear();
    reader = words;
    const ranks = rankItems(kind, items);
    const facts = items.map((item, place): Fact => {
      const rank = ranks?.[place] ?? 0;
      const fact =
        (rank === 0 && known.get(item)) ||
        readFact(
          words,
          `${restOf(words, item, place)}.${rank} ${kind.worded(words, item)}`,
          kind.names(item),
        );
      if (rank === 0) known.set(item, fact);
      return fact;
    });
    return collectFacts(facts);
  };
}

/** The fact's number, or null if it is omitted, and the other host that it names, or NOBODY. */
interface Fact {
  readonly number: number | null;
  readonly other: number;
}

function readFact(words: FactWords, rest: string, names: readonly (Name | null)[]): Fact {
  let said = rest;
  for (const name of names) said += ` ${words.name(name)}`;
  const other = words.takeOther();
  if (other !== SEVERAL) return { number: words.context.numberOf(said), other };
  // A fact that names several hosts ties them together, so their names are taken literally.
  const all = names.map((name) => (name === null ? "-" : words.ordered(name)));
  const isLeftOut = words.context.constants === null;
  return {
    number: isLeftOut ? null : words.context.numberOf(`${said} ${all.join(" ")}`),
    other: NOBODY,
  };
}

function collectFacts(facts: readonly Fact[]): ListFacts {
  const own: number[] = [];
  const mentions = new Map<number, number[]>();
  for (const { number, other } of facts) {
    if (number === null) continue;
    if (other === NOBODY) own.push(number);
    else addTo(mentions, number, other);
  }
  return { own: own.sort((a, b) => a - b).join(), mentions };
}

/** The stages of a host shift its items, so several have been at each position. */
const RECENT = 6;

/** Numbers the remaining fields. They mostly match a recent item at the same position. */
function rememberRests<T>({ fields }: ListKind<T>): (words: FactWords, item: T, place: number) => number {
  const keys = restFields<T>(fields);
  const last: (readonly { readonly item: T; readonly number: number }[])[] = [];
  return ({ context }, item, place) => {
    const recent = last[place] ?? [];
    const known = recent.find((other) => keys.every((key) => other.item[key] === item[key]));
    if (known !== undefined) return known.number;
    const number = context.numberOf(
      `${keys.join()}: ${JSON.stringify(keys.map((key) => item[key] ?? null))}`,
    );
    last[place] = [{ item, number }, ...recent].slice(0, RECENT);
    return number;
  };
}

/** For each item, how many items of its slot precede it; null for a single item. */
function rankItems<T>(kind: ListKind<T>, items: readonly T[]): readonly number[] | null {
  const { compare, areOneSlot } = kind;
  if (items.length < 2) return null;
  const ranks = [0];
  for (let at = 1; at < items.length; at++) {
    const before = items[at - 1];
    const item = items[at];
    // In a sorted list, the items of one slot are adjacent.
    if (!compare || !before || !item || compare(before, item) > 0) return countSlots(kind, items);
    ranks.push(areOneSlot(before, item) ? (ranks[at - 1] ?? 0) + 1 : 0);
  }
  return ranks;
}

function countSlots<T>({ slot }: ListKind<T>, items: readonly T[]): readonly number[] {
  const seen = new Map<Name | string, number>();
  return items.map((item) => {
    const key = slot(item);
    const count = seen.get(key) ?? 0;
    seen.set(key, count + 1);
    return count;
  });
}
