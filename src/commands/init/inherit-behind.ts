import { copyOf, type FoundHost } from "#hosts/discover/index.js";
import { sha256Of } from "#model/index.js";
import { findWorkingState, readAppliedFiles, renderAppliedFiles } from "#workspace/index.js";
import type { InitFindings } from "./findings.js";

/**
 * The record of the files that left-out hosts kept, for a new snapshot. An entry goes only if its host is seen to have another text.
 * `copied`: the digests of earlier runs, whose paths a survey lists if they exist.
 */
export function inheritBehind(
  folder: string,
  hosts: readonly FoundHost[],
  copied: InitFindings["digests"],
): ReadonlyMap<string, string> {
  const { snapshot } = findWorkingState(folder);
  const applied = snapshot && readAppliedFiles(snapshot.directory);
  if (applied?.behind === undefined) return new Map();
  const seen = new Map<string, string | null>();
  for (const { id, survey } of hosts) {
    for (const path of Object.keys(copied)) if (path.startsWith(copyOf(id, "/"))) seen.set(path, null);
    for (const at of survey.unread) seen.delete(copyOf(id, at));
    for (const [at, text] of survey.files) seen.set(copyOf(id, at), sha256Of(text));
  }
  const holds = (path: string, digest: string | null): boolean =>
    !seen.has(path) || seen.get(path) === digest;
  const behind = applied.behind.filter(({ path, text }) =>
    holds(path, text === null ? null : sha256Of(text)),
  );
  const digests = Object.fromEntries(
    Object.entries(applied.digests).filter(([path, digest]) => holds(path, digest)),
  );
  return behind.length === 0 ? new Map() : renderAppliedFiles({ digests, unsynced: [], behind });
}
