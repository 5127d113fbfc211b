import type { ValueEdit } from "./edit.js";
import { familyOfEdit } from "./family.js";
import { isSplice, type Proposal, type Splice } from "./text.js";

/**
 * Edits that are applied together and re-read once. Each read parses the whole file, so one read for each of 1,000 routes is quadratic.
 * A batch contains only edits whose splices give the same text as applying them in sequence.
 */
export interface Batch {
  readonly edits: ValueEdit[];
  readonly splices: Splice[];
  /** The addresses, destinations and links that the edits are about. */
  readonly subjects: Set<string>;
  readonly links: Set<string>;
  /** How many items it adds to each list. */
  readonly added: Map<string, number>;
  /** The places of its insertions. */
  readonly places: Set<string>;
  /** Where the last insertions ended, in the files as they are. */
  readonly ends: ReadonlySet<string>;
}

/** An empty batch, for files last changed by these splices. */
export function newBatch(last: Proposal): Batch {
  return {
    edits: [],
    splices: [],
    subjects: new Set(),
    links: new Set(),
    added: new Map(),
    places: new Set(),
    ends: endsOf(last.filter(isSplice)),
  };
}

/** Adds an edit to the batch; false if it depends on one already in it. */
export function joinBatch(
  batch: Batch,
  edit: ValueEdit,
  splices: readonly Splice[],
  isLastOfLink: boolean,
): boolean {
  const [subjects, link] = [subjectsOf(edit), edit.link];
  const places = splices
    .filter(({ start, end }) => start === end)
    .map(({ path, start }) => `${start} ${path}`);
  // Removing the last item of a list may remove the list too.
  const isEmptying = isLastOfLink && edit.to === null && batch.links.has(link);
  // Insertions may share a position only if each goes after the previous one.
  const isCrowded = places.some((place) => batch.places.has(place) && !batch.ends.has(place));
  const isAlike = edit.subject === (batch.edits[0] ?? edit).subject;
  if (!isAlike || isEmptying || isCrowded || subjects.some((subject) => batch.subjects.has(subject)))
    return false;
  batch.edits.push(edit);
  batch.splices.push(...splices);
  batch.links.add(link);
  if (edit.from === null) batch.added.set(listOf(edit), countAdded(batch, edit) + 1);
  for (const subject of subjects) batch.subjects.add(subject);
  for (const place of places) batch.places.add(place);
  return true;
}

/** How many items the batch adds to the list that an edit is about. */
export function countAdded({ added }: Batch, edit: ValueEdit): number {
  return added.get(listOf(edit)) ?? 0;
}

function listOf(edit: ValueEdit): string {
  return `${edit.link} ${familyOfEdit(edit)?.name}`;
}

function subjectsOf(edit: ValueEdit): readonly string[] {
  if (edit.subject === "mtu") return [edit.link];
  const values =
    edit.subject === "route" ? [edit.from?.destination, edit.to?.destination] : [edit.from, edit.to];
  return values.flatMap((value) => (value ? [`${value.address}/${value.length}`] : []));
}

function endsOf(splices: readonly Splice[]): ReadonlySet<string> {
  const shifts = new Map<string, number>();
  const ends = new Set<string>();
  for (const { path, start, end, text } of splices.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    const shift = (shifts.get(path) ?? 0) + text.length - (end - start);
    shifts.set(path, shift);
    if (start === end) ends.add(`${end + shift} ${path}`);
  }
  return ends;
}
