/**
 * Reads the live state of hosts into a snapshot.
 *
 * For: reaching the hosts of a fleet, and what each of them answered.
 * Not for: the scripts that run there (`hosts/probe`), or writing the snapshot to disk.
 * Law: nothing changes on a host; what could not be read is named with its reason.
 *
 * Folders:
 * - `traffic`: reads connections and listeners, and decides which of them a snapshot may name.
 */

export {
  type CollectedHost,
  type CollectedSnapshot,
  type CollectSnapshotRequest,
  collectSnapshot,
  renderWiring,
  STATE_READING,
} from "./collect-snapshot.js";
export { describeDetour, findDetours } from "./find-detours.js";
export {
  type CollectReach,
  closeAfter,
  openLabNamed,
  openReachTo,
  probeSessions,
  type ReachedHosts,
} from "./open-reach.js";
export { reachFromHere, stateFolderHere } from "./reach-from-here.js";
export { readCollected } from "./read-collected.js";
export { askPools, collectPools, SCAN_READINGS, scanForPins } from "./scan-for-pins.js";
export {
  collectSockets,
  collectTraffic,
  type OpenSocket,
  TRAFFIC_READING,
} from "./traffic/collect-traffic.js";
export { indexAddresses } from "./traffic/fleet-addresses.js";
export type { EndedRun } from "./traffic/summarize-traffic.js";
