import type { Finding } from "#checks/index.js";
import { DRIFT, describeOtherFile, nameOfDrift } from "#model/index.js";
import { type RefusedOutcome, refused } from "#plan/planner/index.js";
import { nameOfUnloaded } from "#simulate/live/index.js";
import type { CheckedEnds } from "./stages.js";

const WHY = "The plan would undo what has changed on the hosts, and not in the checkout.";

/** Objects to each file or setting that a plan would put back, unless the operator has asked for that with `--load`. */
export function refuseUndoneDrift({ request, loaded, isLoad, after }: CheckedEnds): RefusedOutcome | null {
  const ofFiles = request.ports.findDrift().map((file): Finding => {
    const keep =
      file.commit === undefined
        ? "run `pointsman sync`, or pull the commit that has it"
        : "merge that commit";
    return {
      ...{ rule: DRIFT, objection: nameOfDrift(file), severity: "error", host: file.host, source: null },
      message: describeOtherFile(file),
      evidence: [],
      wayOut: `To keep the host's version, ${keep}.`,
    };
  });
  const ofSettings = (isLoad ? [] : loaded).map(
    (each): Finding => ({
      ...{ rule: "configuration-not-in-force", objection: nameOfUnloaded(each), severity: "error" },
      message: `The config files of \`${each.host}\` set ${each.setting}, but that is not active.`,
      host: each.host,
      source: each.source && after.placeOf(each.source),
      evidence: [],
      wayOut: "To keep the host as it is, correct this line.",
    }),
  );
  const findings = [...ofFiles, ...ofSettings];
  return findings.length === 0 ? null : { ...refused(WHY), findings };
}
