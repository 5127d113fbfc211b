import { distributionOfService } from "#model/index.js";
import type { KnownFleet } from "./fleet-file/known-fleet.js";
import type { FoundHost } from "./found.js";
import { NODE_UNITS } from "./installers.js";

/**
 * The k3s or RKE2 unit that should be running on a host but is not: an enabled unit, or a k3s unit still installed on a member listed
 * in the fleet file. Returns null if there is none or the host runs a node.
 */
export function stoppedUnitOf({ id, survey }: FoundHost, known: KnownFleet["clusters"]): string | null {
  const surveyed = [...survey.active, ...survey.enabled];
  const units = [...NODE_UNITS, ...surveyed.filter((unit) => distributionOfService(unit) === "k3s")];
  if (units.some((unit) => survey.active.has(unit))) return null;
  const isMember = [...known.values()].some((hosts) => hosts.includes(id));
  const installed = NODE_UNITS.find(
    (unit) => isMember && survey.files.has(`/etc/systemd/system/${unit}.service`),
  );
  return units.find((unit) => survey.enabled.has(unit)) ?? installed ?? null;
}
