import {
  type Address,
  type Host,
  joinRouterosNames,
  MAIN_TABLE,
  type Neighbour,
  type Operation,
  type Route,
  routesBeside,
  soleRouteChange,
} from "#model/index.js";
import { formatIp, formatPrefix, networkPart } from "#model/ip/index.js";
import { linkCommands } from "./link-commands.js";
import { renderValue } from "./parse.js";
import { indexNames, type RouterNames, RUN_TIME } from "./router-names.js";
import { RECURSIVE } from "./routes.js";

/**
 * The commands for one operation, given the states before and after it: empty if the router needs none, null if no command does exactly
 * this. Anything that Linux drops along with an address is a separate entry in RouterOS, and is removed too.
 */
export function stepCommands(
  { before, after }: { readonly before: Host; readonly after: Host },
  operation: Operation,
  names: RouterNames,
): readonly string[] | null {
  const link = operation.kind === "link-add" ? operation.link.name : "link" in operation && operation.link;
  if (link === RUN_TIME && operation.kind.startsWith("link-")) return [];
  const own = /^(?:address|route|neighbour)-(?!flush|last)/.test(operation.kind)
    ? []
    : linkCommands(before, operation, names);
  if (own === null || operation.kind === "link-up" || operation.kind === "link-down") return own;
  const entries = entryCommands(before, after, names);
  return entries && [...entries, ...own];
}

/**
 * The commands that give a router the MTUs, addresses and routes of another state, additions before removals; null if that cannot be
 * expressed.
 */
export function renderRouterosDifference(before: Host, after: Host): readonly string[] | null {
  if (before.routeros === undefined || after.routeros === undefined) return null;
  const names = indexNames(joinRouterosNames(before.routeros, after.routeros));
  const { first, last } = tableCommands(before, after, names);
  const entries = entryCommands(before, after, names);
  const mtus = after.links.flatMap(({ name: link, mtu }) => {
    const isOther = before.links.some((old) => old.name === link && old.mtu !== mtu);
    return isOther ? (linkCommands(before, { kind: "link-mtu", link, mtu }, names) ?? []) : [];
  });
  return entries && [...mtus, ...first, ...entries, ...last];
}

/**
 * RouterOS 7 requires a table to be created before its first use. A table that a change adds or removes exists as long as something
 * uses it.
 */
export function tableCommands(
  before: Host,
  after: Host,
  { major, tables, passingTables }: RouterNames,
): { readonly first: readonly string[]; readonly last: readonly string[] } {
  const uses = ({ routes, rules }: Host, number: string): boolean =>
    routes.some(({ table }) => table === Number(number)) ||
    rules.some(({ action }) => action.kind === "lookup" && action.table === Number(number));
  const onlyIn = (one: Host, other: Host): readonly string[] =>
    passingTables
      .filter((number) => major === 7 && uses(one, number) && !uses(other, number))
      .map((number) => renderValue(tables.get(number) ?? number));
  return {
    first: onlyIn(after, before).map((name) => `/routing table add name=${name} fib`),
    last: onlyIn(before, after).map((name) => `/routing table remove [find where name=${name}]`),
  };
}

/** A menu entry: `values` create it and `query` finds it. An entry replaces another with the same `slot`. */
interface Entry {
  readonly menu: string;
  readonly slot: string;
  readonly values: string;
  readonly query: string;
  /** No single command creates or finds it. */
  readonly isOdd: boolean;
}

function entryCommands(before: Host, after: Host, names: RouterNames): readonly string[] | null {
  const change = soleRouteChange(before.routes, after.routes);
  const near = (host: Host): Host =>
    change ? { ...host, routes: routesBeside(host.routes, change.route) } : host;
  const [old, now] = [entriesOf(near(before), names), entriesOf(near(after), names)];
  const without = (all: readonly Entry[], others: readonly Entry[]): readonly Entry[] => {
    const known = new Set(others.map(({ values, slot }) => `${slot} ${values}`));
    return all.filter(({ values, slot }) => !known.has(`${slot} ${values}`));
  };
  const [gone, come] = [new Set(without(old, now)), without(now, old)];
  if ([...gone, ...come].some(({ isOdd }) => isOdd)) return null;
  const added = come.map(({ menu, slot, values }) => {
    // An address never appears twice: with a different length it is still the same entry.
    const replaced = (menu === "/ip address" ? old : [...gone]).find((entry) => entry.slot === slot);
    if (replaced === undefined) return `${menu} add ${values}`;
    gone.delete(replaced);
    return `${menu} set [find where ${replaced.query}] ${values}`;
  });
  return [...added, ...[...gone].reverse().map(({ menu, query }) => `${menu} remove [find where ${query}]`)];
}

