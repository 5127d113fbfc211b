const SHOWN = 8;

/** At most eight lines, and how many more there are: a finding about a thousand hosts stays readable. */
export function fewLines(lines: readonly string[]): readonly string[] {
  if (lines.length <= SHOWN) return lines;
  return [...lines.slice(0, SHOWN), `and ${lines.length - SHOWN} more`];
}
