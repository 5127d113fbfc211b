import { fails } from "#model/index.js";
import { fewQuoted, plural, quotedWith } from "#model/text/index.js";
import {
  lastingStepsOf,
  type PartDifference,
  type PlanFile,
  type PlanPart,
  provedFilesOf,
} from "#plan/file/index.js";
import type { FleetFit } from "./compare-checkout.js";

const DIFFERS: Readonly<Record<PlanPart, string>> = {
  fleet: "the fleet's name, hosts, clusters or operator differ",
  invariants: "the invariants differ",
  start: "the current state differs",
  target: "the desired state differs",
  files: "the files to write differ",
};

/** How a plan compares with a checkout and with a digest. */
export const say = {
  /** The warning that a plan does not match the fleet in a checkout; null if everything matches. */
  differences: (differences: readonly PartDifference[]): string | null => {
    if (differences.length === 0) return null;
    return [
      "Differences between the plan and this checkout:",
      ...differences.map((each) => `  - ${say.difference(each)}`),
    ].join("\n");
  },
  /** One part in which a checkout differs from a plan. */
  difference: ({ part, names }: PartDifference): string => `${DIFFERS[part]}: ${fewQuoted(names)}`,
  /** What the approver has to take on trust from the file. `fit` is null without a checkout. */
  unchecked: (plan: PlanFile, fit: FleetFit | null): readonly string[] => {
    const files =
      plan.files.length === 0 ? "" : `, and the ${plural(plan.files.length, "file")} that it writes`;
    const networks = fit?.compared.includes("invariants") ? "networks" : "networks and invariants";
    return [
      ...(fit === null
        ? [
            `the plan's networks and invariants${files} (pass \`--fleet FILE\` to compare them with a checkout)`,
          ]
        : []),
      ...(fit?.notCompared
        ? [`whether the plan's ${networks} match the checkout, because ${fit.notCompared}`]
        : []),
      ...(provedFilesOf(plan).length === 0
        ? []
        : ["other settings in the files that it writes (review the diff with `pointsman show --verbose`)"]),
      ...(plan.guarded === undefined
        ? []
        : ["what the guarded files and commands do (review them with `pointsman show`)"]),
      "whether the hosts are still in the plan's starting state (`pointsman apply` checks that)",
      "whether the plan's assumptions, findings and other caveats are correct and complete",
    ];
  },
  /** Lists what was compared, if all of it matches. Empty if nothing was compared. */
  fit: (plan: PlanFile, { compared }: FleetFit): readonly string[] => {
    if (compared.length === 0) return [];
    const networks = compared.includes("start") ? ", current state, desired state" : "";
    const { readWith = {} } = plan;
    const files = [
      ...provedFilesOf(plan),
      ...lastingStepsOf(plan).flatMap((step) => [...step.files, ...(step.modules ?? [])]),
    ];
    const texts = `${plural(files.length, "file")} to write`;
    const other = readWith.ownFleets
      ? "the one in its config directory"
      : readWith.toFleet && `\`${readWith.toFleet}\``;
    const target = other ? ` The fleet file of the desired state is ${other}.` : "";
    return [`The checkout matches the plan: hosts, clusters, invariants${networks} and ${texts}.${target}`];
  },
  /** A note if the plan records commits and the checkout is at none of them. */
  otherCommit: ({ commits = {} }: PlanFile, { commit }: FleetFit): readonly string[] => {
    const planned = Object.values(commits);
    if (planned.length === 0 || (commit !== null && planned.includes(commit))) return [];
    return [
      commit === null
        ? "The checkout is not in a git repository."
        : `The checkout is at a different commit: ${commit}`,
    ];
  },
  /** The error for a digest that is not the plan's. `found` is null if the file's own digest does not match its text. */
  otherDigest: fails("altered", (path: string, expected: string, found: string | null) => {
    const other = found === null ? "a plan file that was modified after planning" : `\`${found}\``;
    return {
      message: `Expected the digest \`${expected}\`, found ${other}.`,
      where: path,
      hint: "Do not approve this plan. Ask its author for the plan file with the expected digest.",
    };
  }),
} as const;

const SAME_VERSION = "and use the same Pointsman version as its author. Or create a new plan.";
const IF_CHANGED =
  "If the fleet has changed since, create a new plan. Otherwise check out the commit that the plan was made from.";

/** The reasons why a checkout does not match, each with advice. */
export const misfit = {
  missingCommits: (commits: readonly string[]): CheckoutMisfit => [
    `The plan's commit ${quotedWith(
      commits.map((each) => each.slice(0, 12)),
      " and ",
    )} is not in this repository, so \`HEAD\` was used instead.`,
    "Run `git fetch` and try again. If the commit no longer exists, create a new plan.",
  ],
  atNeitherEnd: [
    "The working files match neither the plan's current nor its desired state. `pointsman apply` would write the files of the plan's commit.",
    "If the fleet has changed since, rebase the branch and create a new plan. Otherwise update the checkout.",
  ],
  otherFleetFile: ["The plan was made with a different fleet file.", IF_CHANGED],
  editedSince: [
    "Files that the plan writes were edited after planning. `pointsman apply` would undo those edits.",
    IF_CHANGED,
  ],
  otherChange: (file: string): CheckoutMisfit => [
    `The plan was made from the change file \`${file}\`, but your copy gives a different result.`,
    `Get the \`${file}\` that this plan was made from, ${SAME_VERSION}`,
  ],
  otherFolder: (folder: string): CheckoutMisfit => [
    `The plan was made from its author's copy of the directory \`${folder}\`, not from a commit.`,
    `Check out the branch with the plan's new files, ${SAME_VERSION}`,
  ],
  otherInputs: [
    "The plan was made from different files, or by a different version.",
    `Check out the commit that the plan was made from, ${SAME_VERSION}`,
  ],
} as const;

/** Why a checkout does not match, and what to do next. */
export type CheckoutMisfit = readonly [cause: string, next: string];
