import type { Finding } from "#checks/index.js";
import { allGuardedStepsOf, type GuardedStep, withCaveats } from "#plan/file/index.js";
import { refuseRemovedTunnels } from "#plan/guarded/index.js";
import { type RefusedOutcome, refused } from "#plan/planner/index.js";
import { findQuorumNeed, listWholeVoters, reviewQuorums, reviewReloads } from "#plan/review/index.js";
import { statesOf } from "#plan/search/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { type ObjectionRow, raise } from "./objection.js";
import { type DecidedChange, hasFile, type VerdictOptions } from "./request.js";

type Unstored = Omit<DecidedChange, "file">;

/** A plan whose steps are all known. */
interface FinishedPlan extends Unstored {
  readonly guarded: readonly GuardedStep[];
  /** null without corosync and Ceph. */
  readonly quorums: ReturnType<typeof reviewQuorums> | null;
}

/** Objections to the steps of a finished plan. */
const TO_STEPS: readonly ObjectionRow<FinishedPlan>[] = [
  { name: "down-hosts", leadsTo: "refused", find: findNeededServers },
  {
    name: "lost-quorum",
    leadsTo: "refused",
    find: ({ quorums }) => (quorums?.ok === false ? refused(quorums.error) : null),
  },
];

/** Adds what a finished plan means for etcd, corosync and Ceph, which may refuse it. `target` includes the guarded steps. */
export function settleQuorums(
  result: Unstored,
  guarded: readonly GuardedStep[] = [],
  target = result.change.after,
): Unstored {
  const { change, caveats } = result;
  if (!hasFile(result.outcome)) return result;
  const quorums = reviewSteps(result, guarded, target);
  const raised = raise(TO_STEPS, { ...result, guarded, quorums }, {});
  if (!hasFile(raised.outcome)) return { ...result, ...raised, caveats: [] };
  if (!quorums?.ok) return result;
  return {
    ...result,
    change: { ...change, quorums: quorums.value.quorums },
    caveats: [...quorums.value.caveats, ...caveats],
  };
}

function reviewSteps(
  { outcome, change: { before, quorums } }: Unstored,
  guarded: readonly GuardedStep[],
  target: Network,
): FinishedPlan["quorums"] {
  if (quorums.length === 0) return null;
  const { change, phases } =
    outcome.kind === "proved" ? outcome : { change: { before: before.snapshot, changes: [] }, phases: [] };
  const changes = new Map(change.changes.map((each) => [each.host, each]));
  const starts = statesOf(change.before, phases, changes).slice(0, -1);
  return reviewQuorums(quorums, { ...change, after: target.snapshot, guarded, starts });
}

/** The search sees only the servers that run, and etcd may not be able to spare those that are down. */
function findNeededServers({ outcome, change: { down }, guarded }: FinishedPlan): RefusedOutcome | null {
  if (down === null) return null;
  const isProved = outcome.kind === "proved";
  const why = findQuorumNeed(down.hosts, listWholeVoters(down), {
    strategy: isProved ? outcome.strategy : "live",
    changes: isProved ? outcome.change.changes : [],
    guarded,
  });
  return why === null ? null : refused(why);
}

const WHY =
  "The change reloads config files that contain settings which are not active. That would load them too, and no proof covers them.";

/**
 * @accept `configuration-not-in-force:HOST:SETTING`: A reload also loads a setting that the host's files have, but that
 * is not active.
 */
const UNLOADED: ObjectionRow<{ readonly findings: readonly Finding[] }> = {
  name: "unloaded-settings",
  leadsTo: "refused",
  isCheck: true,
  find: ({ findings }) => (findings.length === 0 ? null : { ...refused(WHY), findings }),
};

/** @accept `removed-tunnel:HOST`: wg-quick restarts the interface below flannel's tunnel. */
const REMOVED_TUNNEL: ObjectionRow<{ readonly steps: readonly GuardedStep[]; readonly before: Network }> = {
  name: "removed-tunnel",
  leadsTo: "refused",
  isCheck: true,
  find: ({ steps, before }) => refuseRemovedTunnels(steps, before),
};

/** Refuses a plan whose reloads would load more than it states, or delete flannel's tunnel. Only the finished plan shows which hosts reload. */
export function stopAtReloads(
  request: VerdictOptions,
  change: OpenedChange,
  result: DecidedChange,
): DecidedChange {
  if (result.file === null) return result;
  const { findings, caveats } = reviewReloads(result.file, change);
  const reloads = { ...result, findings, steps: allGuardedStepsOf(result.file), before: change.before };
  const { outcome, objections } = raise<typeof reloads>([UNLOADED, REMOVED_TUNNEL], reloads, request);
  if (outcome.kind === "refused") return { ...result, outcome, objections, caveats: [], file: null };
  const waived = findings.map(({ message }) => ({
    kind: "request" as const,
    message: `${message} The run would load it, and no proof covers that.`,
  }));
  const added = [...waived, ...caveats];
  if (added.length === 0) return { ...result, objections };
  return {
    ...result,
    objections,
    caveats: [...result.caveats, ...added],
    file: withCaveats(result.file, added),
  };
}
