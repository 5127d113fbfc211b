import { cached, groupBy } from "#model/index.js";

/** Some frames may get from one place to another that it is not joined to. */
export interface Leak {
  readonly from: string;
  readonly to: string;
  readonly why: string;
  /** The place of the bond that they enter or leave here. No frame that enters a bond leaves it next. */
  readonly enters?: string;
  readonly leaves?: string;
  /** The only hosts whose ARP requests pass; missing if all do. */
  readonly askers?: readonly number[];
}

/** Places that may all reach each other through leaks. */
export interface LeakGroup {
  readonly places: readonly string[];
  /** The others that a single frame from one of them may reach, or an ARP request of the given host. */
  readonly reach: (from: string, asker?: number) => readonly string[];
  readonly why: string;
}

/** A leak matters only if others lead back: without a reply to ARP, no packet follows. */
export function groupLeaks(leaks: readonly Leak[]): readonly LeakGroup[] {
  const [leaving, entering] = [groupBy(leaks, ({ from }) => from), groupBy(leaks, ({ to }) => to)];
  const seen = new Set<string>();
  const known = new Map<string, readonly string[]>();
  const next = (place: string): readonly string[] => leaving.get(place)?.map(({ to }) => to) ?? [];
  return [...leaving].flatMap(([start, own]) => {
    if (seen.has(start)) return [];
    const ahead = spread(start, next);
    const places = spread(start, (place) =>
      entering.get(place)?.flatMap(({ from }) => (ahead.has(from) ? from : [])),
    );
    for (const place of places) seen.add(place);
    const why = own.find(({ to }) => to !== start && places.has(to))?.why;
    const reach: LeakGroup["reach"] = (from, asker) =>
      cached(known, `${from} ${asker}`, () =>
        followFrame(from, leaving, asker).filter((place) => place !== from && places.has(place)),
      );
    return why === undefined ? [] : { places: [...places], reach, why };
  });
}

function spread(start: string, next: (place: string) => readonly string[] | undefined): ReadonlySet<string> {
  const reached = new Set([start]);
  for (const place of reached) for (const other of next(place) ?? []) reached.add(other);
  return reached;
}

function followFrame(
  start: string,
  leaving: ReadonlyMap<string, readonly Leak[]>,
  asker?: number,
): readonly string[] {
  // A place that is reached in two ways has no closed exit.
  const closed = new Map<string, string | undefined>([[start, undefined]]);
  const open = [start];
  const passes = ({ askers }: Leak): boolean => asker === undefined || askers?.includes(asker) !== false;
  for (const place of open)
    for (const { to, enters, leaves } of leaving.get(place)?.filter(passes) ?? []) {
      if (leaves !== undefined && leaves === closed.get(place)) continue;
      if (closed.has(to) && [undefined, enters].includes(closed.get(to))) continue;
      closed.set(to, closed.has(to) ? undefined : enters);
      open.push(to);
    }
  return [...closed.keys()];
}
