import { grouped, type HostId } from "#model/index.js";

/** What several hosts have alike, once, with those hosts. */
export function byHosts<T extends { readonly host: HostId }>(
  all: readonly T[],
  keyOf: (each: T) => string,
): readonly (readonly [readonly HostId[], T])[] {
  return grouped(all, keyOf).map((group) => [group.map(({ host }) => host), group[0]]);
}
