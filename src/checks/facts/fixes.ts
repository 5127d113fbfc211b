import type { Fleet, HostId, LinkName } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";

/** Whether a device's link is connected to no segment, and so leads out of the fleet. */
export function isFix(fleet: Fleet | null, host: HostId, link: LinkName): boolean {
  const device = fleet?.hosts.find(({ id }) => id === host)?.device;
  if (device === undefined || fleet === null) return false;
  return !fleet.segments.some(({ ports }) => ports.some((port) => port.host === host && port.link === link));
}

/** The external addresses of devices. The fleet does not control how the outside world routes to them. */
export function addressesOutside(fleet: Fleet | null): readonly Ip[] {
  return (fleet?.hosts ?? []).flatMap(({ id, device }) =>
    (device?.links ?? [])
      .filter(({ name }) => isFix(fleet, id, name))
      .flatMap(({ addresses }) => addresses.map(({ ip }) => ip)),
  );
}
