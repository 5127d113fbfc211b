import type { Page } from "./page.js";

/** Under these keys stand words of our own alone. All other texts count as the user's, so that a new key is never forgotten. */
const OWN: ReadonlySet<string> = new Set(["kind", "tone", "fates", "span", "label", "subject", "head"]);

/** The page with every text changed that may hold words of the user. */
export function mapTexts(page: Page, change: (text: string) => string): Page {
  const visit = (value: unknown): unknown => {
    if (typeof value === "string") return change(value);
    if (Array.isArray(value)) return value.map(visit);
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [key, OWN.has(key) ? each : visit(each)]),
    );
  };
  // The walk keeps the shape and every key that tells the kinds apart.
  return visit(page) as Page;
}

const MAX_TEXT = 1500;

/** One line of bounded length, without characters that steer a terminal or the direction of writing. It is cut between words, never in a name. */
export function tidyText(text: string): string {
  const line = text
    .slice(0, MAX_TEXT + 1)
    .replace(/[\t\n\r\u2028\u2029]/g, " ")
    .replace(/[\p{Cc}\p{Bidi_Control}]/gu, "\ufffd");
  return line.length <= MAX_TEXT ? line : `${line.slice(0, Math.max(0, line.lastIndexOf(" ")))} …`;
}
