import { issuesOf } from "#model/index.js";

const { error } = issuesOf("measured");

const HINT = "Recreate the file with `pointsman verify --out DIR`.";

/** All messages of this directory. */
export const say = {
  notJson: error("not-json", () => ({
    message: "The measurement is not valid JSON.",
    hint: HINT,
  })),
  wrongShape: error("wrong-shape", (where: string, problem: string) => ({
    message: `The measurement is invalid at \`${where}\`: ${problem}.`,
    hint: HINT,
  })),
  newerFormat: error("wrong-shape", (version: number) => ({
    message: `The measurement has format version ${version}, but this release of Pointsman reads only version 1.`,
    hint: "Upgrade Pointsman, or recreate the file with `pointsman verify --out DIR`.",
  })),
  notAnswers: error("not-answers", () => ({
    message: "The file does not contain ARP replies in the format that `pointsman diagnose` writes.",
    hint: "Remove the file, or run `pointsman diagnose` on the fleet again.",
  })),
} as const;
