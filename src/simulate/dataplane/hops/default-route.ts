import type { Route } from "#model/index.js";
import { cachedMac, stateOf, type Walk } from "../walk/walk.js";

/**
 * Chooses among default routes of one metric, for what the host sends itself (not for what it forwards): the first, unless
 * its gateway is in the cache and it was the last choice. The last choice is the kernel's own memory,
 * which no command shows, so all values are possible; net/ipv4/fib_semantics.c, fib_select_default and fib_detect_death.
 */
export function selectDefault(walk: Walk, host: number, rivals: readonly Route[]): Route | null {
  if (rivals.length < 2) return null;
  const isCached = rivals.map((rival) => isGatewayCached(walk, host, rival));
  const last =
    walk.lastDefault.get(host) ?? (isCached[0] === true ? walk.chooser.choose(rivals.length + 1) - 1 : -1);
  const chosen = rivals.findIndex((_, order) => isCached[order] !== true || order !== last);
  walk.lastDefault.set(host, chosen);
  return rivals[chosen] ?? null;
}

function isGatewayCached(walk: Walk, host: number, { link, gateway }: Route): boolean {
  const out = link === null ? undefined : stateOf(walk, host).linkByName.get(link);
  return out !== undefined && gateway !== null && cachedMac(walk, host, out, gateway) !== null;
}
