import { type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";

/** One objection for each node that has joined a cluster, and that a change for its group would leave as it is. */
export function refuseMissedNodes({ missedNodes }: OpenedChange): readonly RefusedOutcome[] {
  return missedNodes.map(({ name, cluster, group }) => ({
    ...refused(
      `The change for \`${group}\` would miss \`${name}\`, which is a node of \`${cluster}\` but not listed as one in the fleet file. Run \`pointsman init HOST\` with its SSH destination to add it, and plan again.`,
    ),
    subjects: [name],
  }));
}
