import { samePrefix } from "#model/ip/index.js";
import { type Edit, isItemEdit, isLengthEdit } from "./edit.js";
import { familyOfEdit } from "./family.js";

/** A replaced address or route as a removal and an addition; any other edit as it is. */
export function halvesOf(edit: Edit): readonly Edit[] {
  if (!isItemEdit(edit) || isLengthEdit(edit) || edit.from === null || edit.to === null) return [edit];
  return [
    { ...edit, to: null },
    { ...edit, from: null },
  ];
}

/** Splits edits, for values that need not keep their place. New routes then follow the addresses and gateways, and flags come last. */
export function splitEdits(edits: readonly Edit[], split = halvesOf): readonly Edit[] {
  const rank = ({ subject, link, from }: Edit): number =>
    link === null ? 2 : Number(subject === "route" && from === null);
  return edits.flatMap((edit) => split(edit)).sort((a, b) => rank(a) - rank(b));
}

/**
 * Lets a new value reuse the line of a value removed from its link, since that line may carry more, such as a gateway. A route prefers
 * a line with the same destination to one with the same gateway.
 */
export function reuseLines(edits: readonly Edit[]): readonly Edit[] {
  const all = [...edits];
  for (const fits of [fitsLine, sharesGateway]) {
    for (const [at, removal] of all.entries()) {
      if (removal.to !== null || removal.from === null) continue;
      const index = all.findIndex(
        (other, n) =>
          (other.from === null || n > at) &&
          fits(removal, other) &&
          familyOfEdit(removal) === familyOfEdit(other),
      );
      const other = all[index];
      if (other === undefined || !isItemEdit(other)) continue;
      all[Math.min(at, index)] = Object.assign({}, removal, { to: other.to });
      all[Math.max(at, index)] = { ...other, to: null };
    }
  }
  return all.filter((edit) => !isItemEdit(edit) || (edit.from ?? edit.to) !== null);
}

function fitsLine({ subject, link, from }: Edit, other: Edit): boolean {
  if (other.link !== link || other.to === null || isLengthEdit(other)) return false;
  if (subject !== "route" || other.subject !== "route")
    return subject === "address" && other.subject === subject;
  return from !== null && from.type === undefined && samePrefix(from.destination, other.to.destination);
}

function sharesGateway({ subject, link, from }: Edit, other: Edit): boolean {
  if (subject !== "route" || other.subject !== "route" || other.from !== null) return false;
  return other.link === link && from?.type === undefined && from?.gateway === other.to?.gateway;
}
