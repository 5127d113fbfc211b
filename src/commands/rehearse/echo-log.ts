/** What one flow of echoes at a steady pace went through. */
export interface EchoGaps {
  readonly sent: number;
  readonly lost: number;
  /** The longest time from one answer to the next one over lost echoes, less the pace of the flow: 0 where none was lost. Milliseconds. */
  readonly longestGapMs: number;
}

/** `[1795409483.71368] 10.9.9.2 : [0], 64 bytes, 0.052 ms (...)`, or `..., timed out (...)`. */
const LINE = /^\[(\d+\.\d+)\] (\S+) +: \[(\d+)\], (?:\d+ bytes|(timed out))/;

/**
 * Reads what `fping -l -D` printed, by destination. An echo whose answer came too late is a lost one, and so is one that is passed over in
 * the count: the kernel refused to send it, as without a route. Those that were still under way at the end are not counted.
 *
 * ping(8) of iputils cannot be used for this: it sends no echo while earlier ones wait for a neighbour, and so hides the very gap.
 *
 * @param paceMs between two echoes of one flow.
 */
export function readEchoLog(text: string, paceMs: number): ReadonlyMap<string, EchoGaps> {
  const byDestination = new Map<string, (number | null)[]>();
  for (const line of text.split("\n")) {
    const match = LINE.exec(line);
    const to = match?.[2];
    if (match === null || to === undefined) continue;
    const answers = byDestination.get(to) ?? [];
    answers[Number(match[3])] = match[4] === undefined ? Number(match[1]) * 1000 : null;
    byDestination.set(to, answers);
  }
  return new Map([...byDestination].map(([to, answers]) => [to, sumUp(answers, paceMs)]));
}

/** @param answers when that to each echo came, in milliseconds, by its number; null or nothing: it did not come in time. */
function sumUp(answers: readonly (number | null | undefined)[], paceMs: number): EchoGaps {
  const inOrder = Array.from(answers, (answeredAtMs) => answeredAtMs ?? null);
  const lost = inOrder.filter((answeredAtMs) => answeredAtMs === null).length;
  return { sent: inOrder.length, lost, longestGapMs: longestGap(inOrder, paceMs) };
}

/** Where the first or the last answers are missing, the lost echoes themselves say how long. */
function longestGap(inOrder: readonly (number | null)[], paceMs: number): number {
  let longest = 0;
  let lost = 0;
  let lastAnswerMs: number | null = null;
  for (const answeredAtMs of inOrder) {
    if (answeredAtMs === null) {
      lost += 1;
      continue;
    }
    const gap = lastAnswerMs === null ? lost * paceMs : answeredAtMs - lastAnswerMs - paceMs;
    if (lost > 0) longest = Math.max(longest, gap);
    lastAnswerMs = answeredAtMs;
    lost = 0;
  }
  return Math.round(Math.max(longest, lost * paceMs));
}
