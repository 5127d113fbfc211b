import { type Failure, failure } from "#model/index.js";
import type { PartDifference, PlanFile, PlanPart } from "#plan-file/index.js";
import { counted } from "#report/index.js";
import { few } from "#review/index.js";
import type { FleetFit } from "./compare-checkout.js";

const DIFFERS: Readonly<Record<PlanPart, string>> = {
  fleet: "its fleet file has another name, or other hosts, clusters or operator",
  invariants: "its fleet file has other invariants",
  start: "it gives another starting network",
  target: "it gives another target network",
  files: "it gives other files to write",
};

/** The warning that a plan is not about the fleet of a checkout; null where all fits. */
export function describeDifferences(differences: readonly PartDifference[]): string | null {
  if (differences.length === 0) return null;
  return [
    "The plan is not about the fleet of this checkout:",
    ...differences.map(
      ({ part, names }) => `  - ${DIFFERS[part]}: ${few(names.map((name) => `\`${name}\``))}`,
    ),
    "  Next: check out what it was made from, and use the author's version of Pointsman. Or have the plan made again.",
  ].join("\n");
}

/** What the approver has to take from the file. `fit`: null without a checkout. */
export function listUnchecked(plan: PlanFile, fit: FleetFit | null): readonly string[] {
  const files =
    plan.files.length === 0 ? "" : `, and the ${counted(plan.files.length, "file")} that it writes`;
  const networks = fit?.compared.includes("invariants") ? "networks" : "networks and invariants";
  return [
    ...(fit === null
      ? [`its networks and invariants${files}: \`--fleet FILE\` compares them with a checkout`]
      : []),
    ...(fit?.notCompared ? [`that its ${networks} are those of the checkout: ${fit.notCompared}`] : []),
    "that the hosts hold its starting network: `apply` compares them",
    "that its assumptions, findings and other caveats are true and complete",
  ];
}

/** What was compared, where all of it fits; nothing where nothing was. */
export function describeFit({ files, readWith = {} }: PlanFile, { compared }: FleetFit): readonly string[] {
  if (compared.length === 0) return [];
  const networks = compared.includes("start") ? ", its starting network and its target" : "";
  const texts = `The checkout fits the ${counted(files.length, "file")} that the plan writes`;
  const other = readWith.ownFleets ? "the one in its tree" : readWith.toFleet && `\`${readWith.toFleet}\``;
  const target = other ? ` The fleet file of the target is ${other}.` : "";
  return [`${texts}, its hosts, clusters and invariants${networks}.${target}`];
}

/** Says so where the plan records commits, and the checkout is at none of them. */
export function describeOtherCommit({ commits = {} }: PlanFile, { commit }: FleetFit): readonly string[] {
  const planned = Object.values(commits);
  if (planned.length === 0 || (commit !== null && planned.includes(commit))) return [];
  return [
    commit === null
      ? "The checkout is at no commit: it is not in a repository."
      : `The checkout is at another commit: ${commit}`,
  ];
}

/** The answer to a digest that is not the plan's. `found`: null where the file's own digest does not fit its text. */
export function describeOtherDigest(path: string, expected: string, found: string | null): Failure {
  const other = found === null ? "one that was changed after it was made" : `one with \`${found}\``;
  return failure("altered", `Expected the plan with the digest \`${expected}\`, found ${other}.`, {
    where: path,
    hint: "Do not approve it. Ask its author for the plan file that has this digest.",
  });
}
