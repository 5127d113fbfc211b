import { type HostRecord, type HostStatus, type RunProgram, stateFolderOf } from "#apply/engine/index.js";
import { inParallel } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";
import type { PreflightFinding, PreflightRule } from "./check.js";
import { failed, fine, nameOf, warning } from "./finding.js";
import { say } from "./messages.js";

/**
 * @preflight `leftovers`: No host has an unfinished change (`unfinished-change:HOST:RECORD`). None is locked by another
 * run, which cannot be waived.
 */
export const leftovers: PreflightRule = {
  name: "leftovers",
  // For a rollback, the lock and `recall` find the runs that are in its way.
  appliesTo: ["proved", "guarded"],
  look: async ({ program, firstStatusOf }) => {
    const found = await inParallel(program.hosts, 8, async (host): Promise<readonly PreflightFinding[]> => {
      const status = await firstStatusOf(host);
      return status.ok
        ? evaluateStatus({ host, program }, status.value).map((finding) => ({ ...finding, host }))
        : [];
    });
    const findings = found.flat();
    return findings.length === 0 ? [fine(say.clear)] : findings;
  },
};

interface Looked {
  readonly host: HostId;
  readonly program: RunProgram;
}

function evaluateStatus(
  { host, program }: Looked,
  { claim, holder, records }: HostStatus,
): readonly PreflightFinding[] {
  const isForeign = claim !== null && claim !== program.runId;
  return [
    ...(isForeign ? [failed(say.claimed(claim, holder), say.claimedHint(claim), null)] : []),
    ...records.flatMap((record) => evaluateRecord({ host, program }, record)),
  ];
}

function evaluateRecord(
  { host, program }: Looked,
  { id, state, persisted }: HostRecord,
): readonly PreflightFinding[] {
  const hint = say.leftoverHint(id, stateFolderOf(program, host));
  switch (state) {
    case "armed":
    case "switching":
    case "switched":
    case "reverting":
    case "failed":
      return [failed(say.leftover(id, state), hint, nameOf("unfinished-change", host, id))];
    case "confirmed":
      return persisted === "failed" ? [warning(say.unpersisted(id), hint)] : [];
    case "reverted":
      return [];
  }
}
