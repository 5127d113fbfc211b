import { groupBy } from "#model/index.js";
import { prefixKey } from "#model/ip/index.js";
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
  for (const keyOf of [lineKey, gatewayKey]) {
    const places = groupBy(all.keys(), (at) => all[at] && keyOf(all[at], "to"));
    for (const [at, removal] of all.entries()) {
      const key = removal.to === null ? keyOf(removal, "from") : null;
      if (key === null) continue;
      const index = findFree(all, places.get(key) ?? [], at);
      const other = all[index];
      if (other === undefined || !isItemEdit(other)) continue;
      all[Math.min(at, index)] = Object.assign({}, removal, { to: other.to });
      all[Math.max(at, index)] = { ...other, to: null };
    }
  }
  return all.filter((edit) => !isItemEdit(edit) || (edit.from ?? edit.to) !== null);
}

/** The first of these edits that still has its new value, and either needs a line or comes after the removal; else -1. */
function findFree(all: readonly Edit[], places: readonly number[], removal: number): number {
  for (const place of places)
    if (all[place]?.to && (all[place].from === null || place > removal)) return place;
  return -1;
}

/** A removed value and a new one may share a line if they have the same key; null if the value shares none. */
function lineKey(edit: Edit, side: "from" | "to"): string | null {
  if (edit.subject === "address")
    return edit[side] === null || isLengthEdit(edit) ? null : `${edit.link} ${familyOfEdit(edit)?.name}`;
  const route = edit.subject === "route" ? edit[side] : null;
  return route === null || route.type !== undefined ? null : `${edit.link} ${prefixKey(route.destination)}`;
}

function gatewayKey(edit: Edit, side: "from" | "to"): string | null {
  const route = edit.subject === "route" && (side === "from" || edit.from === null) ? edit[side] : null;
  return route === null || route.type !== undefined
    ? null
    : `${edit.link} ${familyOfEdit(edit)?.name} ${route.gateway}`;
}
