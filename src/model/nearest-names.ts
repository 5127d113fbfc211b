import { distance } from "fastest-levenshtein";

/** The number of edits that counts as a typo, relative to the length of the name. */
const MAX_EDITS = 0.4;
const MAX_SHOWN = 3;

/**
 * The names that were probably meant, nearest first: equal apart from user and domain, a few edits away, or containing what was
 * written.
 */
export function nearestNames(written: string, names: readonly string[]): readonly string[] {
  const desired = written.toLowerCase();
  const alike = names.filter((name) => shortName(name) === shortName(written));
  if (alike.length > 0) return alike.slice(0, MAX_SHOWN);
  return names
    .map((name) => ({ name, edits: closeness(desired, name.toLowerCase()) }))
    .filter(({ name, edits }) => edits <= Math.max(1, Math.floor(name.length * MAX_EDITS)))
    .sort((a, b) => a.edits - b.edits)
    .slice(0, MAX_SHOWN)
    .map(({ name }) => name);
}

/** A host without the user, domain and port that `ssh` is given with it; an address stays whole. */
function shortName(name: string): string {
  const host = name
    .toLowerCase()
    .replace(/^(?:ssh:\/\/)?(?:[^@]*@)?/, "")
    .replace(/:\d+$/, "");
  return host.replace(/\.[a-z][a-z\d.-]*$/, "");
}

function closeness(desired: string, name: string): number {
  if (desired.length >= 2 && name.includes(desired)) return 1;
  if (Math.abs(desired.length - name.length) > name.length * MAX_EDITS + 1) return Number.POSITIVE_INFINITY;
  return distance(desired, name);
}
