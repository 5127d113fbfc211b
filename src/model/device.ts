import type { Fleet, FleetHost } from "./fleet.js";
import type { Host } from "./host.js";
import type { HostId } from "./identifiers.js";
import type { Link } from "./link.js";

/** The kind of the link through which a device sends traffic that its facts do not cover; no kernel has a kind of that name. @verbatim */
export const UNSTATED_WAY = "not stated";

/** Whether this is the link through which a device sends traffic with no stated route. */
export function isUnstatedWay({ type }: Link): boolean {
  return type.kind === "other" && type.name === UNSTATED_WAY;
}

/** Whether a host is described by a few facts, which leave the rest open. */
export function isDescribedByFacts({ links }: Host): boolean {
  return links.some(isUnstatedWay);
}

/** Whether a host is changed manually and has no login: it is described by facts or by an export. */
export function isDevice(host: Host): boolean {
  return host.routeros !== undefined || isDescribedByFacts(host);
}

/** The same of a host of the fleet file. */
export function hasNoLogin(host: Pick<FleetHost, "device" | "configuration" | "isElsewhere">): boolean {
  const { device, configuration, isElsewhere = false } = host;
  return isElsewhere || device !== undefined || configuration.some(({ dialect }) => dialect === "routeros");
}

/** The hosts of a fleet that have a login. */
export function loginsOf({ hosts }: Fleet): readonly HostId[] {
  return hosts.flatMap((host) => (hasNoLogin(host) ? [] : [host.id]));
}
