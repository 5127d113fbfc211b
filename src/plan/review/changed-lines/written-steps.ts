import type { FileStatement } from "#formats/reading/index.js";
import type { BootStep } from "#model/index.js";
import type { ChangedStatement } from "./compare-statements.js";

/**
 * The steps that are written in a statement, or in its list item or section with the header above. None if another of `all` shares those
 * lines, because the steps may then be that one's.
 */
export function findWrittenSteps(
  steps: readonly BootStep[],
  { statement, block }: ChangedStatement<FileStatement>,
  all: readonly FileStatement[],
): readonly BootStep[] {
  const { file } = statement.source;
  const own = new Set(statement.block === 0 ? [statement] : block);
  const lines = [...own].map(({ source }) => source.line).sort((a, b) => a - b);
  const [first = 0, last = 0] = [lines[0], lines.at(-1)];
  let above = 0;
  for (const each of all) {
    const { source } = each;
    if (source.file === file && source.line <= last && !own.has(each)) above = Math.max(above, source.line);
  }
  if (above >= first) return [];
  return steps.filter(({ source }) => source.file === file && source.line > above && source.line <= last);
}
