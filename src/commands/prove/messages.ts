import { fails } from "#model/index.js";
import { fewQuoted, plural, quotedWith } from "#model/text/index.js";
import type { PartDifference, PlanFile, PlanPart } from "#plan/file/index.js";
import type { FleetFit } from "./compare-checkout.js";

const DIFFERS: Readonly<Record<PlanPart, string>> = {
  fleet: "its fleet file has another name, or other hosts, clusters or operator",
  invariants: "its fleet file has other invariants",
  start: "it gives another starting network",
  target: "it gives another target network",
  files: "it gives other files to write",
};

/** How a plan compares with a checkout and with a digest. */
export const say = {
  /** The warning that a plan is not about the fleet of a checkout; null where all fits. */
  differences: (differences: readonly PartDifference[]): string | null => {
    if (differences.length === 0) return null;
    return [
      "The plan is not about the fleet of this checkout:",
      ...differences.map((each) => `  - ${say.difference(each)}`),
    ].join("\n");
  },
  /** One part in which a checkout differs from a plan. */
  difference: ({ part, names }: PartDifference): string => `${DIFFERS[part]}: ${fewQuoted(names)}`,
  /** What the approver has to take from the file. `fit`: null without a checkout. */
  unchecked: (plan: PlanFile, fit: FleetFit | null): readonly string[] => {
    const files =
      plan.files.length === 0 ? "" : `, and the ${plural(plan.files.length, "file")} that it writes`;
    const networks = fit?.compared.includes("invariants") ? "networks" : "networks and invariants";
    return [
      ...(fit === null
        ? [`its networks and invariants${files}: \`--fleet FILE\` compares them with a checkout`]
        : []),
      ...(fit?.notCompared ? [`that its ${networks} are those of the checkout: ${fit.notCompared}`] : []),
      ...(plan.files.length === 0
        ? []
        : [
            "what its files say beside the network, such as name servers: each is written whole, so read the diffs",
          ]),
      "that the hosts hold its starting network: `apply` compares them",
      "that its assumptions, findings and other caveats are true and complete",
    ];
  },
  /** What was compared, where all of it fits; nothing where nothing was. */
  fit: ({ files, readWith = {} }: PlanFile, { compared }: FleetFit): readonly string[] => {
    if (compared.length === 0) return [];
    const networks = compared.includes("start") ? ", its starting network and its target" : "";
    const texts = `The checkout fits the ${plural(files.length, "file")} that the plan writes`;
    const other = readWith.ownFleets ? "the one in its tree" : readWith.toFleet && `\`${readWith.toFleet}\``;
    const target = other ? ` The fleet file of the target is ${other}.` : "";
    return [`${texts}, its hosts, clusters and invariants${networks}.${target}`];
  },
  /** Says so where the plan records commits, and the checkout is at none of them. */
  otherCommit: ({ commits = {} }: PlanFile, { commit }: FleetFit): readonly string[] => {
    const planned = Object.values(commits);
    if (planned.length === 0 || (commit !== null && planned.includes(commit))) return [];
    return [
      commit === null
        ? "The checkout is at no commit: it is not in a repository."
        : `The checkout is at another commit: ${commit}`,
    ];
  },
  /** The answer to a digest that is not the plan's. `found`: null where the file's own digest does not fit its text. */
  otherDigest: fails("altered", (path: string, expected: string, found: string | null) => {
    const other = found === null ? "one that was changed after it was made" : `one with \`${found}\``;
    return {
      message: `Expected the plan with the digest \`${expected}\`, found ${other}.`,
      where: path,
      hint: "Do not approve it. Ask its author for the plan file that has this digest.",
    };
  }),
} as const;

const SAME_VERSION = "and use the author's version of Pointsman. Or have the plan made again.";
const IF_CHANGED =
  "if the fleet has changed since, have the plan made again. Else check out what it was made from.";

/** Why a checkout does not fit, each with what to do. */
export const misfit = {
  missingCommits: (commits: readonly string[]): CheckoutMisfit => [
    `This repository lacks the plan's commit ${quotedWith(
      commits.map((each) => each.slice(0, 12)),
      " and ",
    )}, so \`HEAD\` stood in.`,
    "run `git fetch`, and prove again. If the commit is gone, have the plan made again.",
  ],
  atNeitherEnd: [
    "The working files are at neither end of the plan, and `apply` would write the files of its commit.",
    "if the fleet has changed since, have the branch rebased and the plan made again. Else bring the checkout up to date.",
  ],
  otherFleetFile: ["The fleet file is not the one that the plan was made with.", IF_CHANGED],
  editedSince: [
    "Files that the plan writes have been edited since, and `apply` would undo that.",
    IF_CHANGED,
  ],
  otherChange: (file: string): CheckoutMisfit => [
    `The plan's target comes from the change file \`${file}\`, and yours gives another one.`,
    `get the \`${file}\` that this plan was made from, ${SAME_VERSION}`,
  ],
  otherFolder: (folder: string): CheckoutMisfit => [
    `The plan's target is the folder \`${folder}\` as its author had it, not a commit.`,
    `check out the branch with the author's new files, ${SAME_VERSION}`,
  ],
  otherInputs: [
    "The plan was made from other files, or by another version.",
    `check out what it was made from, ${SAME_VERSION}`,
  ],
} as const;

/** Why a checkout does not fit, and what to do next. */
export type CheckoutMisfit = readonly [cause: string, next: string];
