import { expect, it } from "vitest";
import { programWith } from "../../../../test/builders/run-examples.js";
import { GUARDED, gate, step } from "../../../../test/rollout/scene-parts.js";
import { filesOf, patchFiles } from "../terms/step-files.js";
import { withoutTexts, withTexts } from "./texts.js";

const PROGRAM = programWith({
  phases: [
    {
      number: 1,
      gate: gate(1),
      expected: [],
      steps: [
        step("h2"),
        step("h1", {
          persist: [
            { kind: "check", platform: "uci" },
            { kind: "file-delete", path: "/gone", before: "ab" },
            { kind: "file", path: "/a", before: null, text: "secret" },
          ],
          guarded: {
            ...GUARDED,
            files: [
              { path: "/b", text: "secret" },
              { path: "/c", text: null },
            ],
          },
        }),
      ],
    },
  ],
});

it("The texts of files stay out of the journal, and come back by their digests", async () => {
  const stored = withoutTexts(PROGRAM);
  expect(JSON.stringify(stored)).not.toContain("secret");
  expect(await withTexts(stored, async () => "secret")).toStrictEqual({ program: PROGRAM, missing: [] });
});

it.each([null, "edited"])("A text that is found as %j is missing", async (text) => {
  const stored = withoutTexts(PROGRAM);
  expect(await withTexts(stored, async () => text)).toEqual({ program: stored, missing: ["/a", "/b"] });
});

it("A patch reaches every file, and nothing else", () => {
  const { phases } = patchFiles(PROGRAM, () => ({ before: "cd" }));
  expect(phases[0]?.steps[1]?.persist[0]).toEqual({ kind: "check", platform: "uci" });
  expect(phases[0]?.steps.flatMap(filesOf).map(({ before }) => before)).toEqual(["cd", "cd", "cd", "cd"]);
});
