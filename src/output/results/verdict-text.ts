import { quoted } from "#model/text/index.js";
import type { FlowResult, Verdict } from "#simulate/dataplane/index.js";
import type { TextStyle } from "./style-text.js";

/** How each verdict is shown: its character in a cell of the matrix, its colour, and its meaning. */
export const VERDICT_TEXT = {
  delivered: { symbol: ".", colour: "green", words: "request and reply arrive" },
  unknown: { symbol: "?", colour: "yellow", words: "something on the way is not modelled" },
  "lost-reply": { symbol: "R", colour: "red", words: "the request arrives, the reply does not" },
  lost: { symbol: "X", colour: "red", words: "the request does not arrive" },
  loop: { symbol: "O", colour: "red", words: "the packet goes in a circle until its TTL ends" },
} as const;

/** What is not known of a flow that meets packet filters, and what routing alone gives; null where nothing of it is asked. */
export function describeFilters({ routing, filters = [] }: FlowResult): string | null {
  if (routing === undefined) return null;
  const hosts = quoted(filters);
  return `what the packet filters of ${hosts} do is not known; by routing alone it is ${routing}`;
}

/** Green for what works, yellow for what is not known, red for what fails. */
export function paintVerdict(verdict: Verdict, style: TextStyle): (text: string) => string {
  return style[VERDICT_TEXT[verdict].colour];
}
