import { areHostsSame, type Host, isSameValue } from "#model/index.js";

/** Whether two states of a host are the same to every packet: all facts of the kernel in the same order, and the same doubts. */
export function holdsTheSame(a: Host | undefined, b: Host | undefined): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined) return false;
  return areHostsSame(a, b, { kinds: ["cluster"] }) && isSameValue(doubtsOf(a), doubtsOf(b));
}

function doubtsOf({ unmodelled }: Host): readonly object[] {
  return unmodelled.map(({ code, message, lease }) => ({ code, message, lease }));
}
