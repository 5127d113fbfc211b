import { describeLine } from "#plan/review/index.js";
import { wrap } from "./layout.js";
import type { NoPlanView, PlanView } from "./plan-view.js";
import type { TextStyle } from "./style-text.js";

const MAX_LINES = 30;

/** A text block with the changed lines that prevent a plan, if there are any. */
export function listUnmodelledLines(
  { unmodelledLines: lines = [], isGuardable }: NoPlanView,
  style: TextStyle,
): readonly string[] {
  if (lines.length === 0) return [];
  const more = lines.length - MAX_LINES;
  const block = [
    style.bold(`Changed lines that are not modelled (${lines.length}):`),
    ...lines.slice(0, MAX_LINES).map((line) => `  - ${describeLine(line)}`),
    ...(more > 0 ? [`  - and ${more} more; \`--json\` lists all`] : []),
    `  Fix: Unless a key is mistyped, ${isGuardable ? "use a guarded plan for these lines" : "remove these lines from this change, and deploy them separately"}.`,
  ];
  return [wrap(block.join("\n"), style)];
}

/** A text block with the changed files that no host's configuration reads, if there are any. */
export function listUnreadFiles(
  { unreadFiles }: Pick<PlanView, "unreadFiles">,
  style: TextStyle,
): readonly string[] {
  if (unreadFiles === undefined) return [];
  const { count, paths } = unreadFiles;
  const block = [
    style.bold(`Files that differ and were not read (${count}):`),
    ...paths.map((path) => `  - ${path.replace(/\p{Cc}/gu, "\uFFFD")}`),
    ...(count > paths.length ? [`  - and ${count - paths.length} more`] : []),
    "  They are not in any host's `configuration`, so they are neither checked nor written.",
  ];
  return [wrap(block.join("\n"), style)];
}
