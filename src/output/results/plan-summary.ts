import { few } from "#model/text/index.js";
import { lastingStepsOf } from "#plan/file/index.js";
import { listGuardedChanges } from "./guarded-changes.js";
import { listPlanChanges, rankChanges } from "./plan-changes.js";
import type { PlanView } from "./plan-view.js";
import type { ValueChange } from "./value-change.js";

const MOST_NAMED = 2;
const LONGEST_COMMAND = 40;

/** What a plan changes, in one line without its hosts. If it has no modelled or guarded change, those are its files. */
export function summarizePlan(plan: PlanView): string {
  const values = rankChanges(listPlanChanges(plan, 1)).map(describeValue);
  const guarded = lastingStepsOf(plan).flatMap((step) => {
    if (listGuardedChanges(step).length > 0) return [];
    const { files, modules = [], activations } = step;
    const paths = [...files.map(({ at }) => at), ...modules.map(({ path }) => path)];
    return paths.length > 0 ? paths : activations.map(({ activate }) => shorten(activate));
  });
  const all = [...new Set([...values, ...guarded])];
  if (all.length === 0) return few([...new Set(plan.files.map(({ path }) => path))]);
  const more = all.length > MOST_NAMED ? [`and ${all.length - MOST_NAMED} more`] : [];
  return [...all.slice(0, MOST_NAMED), ...more].join("; ");
}

function describeValue({ subject, before, after }: ValueChange): string {
  if (before === null) return `+ ${subject} ${after}`;
  return after === null ? `- ${subject} ${before}` : `${subject} ${before} -> ${after}`;
}

function shorten(command: string): string {
  const line = command.replace(/[\s\p{C}]+/gu, " ");
  return line.length > LONGEST_COMMAND ? `${line.slice(0, LONGEST_COMMAND)}...` : line;
}
