import { groupBy } from "#model/index.js";

/** Some frames may get from one place to another that it is not joined to. */
export interface Leak {
  readonly from: string;
  readonly to: string;
  readonly why: string;
}

/** Places that may all reach each other through leaks. */
interface LeakGroup {
  readonly places: readonly string[];
  readonly why: string;
}

/** A leak matters only if others lead back: without a reply to ARP, no packet follows. */
export function groupLeaks(leaks: readonly Leak[]): readonly LeakGroup[] {
  const [leaving, entering] = [groupBy(leaks, ({ from }) => from), groupBy(leaks, ({ to }) => to)];
  const seen = new Set<string>();
  return [...leaving].flatMap(([start, own]) => {
    if (seen.has(start)) return [];
    const ahead = spread(start, (place) => leaving.get(place)?.map(({ to }) => to));
    const places = spread(start, (place) =>
      entering.get(place)?.flatMap(({ from }) => (ahead.has(from) ? from : [])),
    );
    for (const place of places) seen.add(place);
    const why = own.find(({ to }) => to !== start && places.has(to))?.why;
    return why === undefined ? [] : { places: [...places], why };
  });
}

function spread(start: string, next: (place: string) => readonly string[] | undefined): ReadonlySet<string> {
  const reached = new Set([start]);
  for (const place of reached) for (const other of next(place) ?? []) reached.add(other);
  return reached;
}
