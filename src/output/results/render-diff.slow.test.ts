import { applyPatch } from "diff";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { textOfLines } from "../../../test/builders/text-of-lines.js";
import { renderDiff } from "./render-diff.js";

describe("renderDiff", () => {
  it("writes hunks with three lines around each change, and joins those that touch", () => {
    const before = "1\n2\n3\n4\n5\n6\n7\n8\n9\n10\n11\n12\n";
    const after = "1\n2\n3\n4\n5\nsix\n7\n8\n9\n10\n11\n12\n13\n";
    expect(renderDiff([{ path: "a/b", before, after }])).toBe(`--- a/a/b
+++ b/a/b
@@ -3,10 +3,11 @@
 3
 4
 5
-6
+six
 7
 8
 9
 10
 11
 12
+13
`);
  });

  it("marks a missing newline at the end of a file", () => {
    expect(renderDiff([{ path: "f", before: "a", after: "a\n" }])).toBe(
      "--- a/f\n+++ b/f\n@@ -1 +1 @@\n-a\n\\ No newline at end of file\n+a\n",
    );
  });

  it("leaves out files that are the same", () => {
    expect(renderDiff([{ path: "f", before: "a\n", after: "a\n" }])).toBe("");
  });
});

describe("A diff", () => {
  const patched = (before: string, after: string): string | false =>
    applyPatch(before, renderDiff([{ path: "f", before, after }]), { autoConvertLineEndings: false });

  it("turns the old text into the new one", async () => {
    await fc.assert(
      fc.property(textOfLines, textOfLines, (before, after) => patched(before, after) === after),
    );
  });

  const lines = Array.from({ length: 50_000 }, (_, index) => `line ${index}`);
  it.each([
    { name: "turned upside down", before: lines, after: lines.toReversed() },
    { name: "emptied", before: lines, after: [] },
    { name: "filled", before: [], after: lines },
  ])("is found in time for a large file that is $name", ({ before, after }) => {
    expect(patched(before.join("\n"), after.join("\n")) === after.join("\n")).toBe(true);
  });
});
