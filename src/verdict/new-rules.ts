import {
  findNewlyClosed,
  isAdmittedBeforeUfw,
  loadChangedRules,
  loadRestartedRules,
} from "#edit/firewall/index.js";
import { roleOf } from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import { clusterPortsOn, nameOfClosedPort } from "#model/nodes/index.js";
import {
  compareConnections,
  comparePackets,
  type PacketComparison,
  refuseMutual,
  withoutDoubts,
} from "#plan/differential/index.js";
import { keepFilters, type NetworkEnds, type PlanIntent, type RefusedOutcome } from "#plan/planner/index.js";
import { isMutual, listLogins, listMutualUses, type Use } from "#plan/uses/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import type { SearchedChange } from "./stages.js";

/**
 * What the new firewall rules do to all packets; null if they stay the same. Rules from files lack the chains that a VPN adds, so what
 * those admit is no loss.
 */
export function compareUnderNewRules(
  change: OpenedChange,
  intent: PlanIntent,
  uses: readonly Use[],
): SearchedChange["underNewRules"] {
  const loaded = loadChangedRules(change);
  if (loaded === null) return null;
  const all = comparePackets(loaded, intent, [
    ...uses.filter((use) => !isMutual(use)),
    ...listMutualUses(loaded, intent),
  ]);
  const packets = withoutDoubts({ ...all, losses: [...all.losses, ...compareNewLinks(loaded, intent)] });
  const hasDoubts =
    !all.isComplete ||
    all.losses.some(({ harm }) => harm.kind === "unmodelled" || harm.kind === "no-way-back");
  const losses = packets.losses.filter(({ host, owner, to, harm, ports, exchanges }) => {
    const link = exchanges.after.incoming;
    if (harm.kind !== "dropped" || ports === null || host !== owner || link === undefined) return true;
    return !isAdmittedBeforeUfw(change.after, { host, link, family: familyOf(to.sample) });
  });
  return {
    ...packets,
    hasDoubts,
    reloaded: loaded.after.snapshot,
    losses: nameClosedPorts(losses, loaded, intent),
  };
}

/** A link of corosync or Ceph that the change adds has no traffic yet, so the target is compared with itself under the old rules. */
function compareNewLinks({ before, after }: NetworkEnds, intent: PlanIntent): readonly Loss[] {
  if (!intent.quorums?.some(({ target }) => target !== undefined)) return [];
  const ends = { before: { ...after, snapshot: keepFilters(before.snapshot, after.snapshot) }, after };
  const links = listMutualUses(ends, intent).filter(({ evidence }) => evidence.kind === "quorum");
  return compareConnections(ends, intent, links).losses;
}

/** A cluster's port that closes is one loss, whichever nodes, pods and connections show it, and whatever the port carries. */
function nameClosedPorts(
  losses: readonly Loss[],
  ends: NetworkEnds,
  { clusters }: PlanIntent,
): readonly Loss[] {
  const isOfCluster = ({ host, from, use, harm }: Loss): boolean =>
    use !== undefined &&
    harm.kind === "dropped" &&
    from?.kind !== "others" &&
    clusters.some((cluster) => roleOf(cluster, host) !== null);
  if (!losses.some(isOfCluster)) return losses;
  const nodes = [...ends.before.snapshot.hosts.values()].filter(({ id }) =>
    clusters.some((cluster) => roleOf(cluster, id) !== null),
  );
  const needed = new Set([
    ...findNewlyClosed(ends.before, ends.after).map(({ to, port }) => nameOfClosedPort(to, port)),
    ...nodes.flatMap((node) =>
      clusterPortsOn(node).map(({ number }) => nameOfClosedPort(node.id, { protocol: "tcp", number })),
    ),
  ]);
  return losses.map((loss) => {
    const { owner: host, use, harm } = loss;
    if (!isOfCluster(loss) || harm.kind !== "dropped") return loss;
    const ports = [host && use?.port && { host, port: use.port }, harm.blocked?.()];
    const objection = ports
      .flatMap((each) => (each ? nameOfClosedPort(each.host, each.port) : []))
      .find((name) => needed.has(name));
    return objection === undefined ? loss : { ...loss, objection };
  });
}

type Loss = PacketComparison["losses"][number];

/** Refuses a change after which a firewall shuts a host's SSH: at once, or when its rules are next loaded. */
export function refuseLostLogins(change: SearchedChange): RefusedOutcome | null {
  const { packets, underNewRules, intent, outcome } = change;
  const atOnce = refuseMutual("login", packets);
  if (atOnce !== null) return atOnce;
  if (underNewRules !== null) return refuseMutual("login", underNewRules);
  const restarted = outcome.kind === "proved" ? loadRestartedRules(change) : null;
  if (restarted === null) return null;
  const { losses } = compareConnections(restarted, intent, listLogins(restarted, intent));
  return refuseMutual("login", { losses, reloaded: restarted.after.snapshot });
}
