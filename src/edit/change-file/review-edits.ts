import { findHarm, findRisks } from "#edit/harm/index.js";
import type { Snapshot } from "#model/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import type { EditResult } from "./edit-result.js";

/** Refuses the hosts that the edited files would harm, and notes the risks. A plan finds the same in the two states. */
export function reviewEdits(
  edits: EditResult,
  { live, overridesChecks }: { readonly live: Snapshot | undefined; readonly overridesChecks?: boolean },
): EditResult {
  const { before, after } = edits;
  if (after === null) return edits;
  const refusals = overridesChecks ? [] : findHarm({ before, after }, { live });
  if (refusals.length === 0) {
    const risks = findRisks({ before, after }, live).map(({ message }) => message);
    return { ...edits, notes: [...risks, ...edits.notes] };
  }
  const hosts = new Set<string>(refusals.map(({ host }) => host));
  const theirs = new Set(
    findChangedFiles(before, after).flatMap(({ host, path }) => (hosts.has(host) ? path : [])),
  );
  const files = edits.files.filter(({ path }) => !theirs.has(path));
  return { ...edits, after: null, refusals, files, tree: new Map() };
}
