/** Host programs that print no codes stay on the hosts of an interrupted run. These are their texts: never reword them. */
const REFUSALS: readonly (readonly [code: string, text: RegExp])[] = [
  ["taken-over", /^taken over by (\S+)/],
  ["claimed", /^claimed by (\S+)/],
  ["busy", /^busy: /],
  ["edited", /was changed by somebody else after it was written/],
];

/** The words of the line `reason` that such a program leaves out; none for any other refusal. */
export function releasedReason(why: string): readonly string[] {
  for (const [code, text] of REFUSALS) {
    const found = text.exec(why);
    if (found !== null) return [code, ...found.slice(1)];
  }
  return [];
}

/** Whether such a program's note on a record means `[no-timer]`. */
export function isReleasedNoTimer(note: string): boolean {
  return note.endsWith("the dead-man is not alive: revert");
}
