import type { CommandContext } from "#output/terminal/index.js";
import { listAccepted } from "#plan/file/index.js";
import type { PlanResult } from "#verdict/index.js";
import type { ChangeOptions } from "./change-option.js";

/** Warns of each name after `--accept` that waives nothing. That stops nothing, so that a command can be repeated. */
export function warnOfIdleNames(
  { file }: PlanResult,
  { accept = [] }: ChangeOptions,
  context: CommandContext,
): void {
  if (file === null) return;
  const used = listAccepted(file);
  for (const name of new Set(accept))
    if (!used.includes(name))
      context.note(`Warning: \`--accept ${name}\` has no effect: nothing in this plan has that name.\n`);
}
