import type { AlarmKind, EventFlow } from "./event.js";
import type { WatchDifference } from "./facts.js";

/** One deviation from the baseline. */
export interface WatchFinding {
  /** The key of its alert, which all findings with this key share. */
  readonly key: string;
  readonly kind: AlarmKind;
  /** Distinguishes it from other findings of the same alert, regardless of its values. */
  readonly id: string;
  /** The one at fault first, as far as that is known. */
  readonly hosts: readonly string[];
  readonly text: string;
  /** The round of the oldest observation that it is based on; null if it was already probed twice and needs no confirmation. */
  readonly round: number | null;
  readonly difference?: WatchDifference;
  readonly flow?: EventFlow & { readonly isOwned: boolean };
}

/** The words of a text that can be names of links, addresses or settings. */
export function wordsOf(text: string): readonly string[] {
  return text.split(/[\s,]+/).flatMap((word) => {
    const link = /^net\.ipv[46]\.conf\.(.+)\.\w+$/.exec(word)?.[1]?.replaceAll("/", ".");
    return [word, link ?? word.replace(/\/\d+$/, "")];
  });
}

/** Whether a text has one of these words; a `*` at the end of one stands for anything. */
export function mentions(text: string, patterns: readonly string[]): boolean {
  if (patterns.length === 0) return false;
  return wordsOf(text).some((word) =>
    patterns.some((pattern) =>
      pattern.endsWith("*") ? word.startsWith(pattern.slice(0, -1)) : word === pattern,
    ),
  );
}

/** The full text of a difference, for word searches. */
export function textOf({ subject, wanted, found }: WatchDifference): string {
  return `${subject} ${wanted ?? ""} ${found ?? ""}`;
}
