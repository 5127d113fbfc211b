import { PINS_FILE } from "#formats/pins/index.js";
import {
  type CollectedSnapshot,
  type CollectReach,
  closeAfter,
  collectSnapshot,
  lookForPins,
  openReachTo,
  probeSessions,
  readCollected,
} from "#hosts/collect/index.js";
import {
  type Failure,
  type Fleet,
  type HostId,
  hasNoLogin,
  type Issue,
  loginsOf,
  ok,
  type Result,
} from "#model/index.js";
import { loadFleet } from "#workspace/index.js";

/** What `collect` is asked to do. */
export interface CollectRequest {
  readonly fleetPath: string;
  readonly reach: CollectReach;
}

/** A collected snapshot and what its reader has to say of it. */
export interface CollectResult extends CollectedSnapshot {
  readonly fleet: Fleet;
  /** Hosts that nobody logs in to, and that were not asked: the fleet file describes them. */
  readonly devices: readonly HostId[];
  /** Hosts on which not all that may name an address could be read; their `pins.json` says what. */
  readonly partlySearched?: readonly HostId[];
  /** Why it is no snapshot that a verb could read; null where it is one. Its files are worth looking at all the same. */
  readonly unreadable: Failure | null;
  /** What the reader found unknown or notable; empty where it could not be read. */
  readonly issues: readonly Issue[];
}

/**
 * Collects the live state of all hosts of a fleet but its devices: one shell for each. Looks for what else names addresses, too. Nothing is written, here or on the hosts. A host
 * that does not answer is in the result as one of which nothing is known; only a fleet file or a lab that is not there is a failure.
 */
export async function collect(request: CollectRequest): Promise<Result<CollectResult, Failure>> {
  const loaded = loadFleet(request.fleetPath);
  if (!loaded.ok) return loaded;
  const { fleet } = loaded.value;
  return closeAfter(openReachTo(fleet, request.reach), async (reach) => {
    const sessionOf = probeSessions(reach);
    const collected = await collectSnapshot({ sessionOf, hosts: loginsOf(fleet), segments: fleet.segments });
    const pins = await lookForPins({
      sessionOf,
      hosts: collected.hosts.filter(({ outcome }) => outcome !== "not-reached").map(({ host }) => host),
      clusters: fleet.clusters.map(({ servers }) => servers.map(({ host }) => host)),
    });
    const looks = [...pins].map(([host, { text }]) => [`hosts/${host}/${PINS_FILE}`, text] as const);
    const reading = readCollected(collected, "");
    return ok({
      ...collected,
      files: new Map([...collected.files, ...looks]),
      partlySearched: [...pins].flatMap(([host, { isWhole }]) => (isWhole ? [] : [host])),
      fleet,
      devices: fleet.hosts.filter(hasNoLogin).map(({ id }) => id),
      unreadable: reading.ok ? null : reading.error,
      issues: reading.ok ? reading.value.issues : [],
    });
  });
}
