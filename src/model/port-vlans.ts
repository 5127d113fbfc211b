import type { PortVlans } from "./link.js";
import { consecutiveRuns } from "./lists.js";
import { cached } from "./maps.js";

const KEYS = new WeakMap<PortVlans, string>();

/** A short key for the VLANs of a port, which are sets, and may be thousands. */
export function vlansKey(vlans: PortVlans | undefined): string {
  if (vlans === undefined) return "";
  return cached(
    KEYS,
    vlans,
    ({ pvid, untagged, tagged }) => `${pvid}/${consecutiveRuns(untagged)}/${consecutiveRuns(tagged)}`,
  );
}
