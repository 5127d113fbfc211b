import { hostId, type Snapshot } from "#model/index.js";
import { findNodes } from "#model/nodes/index.js";
import type { GuardedGap, GuardedStep } from "#plan/file/index.js";
import { findGuardedHolderGaps } from "./holder-gaps.js";
import type { PlannedSteps } from "./planned-steps.js";
import { findGuardedPodGaps } from "./pod-network-gaps.js";
import { findGuardedProfileGaps } from "./profile-gaps.js";
import { findTunnelGaps } from "./tunnel-gaps.js";

/** The networks around a plan's guarded steps. */
interface GuardedScene extends Pick<PlannedSteps, "before" | "clusters"> {
  /** As the proved phases leave it. */
  readonly proved: Snapshot;
  readonly after: Snapshot;
}

/** What guarded steps interrupt that programs repair by themselves: elected addresses, IPv6, tunnels and the pod network. */
export function findGuardedGaps(steps: readonly GuardedStep[], scene: GuardedScene): readonly GuardedGap[] {
  const nodes = findNodes(scene.before.hosts, scene.clusters);
  return steps.flatMap((step) => {
    const id = hostId(step.host);
    const [start, end] = [scene.proved.hosts.get(id), scene.after.hosts.get(id)];
    const hasPeers = nodes.size > 1 && nodes.has(id) && step.pass === undefined;
    return [
      ...findGuardedHolderGaps(step, scene),
      ...findGuardedProfileGaps(step, scene.before),
      ...findTunnelGaps(step, scene.before),
      ...(hasPeers && start && end ? findGuardedPodGaps(start, end) : []),
    ];
  });
}
