import type { HostName } from "./hosts.js";

/** One line for each thing that a host has, such as `route default via 10.7.0.1 dev eth0`. Equal lines may repeat. */
export type Facts = readonly string[];

/** The facts of the running hosts. */
export type SiteState = ReadonlyMap<HostName, Facts>;

/** Whether a fact starts with these whole words. */
export function has(facts: Facts | undefined, start: string): boolean {
  return facts?.some((fact) => `${fact} `.startsWith(`${start} `)) ?? false;
}

/** Takes out one fact for each in `others`. */
function without(facts: Facts, others: Facts): Facts {
  const counts = new Map<string, number>();
  for (const other of others) counts.set(other, (counts.get(other) ?? 0) + 1);
  return facts.filter((fact) => {
    const count = counts.get(fact) ?? 0;
    counts.set(fact, count - 1);
    return count <= 0;
  });
}

/** The facts that only one of the two has. */
export function changed(one: Facts, other: Facts): Facts {
  return [...without(one, other), ...without(other, one)];
}

/** Lines such as `s1: + route ...` for each host in both states. */
export function differences(
  expected: SiteState,
  found: SiteState,
  isIgnored: (fact: string, host: HostName) => boolean = () => false,
): Facts {
  return [...expected].flatMap(([host, before]) => {
    const counts = (fact: string): boolean => !isLeftover(fact) && !isIgnored(fact, host);
    const after = found.get(host) ?? before;
    const lost = without(before, after).filter(counts);
    const gained = without(after, before).filter(counts);
    return [...lost.map((fact) => `${host}: - ${fact}`), ...gained.map((fact) => `${host}: + ${fact}`)];
  });
}

/** The state `now` without what a run changed, and with everything that has happened since. */
export function undo(
  run: { readonly before: SiteState; readonly after: SiteState },
  now: SiteState,
): SiteState {
  return new Map(
    [...now].map(([host, facts]) => {
      const before = run.before.get(host) ?? [];
      const after = run.after.get(host) ?? [];
      return [host, [...without(facts, without(after, before)), ...without(before, after)]];
    }),
  );
}

/** Only these hosts, and only the facts that pass. */
export function select(
  state: SiteState,
  hosts: readonly HostName[],
  passes: (fact: string, host: HostName) => boolean = () => true,
): SiteState {
  const chosen = [...state].filter(([host]) => hosts.includes(host));
  return new Map(chosen.map(([host, facts]) => [host, facts.filter((fact) => passes(fact, host))]));
}

/** A lock or timer. These have a condition of their own, and are no differences. */
export function isLeftover(fact: string): boolean {
  return fact.startsWith("left ");
}

/** Something that may differ between a host that was changed and one that has booted. */
export function isDetail(fact: string): boolean {
  return fact.startsWith("detail ");
}

/** A line of a config file. */
export function isFile(fact: string): boolean {
  return fact.startsWith("file ");
}
