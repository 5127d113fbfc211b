import type { CellOutcome, Lane, MatrixCell, Tone } from "../document/page.js";
import { number } from "../document/words.js";

/** A sign and its meaning. */
type Sign = readonly [sign: string, words: string];

/** Of the fates of a flow. */
export const FATE_SIGNS: Readonly<Record<CellOutcome, Sign>> = {
  delivered: ["✓", "delivered"],
  lost: ["✕", "lost"],
  loop: ["↻", "goes in a circle"],
  unknown: ["?", "not known"],
  "not-measured": ["–", "not measured"],
};

/** Of an event on a lane. */
export const TONE_SIGNS: Readonly<Record<Tone, Sign>> = {
  plain: ["●", "concerned"],
  good: ["✓", "went well"],
  bad: ["✕", "went wrong"],
  open: ["?", "open"],
};

/** Of what lasts on a lane. */
export const SPAN_SIGNS: Readonly<Record<NonNullable<Lane["span"]>, Sign>> = {
  alarm: ["┇", "an alarm is open"],
  change: ["┃", "armed, not yet confirmed"],
};

/** The signs of those fates that the cells have. */
export function usedFates(cells: readonly (readonly (MatrixCell | null)[])[]): readonly Sign[] {
  return [...new Set(cells.flat().flatMap((cell) => cell?.fates ?? []))].map((fate) => FATE_SIGNS[fate]);
}

/** `3/12` where only some flows of a cell fare so; else empty. */
export function shareOf({ count, of }: MatrixCell): string {
  return count === of ? "" : `${number(count)}/${number(of)}`;
}

/** A text in its parts: every second one is a value. A backtick without a partner is a character. */
export function splitValues(text: string): readonly string[] {
  return text.split(/`([^`]+)`/);
}