function entriesOf({ addresses, routes, neighbours }: Host, names: RouterNames): readonly Entry[] {
  const { nameOf } = names;
  const isStatic = ({ protocol, link, gateway }: Route): boolean =>
    protocol !== "kernel" && protocol !== "dhcp" && (link !== RUN_TIME || gateway !== null);
  return [
    ...addresses
      .filter(({ scope }) => scope !== "host")
      .map((address) => addressEntry(address, nameOf(address.link))),
    ...routes
      .filter(isStatic)
      .map((route) => routeEntry(route, names, route.link === null ? "" : nameOf(route.link))),
    ...neighbours
      .filter(({ state, isProxy }) => isProxy || state === "permanent")
      .map((one) => neighbourEntry(one, nameOf(one.link))),
  ];
}

function addressEntry({ ip, length, peer, hasNoPrefixRoute }: Address, name: string): Entry {
  const address = formatPrefix({ address: ip, length });
  return {
    menu: "/ip address",
    slot: `address ${ip} ${name}`,
    values: `address=${address} interface=${name} network=${formatIp(peer ?? networkPart(ip, length))}`,
    query: `address="${address}" and actual-interface=${name}`,
    isOdd: hasNoPrefixRoute,
  };
}

function routeEntry(route: Route, { major, tables }: RouterNames, name: string): Entry {
  const { type, table, gateway, preferredSource } = route;
  const [destination, distance] = [formatPrefix(route.destination), `distance=${Math.max(route.metric, 1)}`];
  const tableName = table === MAIN_TABLE ? "main" : tables.get(String(table));
  const place = `${major === 6 ? "routing-mark" : "routing-table"}=${renderValue(tableName ?? String(table))}`;
  const discard = major === 6 ? `type=${type}` : "blackhole";
  const way = type === "unicast" ? `gateway=${gateway === null ? name : formatIp(gateway)}` : discard;
  const more = [
    ...(table === MAIN_TABLE ? [] : [place]),
    ...(preferredSource === null ? [] : [`pref-src=${formatIp(preferredSource)}`]),
  ];
  const inTable = major === 6 && table === MAIN_TABLE ? "!routing-mark" : place;
  return {
    menu: "/ip route",
    slot: `route ${destination} ${table} ${route.metric} ${type} ${preferredSource}`,
    values: [`dst-address=${destination}`, way, distance, ...more].join(" "),
    query: ["static", `dst-address=${destination}`, way, distance, inTable].join(" and "),
    isOdd: tableName === undefined || isOddRoute(route),
  };
}

function isOddRoute({ metric, isOnlink, link, nextHops, protocol, type }: Route): boolean {
  const isResolved = protocol === RECURSIVE || (isOnlink && link !== RUN_TIME);
  return (
    metric > 254 ||
    isResolved ||
    nextHops !== undefined ||
    !/^(?:unicast|blackhole|unreachable|prohibit)$/.test(type)
  );
}

function neighbourEntry({ ip, mac, isProxy }: Neighbour, name: string): Entry {
  const address = `address=${formatIp(ip)}`;
  return {
    menu: "/ip arp",
    slot: `neighbour ${ip} ${name} ${isProxy}`,
    values: `${address} interface=${name} ${isProxy ? "published=yes" : `mac-address=${mac?.toUpperCase()}`}`,
    query: `!dynamic and ${address} and interface=${name}`,
    isOdd: !isProxy && mac === null,
  };
}
