import type { HostId } from "#model/index.js";

/** What several hosts have alike, once, with those hosts. */
export function byHosts<T extends { readonly host: HostId }>(
  all: readonly T[],
  keyOf: (each: T) => string,
): readonly (readonly [readonly HostId[], T])[] {
  const groups = new Map<string, readonly [HostId[], T]>();
  for (const each of all) {
    const group: readonly [HostId[], T] = groups.get(keyOf(each)) ?? [[], each];
    group[0].push(each.host);
    groups.set(keyOf(each), group);
  }
  return [...groups.values()];
}
