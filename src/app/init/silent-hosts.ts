import type { FoundFleet, OpenFleetFile } from "#discover/index.js";
import { formatIPv4 } from "#ip/index.js";
import { say } from "./messages.js";

/** What was found, without the hosts that gave no login this time, and what to do about each of them. */
export interface WithoutSilentHosts {
  readonly fleet: FoundFleet;
  readonly hints: readonly string[];
}

/** A host of the fleet file does not become a device because only its neighbours see it. */
export function setSilentHostsAside(found: FoundFleet, known: OpenFleetFile["known"]): WithoutSilentHosts {
  const silent = known.hosts.filter(
    ({ name, isDevice }) => !isDevice && !found.hosts.some(({ id }) => id === name),
  );
  const devices = found.devices.filter(({ id }) => !silent.some(({ name }) => name === id));
  const hints = silent.flatMap(({ name, ssh }) => {
    if (ssh === null && name === known.operator) return [];
    const seen = found.devices.find(({ id }) => id === name)?.addresses ?? [];
    const addresses = seen.map(({ ip }) => formatIPv4(ip));
    return [say.stays(name, ssh ?? name, addresses)];
  });
  return { fleet: { ...found, devices }, hints: hints.length === 0 ? [] : [...hints, say.updateNames] };
}
