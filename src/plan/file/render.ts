import { encodePlan } from "./encode-plan.js";
import type { PlanFile } from "./schema.js";
import { shortenMatrices } from "./stored-matrices.js";

/** Values at this depth are written whole: a phase's steps or matrix, or one file of a host. So is a list of texts. */
const WHOLE = 3;

/** The text of a plan file. */
export function renderPlanFile(plan: PlanFile): string {
  return [...streamPlanFile(plan)].join("");
}

/** The same in pieces, because the text for a large fleet would double the memory that its plan needs. */
export function* streamPlanFile(plan: PlanFile): Generator<string> {
  yield* streamJson(encodePlan({ ...plan, phases: shortenMatrices(plan.phases) }), 0);
  yield "\n";
}

/** Writes what `JSON.stringify(value, null, 1)` would write at this depth. */
function* streamJson(value: unknown, depth: number): Generator<string> {
  const isLines = Array.isArray(value) && typeof value[0] === "string";
  const isOpened = depth < WHOLE && typeof value === "object" && value !== null && !isLines;
  const entries = isOpened ? Object.entries(value).filter(([, item]) => item !== undefined) : [];
  if (entries.length === 0) return yield renderIndented(value, depth);
  const isList = Array.isArray(value);
  const line = `\n${" ".repeat(depth)}`;
  let lead = isList ? "[" : "{";
  for (const [key, item] of entries) {
    yield `${lead}${line} ${isList ? "" : `${JSON.stringify(key)}: `}`;
    yield* streamJson(item, depth + 1);
    lead = ",";
  }
  yield line + (isList ? "]" : "}");
}

/** Wraps the value in lists and cuts their brackets off, which is faster than indenting each line. */
function renderIndented(value: unknown, depth: number): string {
  if (depth === 0) return JSON.stringify(value, null, 1);
  return renderIndented([value], depth - 1)
    .slice(1, -1)
    .trim();
}
