/** How groups are named. */
export interface GroupNames<T> {
  /** By the name that the fleet file has given: the members. */
  readonly known: ReadonlyMap<string, readonly string[]>;
  readonly names: (group: T) => string;
}

/** Names segments or clusters in their order: as the file calls the one with a member in common, else by a name that nobody has. */
export function nameGroups<T>(
  groups: readonly T[],
  membersOf: (group: T) => readonly string[],
  { known, names }: GroupNames<T>,
): ReadonlyMap<string, T> {
  const named = new Map<string, T>();
  const open: T[] = [];
  for (const group of groups) {
    const members = membersOf(group);
    const shared = ([, one]: readonly [string, readonly string[]]): number =>
      one.filter((member) => members.includes(member)).length;
    const best = [...known]
      .filter((entry) => !named.has(entry[0]) && shared(entry) > 0)
      .sort((a, b) => shared(b) - shared(a))[0];
    if (best === undefined) open.push(group);
    else named.set(best[0], group);
  }
  for (const group of open) {
    const base = names(group);
    let name = base;
    for (let number = 2; named.has(name) || known.has(name); number += 1) name = `${base}-${number}`;
    named.set(name, group);
  }
  return named;
}
