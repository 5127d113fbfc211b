import type { Ip } from "#model/ip/index.js";
import type { HostId } from "./identifiers.js";
import { addTo } from "./maps.js";
import type { Snapshot } from "./snapshot.js";

/** The hosts that have each address; several if it is duplicated. */
export function ownersOf(snapshot: Snapshot): ReadonlyMap<Ip, readonly HostId[]> {
  const owners = new Map<Ip, HostId[]>();
  for (const host of snapshot.hosts.values()) {
    for (const ip of new Set(host.addresses.map((address) => address.ip))) {
      addTo(owners, ip, host.id);
    }
  }
  return owners;
}
