import { renderTraffic, TRAFFIC_FILE } from "#formats/iproute2/index.js";
import {
  type CollectedHost,
  type CollectedSnapshot,
  type CollectReach,
  closeAfter,
  collectSnapshot,
  collectTraffic,
  type EndedRun,
  openReachTo,
  probeSessions,
  readCollected,
  scanForPins,
} from "#hosts/collect/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import {
  type Failure,
  type Fleet,
  type HostId,
  hasNoLogin,
  type Issue,
  loginsOf,
  ok,
  type Result,
  type Traffic,
} from "#model/index.js";
import { loadFleet, seenFromHere } from "#workspace/index.js";

/** What `collect` is asked to do. */
export interface CollectRequest {
  readonly fleetPath: string;
  readonly reach: CollectReach;
}

/** A collected snapshot and the result of parsing it. */
export interface CollectResult extends CollectedSnapshot {
  readonly fleet: Fleet;
  /** Hosts without a login. They were not queried: the fleet file describes them. */
  readonly devices: readonly HostId[];
  /** Hosts on which the scan for hard-coded addresses could not read everything. Their `pins.json` has the details. */
  readonly partlySearched?: readonly HostId[];
  /** Why commands cannot read the snapshot; null if they can. Its files are worth inspecting either way. */
  readonly unreadable: Failure | null;
  /** Anything that the reader found unknown or notable; empty if the snapshot is unreadable. */
  readonly issues: readonly Issue[];
}

/**
 * Collects the live state of all hosts of a fleet except devices, with one shell each, and scans for hard-coded addresses. Writes
 * nothing, locally or on the hosts. A host that does not respond appears in the result as unknown. Only a missing fleet file or lab is
 * a failure.
 */
export async function collect(
  request: CollectRequest,
  run?: EndedRun,
): Promise<Result<CollectResult, Failure>> {
  const loaded = loadFleet(request.fleetPath);
  if (!loaded.ok) return loaded;
  const fleet = seenFromHere(loaded.value.fleet, request.reach);
  return closeAfter(openReachTo(fleet, request.reach), async (reach) =>
    ok(await collectFrom(fleet, probeSessions(reach), run)),
  );
}

/** The same over sessions that the caller opens and closes. */
export async function collectFrom(
  fleet: Fleet,
  sessionOf: SessionOf,
  run?: EndedRun,
): Promise<CollectResult> {
  const collected = await collectSnapshot({
    sessionOf,
    hosts: loginsOf(fleet),
    segments: fleet.segments,
    queriesDns: true,
  });
  const reading = readCollected(collected, "");
  const traffic = await collectTraffic(
    sessionOf,
    reading.ok ? [...reading.value.snapshot.hosts.values()] : [],
    run,
  );
  const ofTraffic = [...traffic].map(
    ([host, own]) => [`hosts/${host}/${TRAFFIC_FILE}`, renderTraffic(own)] as const,
  );
  const pins = await scanForPins({
    sessionOf,
    hosts: collected.hosts.filter(({ outcome }) => outcome !== "not-reached").map(({ host }) => host),
    clusters: fleet.clusters.map(({ servers }) => servers.map(({ host }) => host)),
  });
  const scans = [...pins].flatMap(([host, { files }]) =>
    files.map(([name, text]) => [`hosts/${host}/${name}`, text] as const),
  );
  return {
    hosts: collected.hosts.map((each) => noteTraffic(each, traffic.get(each.host))),
    files: new Map([...collected.files, ...ofTraffic, ...scans]),
    partlySearched: [...pins].flatMap(([host, { isWhole }]) => (isWhole ? [] : [host])),
    fleet,
    devices: fleet.hosts.filter(hasNoLogin).map(({ id }) => id),
    unreadable: reading.ok ? null : reading.error,
    issues: reading.ok ? reading.value.issues : [],
  };
}

function noteTraffic(host: CollectedHost, traffic: Traffic | undefined): CollectedHost {
  if (host.outcome === "not-reached") return host;
  if (traffic === undefined) return { ...host, missing: [...host.missing, TRAFFIC_FILE] };
  const { unread } = traffic.unlisted;
  return unread === undefined ? host : { ...host, unreadConnections: unread };
}

/** Whether every host was read in full. */
export function isComplete({ hosts, unreadable }: CollectResult): boolean {
  return unreadable === null && hosts.every(({ outcome }) => outcome === "whole");
}
