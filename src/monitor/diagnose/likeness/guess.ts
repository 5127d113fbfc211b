import type { Line } from "../paste/pieces.js";
import { macsIn } from "../paste/words.js";
import { naming } from "../rules/naming.js";
import { distinct, type Suspicion } from "../rules/rule.js";
import type { Likeness } from "./resemble.js";

/** With its length where it has one; no mask, and not the loopback. */
const ADDRESS = /(?<![\d.])(?!(?:0|127|255)\.)\d{1,3}(?:\.\d{1,3}){3}(?:\/\d+)?/g;
const LINK =
  /\b(?:(?:eth|en[opsx]|wl[a-z]*|bond|vmbr|br|wg|tun|docker|cni|tailscale)\d[\w.]*\w?|flannel\.\d+|br-\w+|(?:cali|veth)[\da-f]{5,})(?<!\.)/g;

/** Longer words of a line are a sentence, which the evidence quotes. */
const MAX_WORDS = 24;

/** A guess from the words alone. */
export function guessFrom({ says, lines }: Likeness): Suspicion {
  return { basis: "sign", summary: says, lines };
}

/** A finding with the values of its lines and of a short paste, where it names hardly any itself. */
export function located(finding: Suspicion, likeness: Likeness | undefined): Suspicion {
  const values = [...finding.lines, ...(likeness?.around ?? [])].flatMap(valuesOf);
  const named = distinct(values).filter((each) => finding.summary.includes(each));
  const more = naming(
    " The paste names",
    values.filter((each) => !named.includes(each)),
  );
  return named.length > 1 || more === "" ? finding : { ...finding, summary: `${finding.summary}${more}.` };
}

/** A guess with what speaks for it: the values of its lines that it does not name yet, and the words that fit. */
export function supported(guess: Suspicion, likeness: Likeness | undefined): Suspicion {
  const lines = distinct([...guess.lines, ...(likeness?.lines ?? [])]);
  const isNew = (text: string): boolean => !guess.summary.toLowerCase().includes(text.toLowerCase());
  const values = [...lines, ...(likeness?.around ?? [])].flatMap(valuesOf).filter(isNew);
  const words = (likeness?.words ?? []).filter(
    (each) => /^[\w ./-]+$/.test(each) && each.length <= MAX_WORDS && isNew(each) && !values.includes(each),
  );
  const more = [naming("The paste names", values), naming("It fits the words", words)].filter(Boolean);
  return { ...guess, summary: [guess.summary, ...more.map((each) => `${each}.`)].join(" "), lines };
}

function valuesOf({ text, piece }: Line): readonly string[] {
  const whole = `${text} ${piece.command}`;
  const sizes = text.match(/\bmtu (?!1500|65536)\d+|^\d{4,}$/gi) ?? [];
  return [...(whole.match(ADDRESS) ?? []), ...(whole.match(LINK) ?? []), ...macsIn(whole), ...sizes];
}
