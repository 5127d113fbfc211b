import type { Change } from "./pairs.js";
import type { Proposal, Splice } from "./text.js";

/**
 * Changes that are made together and read again once: each reading takes the whole file, so one for each of 1,000 routes takes their
 * square. A batch holds only changes whose splices give the same text as one after the other would.
 */
export interface Batch {
  readonly changes: Change[];
  readonly splices: Splice[];
  /** The addresses, destinations and links that the changes are about. */
  readonly subjects: Set<string>;
  readonly links: Set<string>;
  /** The places of its insertions. */
  readonly places: Set<string>;
  /** Where the last insertions ended, in the files as they are. */
  readonly ends: ReadonlySet<string>;
}

/** A batch without changes, for files in which these splices were the last. */
export function newBatch(last: Proposal): Batch {
  return {
    changes: [],
    splices: [],
    subjects: new Set(),
    links: new Set(),
    places: new Set(),
    ends: endsOf(last),
  };
}

/** Takes a change into the batch; false where it depends on one that is in it. */
export function joinBatch(batch: Batch, change: Change, splices: Proposal, isLastOfLink: boolean): boolean {
  const [subjects, link] = [subjectsOf(change), linkOfChange(change)];
  const places = splices
    .filter(({ start, end }) => start === end)
    .map(({ path, start }) => `${start} ${path}`);
  // The last item of a list may take the list along.
  const isEmptying = isLastOfLink && change.kind !== "mtu" && change.to === null && batch.links.has(link);
  // Insertions share a place only where each goes behind the one before.
  const isCrowded = places.some((place) => batch.places.has(place) && !batch.ends.has(place));
  const isAlike = change.kind === (batch.changes[0] ?? change).kind;
  if (!isAlike || isEmptying || isCrowded || subjects.some((subject) => batch.subjects.has(subject)))
    return false;
  batch.changes.push(change);
  batch.splices.push(...splices);
  batch.links.add(link);
  for (const subject of subjects) batch.subjects.add(subject);
  for (const place of places) batch.places.add(place);
  return true;
}

/** The link whose lines a change edits; that of the old route where there are two. */
export function linkOfChange(change: Change): string {
  return change.kind === "route" ? ((change.from ?? change.to)?.link ?? "") : change.link;
}

function subjectsOf(change: Change): readonly string[] {
  if (change.kind === "mtu") return [change.link];
  const values =
    change.kind === "route" ? [change.from?.destination, change.to?.destination] : [change.from, change.to];
  return values.flatMap((value) => (value ? [`${value.address}/${value.length}`] : []));
}

function endsOf(splices: Proposal): ReadonlySet<string> {
  const shifts = new Map<string, number>();
  const ends = new Set<string>();
  for (const { path, start, end, text } of splices.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    const shift = (shifts.get(path) ?? 0) + text.length - (end - start);
    shifts.set(path, shift);
    if (start === end) ends.add(`${end + shift} ${path}`);
  }
  return ends;
}
