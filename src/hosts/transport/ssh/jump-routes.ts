import type { SshJump } from "./find-way.js";
import type { SshHop } from "./ssh-words.js";

/** The address at which each jump host has last let a login through. All hosts behind it share that. */
export type JumpMemory = Map<string, string | null>;

/** A chain of jump hosts that all move has many routes, and the likely ones come first. */
const MOST_ROUTES = 16;

/** The ways through these jump hosts, best first. There is more than one only if a jump host is getting another address. */
export function listRoutes(jumps: readonly SshJump[], memory: JumpMemory): readonly (readonly SshHop[])[] {
  let routes: readonly Ranked<readonly SshHop[]>[] = [{ item: [], rank: 0 }];
  for (const jump of jumps) {
    const last = memory.get(keyOf(jump));
    const known = [jump.address, ...jump.others];
    const addresses = last !== undefined && known.includes(last) ? new Set([last, ...known]) : known;
    routes = combine(routes, [...addresses], (before, address) => [...before, { ...jump, address }]);
  }
  return routes.slice(0, MOST_ROUTES).map(({ item }) => item);
}

/** Records a route that has worked. */
export function rememberRoute(route: readonly SshHop[], memory: JumpMemory): void {
  for (const hop of route) memory.set(keyOf(hop), hop.address);
}

interface Ranked<Item> {
  readonly item: Item;
  readonly rank: number;
}

/** Each with each, ordered so that no second choice waits for all choices of the other kind. */
function combine<First, Second, Both>(
  firsts: readonly Ranked<First>[],
  seconds: readonly Second[],
  join: (first: First, second: Second) => Both,
): readonly Ranked<Both>[] {
  return firsts
    .flatMap(({ item, rank }) => seconds.map((second, at) => ({ item: join(item, second), rank: rank + at })))
    .sort((a, b) => a.rank - b.rank);
}

/** One attempt to log in: a route, and an address of the host. */
export interface Attempt {
  readonly route: readonly SshHop[];
  readonly address: string | null;
}

/** Every route with every address, best first. */
export function listAttempts(
  routes: readonly (readonly SshHop[])[],
  addresses: readonly (string | null)[],
): readonly Attempt[] {
  const ranked = routes.map((item, rank) => ({ item, rank }));
  return combine(ranked, addresses, (route, address) => ({ route, address })).map(({ item }) => item);
}

function keyOf({ settings }: SshHop): string {
  return `${settings.hostname} ${settings.port}`;
}
