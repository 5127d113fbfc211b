import { fewQuoted } from "#model/text/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import { findLooseFiles, listCoveredManifests } from "#plan/guarded/index.js";
import { type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { CheckedEnds } from "./stages.js";

/** One objection for each commit that a branch lacks, and whose edits of the hosts' files its plan would undo. */
export function refuseUndoneCommits(ends: CheckedEnds): readonly RefusedOutcome[] {
  const listPaths = (): readonly string[] => [
    ...[...findChangedFiles(ends), ...[...findLooseFiles(ends, "edited").values()].flat()].map(
      ({ path }) => path,
    ),
    ...listCoveredManifests(ends),
  ];
  return ends.request.ports.findUndoneCommits(listPaths).map(({ commit, subject, paths }) => ({
    ...refused(
      `The target lacks commit ${commit} (${JSON.stringify(subject)}), so the plan would undo its edits of ${fewQuoted(paths)}. Rebase the branch, and plan again.`,
    ),
    subjects: [commit],
  }));
}
