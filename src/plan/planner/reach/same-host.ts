import { areHostsSame, type Host, isSameValue } from "#model/index.js";

/** Whether two host states treat every packet the same: the same kernel facts in the same order, and the same unknowns. */
export function holdsTheSame(a: Host | undefined, b: Host | undefined): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined) return false;
  return areHostsSame(a, b, { kinds: ["cluster"] }) && isSameValue(doubtsOf(a), doubtsOf(b));
}

function doubtsOf({ unmodelled }: Host): readonly object[] {
  return unmodelled.map(({ code, message, lease }) => ({ code, message, lease }));
}
