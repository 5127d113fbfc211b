import { issuesOf } from "#model/index.js";

const { error } = issuesOf("measured");

const HINT = "Measure again with `pointsman verify --out`, which writes the file anew.";

/** All that this folder says. */
export const say = {
  notJson: error("not-json", () => ({
    message: "Expected a JSON document, found another text.",
    hint: HINT,
  })),
  wrongShape: error("wrong-shape", (where: string, problem: string) => ({
    message: `Expected a measurement of version 1, found at \`${where}\`: ${problem}.`,
    hint: HINT,
  })),
  notAnswers: error("not-answers", () => ({
    message: "Expected the answers to ARP as `diagnose` writes them, found another text.",
    hint: "Remove the file, or run `pointsman diagnose` on the fleet again.",
  })),
} as const;
