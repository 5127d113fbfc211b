import { readActivationScripts } from "#apply/prepare/index.js";
import { SECRET_MARK } from "#formats/secrets/index.js";
import { isFromUtf16, need } from "#model/index.js";
import { describeStaleFiles, type NewText, renderRunbook, viewPlan } from "#output/results/index.js";
import {
  type PlanFile,
  type PlannedText,
  parsePlanFile,
  renderPlanFile,
  replayPlan,
} from "#plan/file/index.js";
import { readGuardedTexts, readPlannedTexts } from "#workspace/index.js";

/** A runbook and the warning at its top. */
export interface Runbook {
  readonly text: string;
  readonly warning: string | null;
}

/**
 * Builds a plan's runbook, which also needs the networks and the new file contents. These are regenerated from the fleet file, as in
 * `apply`. A file that is missing or does not match the plan is left to the reader, with a warning.
 */
export function buildRunbook(plan: PlanFile, fleetFile: string): string {
  return buildWarnedRunbook(plan, fleetFile).text;
}

/** The same, but also returns the warning separately. */
export function buildWarnedRunbook(plan: PlanFile, fleetFile: string): Runbook {
  const read = need(parsePlanFile(renderPlanFile(plan), ""));
  const { before, after } = read;
  const found = readPlannedTexts(plan, fleetFile, before);
  const texts = new Map(found.ok ? found.value.map((one) => [`${one.file.host} ${one.file.path}`, one]) : []);
  const warning = found.ok ? describeStaleFiles(found.value) : `${NO_TEXTS} ${found.error.message}`;
  const text = renderRunbook(viewPlan(read.plan, replayPlan(read)), {
    before,
    after,
    guardedTexts: readGuardedTexts(plan, fleetFile, before).texts,
    scripts: readActivationScripts(),
    ...(warning === null ? {} : { warning }),
    textOf: ({ host, path }) => newTextOf(texts.get(`${host} ${path}`)),
  });
  return { text, warning };
}

/** For a file with a secret, the runbook shows the lines to edit, if they describe the whole change. */
function newTextOf(found: PlannedText | undefined): NewText {
  if (found === undefined || found.after === null || isFromUtf16(found.after)) return { kind: "missing" };
  const { before, after: text, hasNewSecret } = found;
  if (!text.includes(SECRET_MARK)) return { kind: "whole", text };
  return hasNewSecret === true
    ? { kind: "secret" }
    : { kind: "marked", mark: SECRET_MARK, before: before ?? "", text };
}

const NO_TEXTS =
  "The new config files were not found, so the runbook has no commands to write them. Pass `--fleet` with the fleet file of their checkout.";
