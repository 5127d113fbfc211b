import { deviceConfiguration } from "#formats/fleet/index.js";
import { bootHost, type Fleet, type FleetHost, type Host } from "#model/index.js";
import { deriveHardware } from "./hardware.js";
import type { MacSource } from "./mac.js";
import { platformSysctls } from "./platform-defaults.js";

/**
 * The state of a host that is described by facts, as a snapshot holds that of any other; null for a host that is not. The same facts give
 * the same state, beside live hosts and beside derived ones.
 *
 * @param macOf Gives a link an Ethernet address where the fleet file has none.
 */
export function deviceHost(fleet: Fleet, host: FleetHost, macOf: MacSource): Host | null {
  if (host.device === undefined) return null;
  const configuration = deviceConfiguration(host.device, host.source);
  const hardware = deriveHardware(fleet, host, { configuration, macOf });
  return bootHost({ id: host.id, configuration, hardware, sysctls: platformSysctls(host) }).host;
}
