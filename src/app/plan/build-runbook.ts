import { SECRET_MARK } from "#discover/index.js";
import { type ConfigurationTree, isFromUtf16 } from "#model/index.js";
import { type PlanFile, parsePlanFile, renderPlanFile, sha256Of, wordForPerson } from "#plan-file/index.js";
import { renderRunbook } from "#report/index.js";
import { openPlannedTree } from "#workspace/index.js";

/**
 * The runbook of a plan, with what it needs beside the plan: its networks, and the new texts of files. These are made anew from the fleet file, as `apply`
 * does; one that is not there, or not the one of the plan, is left to the reader.
 */
export function buildRunbook(plan: PlanFile, fleetFile: string): string {
  const read = parsePlanFile(renderPlanFile(plan), "");
  const [before, after] = read.ok ? [read.value.before, read.value.after] : [null, null];
  const tree = plan.files.length === 0 ? null : openTexts({ plan, fleetFile, start: before ?? undefined });
  return renderRunbook(read.ok ? wordForPerson(read.value) : plan, {
    before,
    after,
    textOf: ({ path, after: digest }) => {
      const text = tree?.read(path) ?? null;
      if (text === null || isFromUtf16(text) || sha256Of(text) !== digest) return { kind: "missing" };
      return text.includes(SECRET_MARK) ? { kind: "marked", mark: SECRET_MARK } : { kind: "whole", text };
    },
  });
}

interface Planned {
  readonly plan: PlanFile;
  readonly fleetFile: string;
  readonly start: Parameters<typeof openPlannedTree>[0]["start"];
}

function openTexts({ plan: { from, to }, fleetFile, start }: Planned): ConfigurationTree | null {
  const opened = openPlannedTree({ fleetFile, from, to, start });
  return opened.ok ? opened.value : null;
}
