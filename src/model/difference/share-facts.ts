import { type Host, isSameButSource } from "#model/index.js";

/** A smaller host is compared in a moment. */
const MANY_LINKS = 32;

/**
 * The target with the start's own values for the facts that both have, so that later passes can skip them by identity. It equals the
 * target apart from where its facts are written, so no location may be taken from it.
 */
export function shareFacts(start: Host, target: Host): Host {
  if (start.links === target.links || target.links.length < MANY_LINKS) return target;
  const { owners, ipv6 } = start;
  return {
    ...shareStack(start, target),
    links: shareRows(start.links, target.links),
    fdb: shareRows(start.fdb, target.fdb),
    ...(owners && isSameButSource(owners, target.owners) && { owners }),
    ...(ipv6 && target.ipv6 && { ipv6: shareStack(ipv6, target.ipv6) }),
  };
}

type Stack = Pick<Host, "addresses" | "routes" | "rules" | "neighbours" | "unmodelled" | "sysctls">;

function shareStack<T extends Stack>(start: T, target: T): T {
  const shared = {
    ...target,
    addresses: shareRows(start.addresses, target.addresses),
    routes: shareRoutes(start.routes, target.routes),
    rules: shareRows(start.rules, target.rules),
    neighbours: shareRows(start.neighbours, target.neighbours),
    unmodelled: shareRows(start.unmodelled, target.unmodelled),
    sysctls: isSameButSource(start.sysctls, target.sysctls) ? start.sysctls : target.sysctls,
  };
  const isSame = (key: string): boolean => Reflect.get(start, key) === Reflect.get(shared, key);
  return Object.keys({ ...start, ...shared }).every(isSame) ? start : shared;
}

/** Shares the routes before the first difference and after the last. */
function shareRoutes(old: Host["routes"], routes: Host["routes"]): Host["routes"] {
  const most = Math.min(old.length, routes.length);
  let [head, tail] = [0, 0];
  while (head < most && isSameButSource(old[head], routes[head])) head += 1;
  if (head === old.length && head === routes.length) return old;
  while (head + tail < most && isSameButSource(old.at(-1 - tail), routes.at(-1 - tail))) tail += 1;
  return old.slice(0, head).concat(routes.slice(head, routes.length - tail), old.slice(old.length - tail));
}

function shareRows<T>(old: readonly T[], rows: readonly T[]): readonly T[] {
  return areRowsSame(old, rows) ? old : rows;
}

/** Whether two states have the same links and addresses, apart from where they are written. */
export function haveSameInterfaces(start: Host, target: Host): boolean {
  return (
    areRowsSame(start.links, target.links) &&
    areRowsSame(start.addresses, target.addresses) &&
    areRowsSame(start.ipv6?.addresses ?? [], target.ipv6?.addresses ?? [])
  );
}

const EQUALS = new WeakMap<readonly unknown[], readonly unknown[]>();

/** Two long lists that are equal are compared once. */
function areRowsSame<T>(old: readonly T[], rows: readonly T[]): boolean {
  if (old === rows || EQUALS.get(rows) === old) return true;
  const isSame = isSameButSource(old, rows);
  if (isSame && rows.length >= MANY_LINKS) EQUALS.set(rows, old);
  return isSame;
}
