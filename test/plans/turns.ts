import type { RandomSource } from "../lab/random-source.js";

/** One line of a host's step. */
export interface Turn {
  readonly host: string;
  readonly text: string;
  /** The hosts that are inside the batch of a cutover once it has run. */
  readonly inBatch: readonly string[];
}

const BATCH_BEGINS = /^# cutover: .*begins/;
const BATCH_ENDS = /^# cutover: .*ends|arp_notify=1/;

/**
 * Puts the lines of a phase's hosts in one random order. Half of the time hosts run far ahead of each other: an even mix would hardly
 * ever let one finish before another begins. A batch ends with its host's last line at the latest.
 */
export function interleave(
  lists: readonly (readonly [string, readonly string[]])[],
  random: RandomSource,
): readonly Turn[] {
  const spread = random.pick([0, 0.5, 100, 100]);
  const inBatch = new Set<string>();
  return lists
    .flatMap(([host, texts]) => {
      const start = random.fraction() * spread;
      const times = texts.map(() => start + random.fraction()).sort((left, right) => left - right);
      return texts.map((text, place) => ({
        host,
        text,
        time: times[place] ?? 0,
        isLast: place === texts.length - 1,
      }));
    })
    .sort((left, right) => left.time - right.time)
    .map(({ host, text, isLast }) => {
      if (BATCH_BEGINS.test(text)) inBatch.add(host);
      if (BATCH_ENDS.test(text) || isLast) inBatch.delete(host);
      return { host, text, inBatch: [...inBatch] };
    });
}
