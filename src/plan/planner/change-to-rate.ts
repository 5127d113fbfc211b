import type { Cluster, HostId, Invariant, Snapshot, StagedHost } from "#model/index.js";
import type { SshPorts } from "#model/nodes/index.js";
import type { Quorum } from "#model/quorum/index.js";
import type { HostChange } from "#plan/search/index.js";
import type { PodLife } from "./running-pods.js";

/** A change to rate: its start and target, the stages of the changing hosts, and the fleet's declarations about flows. */
export interface ChangeToRate {
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** The target network with its own wiring, if that differs from the shared wiring of both ends. */
  readonly target?: Snapshot;
  readonly clusters: readonly Cluster[];
  readonly quorums?: readonly Quorum[] | undefined;
  /** The host that the operator works from, if it is in the fleet. */
  readonly operator?: HostId | null;
  /** The hosts whose SSH port is not 22. */
  readonly sshPorts?: SshPorts;
  readonly changes: readonly HostChange[];
  readonly invariants: readonly Invariant[];
  /** Hosts with flow information beyond the model; they are equivalent to no other host. */
  readonly unlike?: ReadonlySet<HostId>;
  /** Defaults to `running`. */
  readonly pods?: PodLife;
}

/** Every host with all its stages. */
export function stageHosts(before: Snapshot, changes: readonly HostChange[]): readonly StagedHost[] {
  const stages = new Map(changes.map((change) => [change.host, change.stages]));
  return [...before.hosts.values()].map((host) => ({ id: host.id, stages: stages.get(host.id) ?? [host] }));
}

/** The same with each host's target as its last stage, because a reboot may leave it in another state than the commands do. */
export function stageWithTarget({
  before,
  after,
  changes,
}: Pick<ChangeToRate, "before" | "after" | "changes">): readonly StagedHost[] {
  return stageHosts(before, changes).map(({ id, stages }) => ({
    id,
    stages: [...stages, after.hosts.get(id) ?? []].flat(),
  }));
}
