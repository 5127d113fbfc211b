import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import { diagnosePaste } from "./diagnose.js";

const LINES = ["faults", "variants"]
  .map((name) => readFileSync(new URL(`fixtures/${name}.txt`, import.meta.url), "utf8"))
  .join("")
  .replace(/\{\{(.*?)\|.*?\}\}/g, "$1")
  .split("\n");

it("Any truncated and shuffled lines yield causes in full sentences, each with a line, or a list of missing data", async () => {
  const cut = fc.tuple(fc.constantFrom(...LINES), fc.nat(200)).map(([line, end]) => line.slice(0, end));
  await fc.assert(
    fc.property(fc.array(cut, { maxLength: 60, size: "max" }), (lines) => {
      const { causes, missing } = diagnosePaste([{ file: "-", text: lines.join("\n"), host: null }]);
      for (const { summary, evidence } of causes) {
        expect(summary).not.toMatch(/undefined|NaN|\bnull\b/);
        expect(evidence.length).toBeGreaterThan(0);
      }
      const [first] = causes;
      const isSettled =
        first?.sure === "likely" && first.rival.against !== null && first.decide.pasted !== undefined;
      if (!isSettled) expect(missing.length === 0).toBe(first?.sure === "certain");
    }),
    { numRuns: runs(300) },
  );
});
