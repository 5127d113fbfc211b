import { inParallel } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";
import { readFetchNote } from "./copies/fetch-note.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import { controllerOf } from "./run-locks.js";
import { listRuns } from "./store/run-folder.js";

const AT_ONCE = 16;

/** A run, with a host that it has claimed. */
export interface RunClaim {
  readonly run: string;
  readonly host: HostId;
  /** Its user and machine, if the host knows them. */
  readonly holder?: string;
}

/**
 * Finds a run that has claimed one of these hosts and may be active there, and so may have caused the problems found meanwhile. A run
 * in this state directory without a controller is not active; a run begun elsewhere cannot be checked from here, so it counts.
 *
 * @returns null if there is none on the hosts that answer.
 */
export async function findRunAtWork(
  among: readonly HostId[],
  { statusOf }: Pick<OpenedHosts, "statusOf">,
  stateFolder: string,
): Promise<RunClaim | null> {
  const left = new Set(
    listRuns(stateFolder, null)
      .filter((run) => controllerOf(stateFolder, run) === null && readFetchNote(run) === null)
      .map(({ runId }) => runId),
  );
  const claims = await findClaims(among, { statusOf });
  return claims.find(({ run }) => !left.has(run)) ?? null;
}

/** Which of these hosts are claimed, and by which run; one that does not say so is left out. */
export async function findClaims(
  among: readonly HostId[],
  { statusOf }: Pick<OpenedHosts, "statusOf">,
): Promise<readonly RunClaim[]> {
  const found = await inParallel(among, AT_ONCE, async (host): Promise<readonly RunClaim[]> => {
    const status = await statusOf(host);
    if (!status.ok || status.value.claim === null) return [];
    const { claim: run, holder } = status.value;
    return [{ run, host, ...(holder && { holder }) }];
  });
  return found.flat();
}
