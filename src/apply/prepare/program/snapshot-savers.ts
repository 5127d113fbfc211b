import { type ClusterUnit, isMove, type RunProgram } from "#apply/engine/index.js";
import { distinctBy, factsOfService } from "#model/index.js";

/** The name of the pre-flight check. Skipping it also skips the run's own snapshots. */
export const ETCD_SNAPSHOT = "etcd-snapshot";

/** An etcd member that saves a snapshot, and its first phase. The snapshot is kept as long as the record of that phase. */
interface Saver extends ClusterUnit {
  readonly phase: number;
}

/** One member for each k3s or RKE2 cluster in which an etcd member moves. kubeadm's save theirs in a step. */
export function listSavers({ phases, starts }: RunProgram): readonly Saver[] {
  const savers = [...phases.flatMap(({ turns = [] }) => turns), ...(starts ?? [])].flatMap(
    ({ servers, members, restarts }) =>
      restarts
        .filter(
          (each) => isMove(each) && members.includes(each.host) && !factsOfService(each.unit).storesAddresses,
        )
        .map(({ host, unit }) => ({ host, unit, cluster: servers[0]?.host ?? host })),
  );
  return distinctBy(savers, ({ cluster }) => cluster).map(({ host, unit }) => {
    const first = phases.find(({ steps }) => steps.some((step) => step.host === host));
    return { host, unit, phase: first?.number ?? 1 };
  });
}

/** The name by which `--accept` lets a run begin although this member could save no snapshot. */
export function nameOfUnsaved({ host }: ClusterUnit): string {
  return `no-snapshot:${host}`;
}
