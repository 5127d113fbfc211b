import type { CommandContext } from "#output/terminal/index.js";
import { listAccepted } from "#plan/file/index.js";
import { invariantOfName } from "#plan/planner/index.js";
import { nameForAnyHost } from "#plan/uses/index.js";
import type { DecidedChange } from "#verdict/index.js";
import type { ChangeOptions } from "./change-option.js";

/** Warns of each name after `--accept` that waives nothing. That stops nothing, so that a command can be repeated. */
export function warnOfIdleNames(
  result: DecidedChange,
  { accept = [] }: ChangeOptions,
  context: CommandContext,
): void {
  for (const name of new Set(accept)) {
    const why = explainIdle(name, result);
    if (why !== null) context.note(`Warning: \`--accept ${name}\` has no effect: ${why}.\n`);
  }
}

function explainIdle(name: string, { file, objections }: DecidedChange): string | null {
  if (file !== null) {
    // Another accepted name may cover the same loss, and then only that one is in the plan.
    const isUsed = listAccepted(file).includes(name) || objections.some((each) => each.name === name);
    return isUsed ? null : "nothing in this plan has that name";
  }
  const objection = objections.find((each) => each.name === name || nameForAnyHost(each.name) === name);
  if (objection === undefined) {
    const isKind = objections.some((each) => each.row === name || each.name.startsWith(`${name}:`));
    if (isKind) return "it takes the whole name of one objection, not a kind";
    return "none of the objections so far has that name";
  }
  if (objection.isWaived) return null;
  return invariantOfName(name) === null
    ? "that objection cannot be waived"
    : "an invariant in the fleet file requires that traffic";
}
