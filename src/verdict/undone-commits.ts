import { fewQuoted } from "#model/text/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import { findLooseFiles, listCoveredManifests } from "#plan/guarded/index.js";
import { type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { CheckedEnds } from "./stages.js";

/** One objection for each commit that a branch lacks, and whose edits of the hosts' files its plan would undo. */
export function refuseUndoneCommits(ends: CheckedEnds): readonly RefusedOutcome[] {
  return ends.request.ports
    .findUndoneCommits(() => listPaths(ends))
    .map(({ commit, subject, paths }) => ({
      ...refused(
        `The target lacks commit ${commit} (${JSON.stringify(subject)}), so the plan would undo its edits of ${fewQuoted(paths)}. Rebase the branch, and plan again.`,
      ),
      subjects: [commit],
    }));
}

/** The objection to a plan that changes files, if those commits cannot be looked for. */
export function refuseUnreadHistory(ends: CheckedEnds): readonly RefusedOutcome[] {
  const start = ends.request.ports.findUnreadHistory();
  if (start === null || listPaths(ends).length === 0) return [];
  const why = `The clone is shallow, so it cannot show whether the target lacks commit ${start} or an earlier one, whose edits the plan would undo. Run \`git fetch --unshallow\`, or check out with \`fetch-depth: 0\` in CI.`;
  return [{ ...refused(why), subjects: [`history:${start}`] }];
}

function listPaths(ends: CheckedEnds): readonly string[] {
  const files = [...findChangedFiles(ends), ...[...findLooseFiles(ends, "edited").values()].flat()];
  return [...files.map(({ path }) => path), ...listCoveredManifests(ends)];
}
