import type { Fleet, HostId, LinkName } from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";

/** Whether a link of a device is plugged into no segment: it leads out of the fleet, to whoever is there. */
export function isWayOut(fleet: Fleet | null, host: HostId, link: LinkName): boolean {
  const device = fleet?.hosts.find(({ id }) => id === host)?.device;
  if (device === undefined || fleet === null) return false;
  return !fleet.segments.some(({ ports }) => ports.some((port) => port.host === host && port.link === link));
}

/** The addresses that devices have out there: how the world leads to them is not the fleet's to say. */
export function addressesOutside(fleet: Fleet | null): readonly IPv4[] {
  return (fleet?.hosts ?? []).flatMap(({ id, device }) =>
    (device?.links ?? [])
      .filter(({ name }) => isWayOut(fleet, id, name))
      .flatMap(({ addresses }) => addresses.map(({ ip }) => ip)),
  );
}
