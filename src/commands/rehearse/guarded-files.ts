import type { Misfit } from "#apply/prepare/index.js";
import { askHost, inParallel, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import { hostId, isSlowDigest, slowDigestOf } from "#model/index.js";
import { lastingStepsOf, type PlanFile } from "#plan/file/index.js";

/** The digest of each guarded file on a replica, in the plan's order: empty if there is no file, null if its host did not answer. */
export type GuardedDigests = readonly (string | null)[];

const SCRIPT = `${TOOL_PATH}\n[ ! -e "$1" ] || sha256sum <"$1"`;
const PRINT = `${TOOL_PATH}\n[ ! -e "$1" ] || cat "$1"`;

/** The model knows nothing of a guarded step's effect, so its files show whether it is applied. */
export function readGuardedFiles(plan: PlanFile, sessionOf: SessionOf): Promise<GuardedDigests> {
  return inParallel(listFiles(plan), 8, async ({ host, at, sha256 }) => {
    const script = isSlowDigest(sha256) ? PRINT : SCRIPT;
    const answer = await askHost(sessionOf, hostId(host), { script, words: [at], timeoutMs: 20_000 });
    if (!answer.ok) return null;
    return script === PRINT ? slowDigestOf(answer.value.stdout) : answer.value.stdout.slice(0, 64);
  });
}

/** The files whose digests are not the expected ones, by default those of the plan's target. */
export function findFileMisfits(
  plan: PlanFile,
  found: GuardedDigests,
  expected?: GuardedDigests,
): readonly Misfit[] {
  return listFiles(plan).flatMap(({ host, at, sha256 }, index) =>
    found[index] === (expected?.[index] ?? sha256)
      ? []
      : [{ host: hostId(host), lines: [`\`${at}\` has other content`], settings: new Map() }],
  );
}

function listFiles(plan: PlanFile): readonly Readonly<Record<"host" | "at" | "sha256", string>>[] {
  return lastingStepsOf(plan).flatMap(({ host, files }) =>
    files.map(({ at, source }) => ({ host, at, sha256: source?.sha256 ?? "" })),
  );
}
