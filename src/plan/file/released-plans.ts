import type { Host } from "#model/index.js";
import type { PlanFile } from "./schema.js";

/** Whether a plan with a cluster was written by an earlier version, which did not store the Service network. */
export function isOfEarlierVersion({ clusters }: PlanFile): boolean {
  return clusters.some(({ serviceCidr }) => serviceCidr === undefined);
}

/** Such a plan leaves kubeadm's steps to the operator, and has none for the nodes that keep their address. So they stay manual. */
export function withManualMoves(host: Host): Host {
  const { owners } = host;
  return owners?.moves
    ? { ...host, owners: { ...owners, moves: { ...owners.moves, isManual: true } } }
    : host;
}
