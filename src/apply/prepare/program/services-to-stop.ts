import type { HostServices } from "#apply/engine/index.js";
import {
  DISTRIBUTIONS,
  err,
  type Failure,
  type Fleet,
  type HostId,
  k3sUnitOf,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import type { Strategy } from "#plan/search/index.js";
import { say } from "./messages.js";

/**
 * The k3s units of the members that a run stops, by host.
 * There is no such run for other distributions: the control plane of RKE2 and kubeadm outlives their units.
 */
export function servicesToStop(
  strategy: Strategy,
  fleet: Fleet | null,
  start: Snapshot,
  isStopped: (member: HostId) => boolean,
): Result<readonly HostServices[], Failure> {
  if (strategy === "live") return ok([]);
  if (fleet === null) return err(say.servicesUnknown(strategy));
  const other = fleet.clusters.find(({ distribution }) => !DISTRIBUTIONS[distribution].embedsControlPlane);
  if (other?.distribution === "other") return err(say.distributionUnknown(strategy, other.name));
  if (other !== undefined) return err(say.staticPods(strategy, other.name));
  const systems = new Map(fleet.hosts.map(({ id, os }) => [id, os]));
  const members = fleet.clusters.flatMap(({ servers, agents }) => [
    ...servers.map(({ host }) => ({ host, role: "server" as const })),
    ...agents.map(({ host }) => ({ host, role: "agent" as const })),
  ]);
  return ok(
    members
      .filter(({ host }) => isStopped(host))
      .map(({ host, role }) => ({
        host,
        units: [`${k3sUnitOf(role, systems.get(host), start.hosts.get(host)?.owners?.service)}.service`],
      })),
  );
}
