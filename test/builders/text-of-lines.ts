import * as fc from "fast-check";

/** A few lines that are easily confused with each other, or with diff markers. */
export const textOfLines = fc
  .tuple(fc.array(fc.constantFrom("a", "b", "c", "", "  d\r", "-e", "+f"), { maxLength: 14 }), fc.boolean())
  .map(([lines, isClosed]) => lines.join("\n") + (isClosed && lines.length > 0 ? "\n" : ""));
