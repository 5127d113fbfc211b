import { type Cluster, groupBy, type HostId, isRestart, type Operation, roleOf } from "#model/index.js";
import type { HostChange, Phase } from "../phases/plan.js";
import { agentsAtOnce } from "./batch-order.js";
import { findMixedBackend } from "./pod-network.js";
import { checkQuorum, type QuorumQuestion } from "./quorum.js";
import { findRenumberings, type Milestones, type Renumbering } from "./renumbering.js";
import { checkTakenAddresses } from "./renumbering-batches.js";
import { hostOfMover } from "./requirements.js";
import { checkSettings, findEarlyPass } from "./settings-batches.js";
import { checkTurns } from "./turns.js";

/** Phases that are claimed to be a plan. */
export interface ClaimedBatches extends QuorumQuestion {
  readonly changes: readonly HostChange[];
  readonly phases: readonly Phase[];
}

/**
 * The first quorum or restart rule that the phases break, or null. No packet shows these rules, so the flow proof cannot check them.
 * Any order that obeys them passes, not only the planner's.
 */
export function checkBatches(claimed: ClaimedBatches): string | null {
  const { clusters, strategy, changes } = claimed;
  const renumberings = findRenumberings(changes, clusters);
  const quorum = checkSettings(clusters, strategy, changes) ?? checkQuorum(claimed) ?? checkTurns(claimed);
  if (quorum !== null || strategy === "full-stop") return quorum;
  const timeline = buildTimeline(claimed);
  const broken = [
    checkTakenAddresses(clusters, changes),
    strategy === "rolling-stop" ? findJointStop(claimed) : null,
    ...clusters.map((cluster) => findJointRestart(cluster, timeline)),
    ...clusters.map((cluster) =>
      findEarlyPass(cluster, changes, ({ host, stage }) => timeline.get(host)?.[stage - 1]?.phase ?? 0),
    ),
    ...clusters.map((cluster) => findCrowdedRestart(cluster, timeline)),
    findMixedBackend(claimed),
    findMissingGate(timeline),
    ...renumberings.map((each) => findUncertifiedMove(each, timeline)),
    ...renumberings.map((each) => findEarlyAgent(each, timeline)),
    ...(strategy === "live" ? renumberings : []).map((each) => findEarlyRelease(each, timeline)),
  ];
  return broken.find((why) => why !== null) ?? null;
}

/** Each host's operations with the phase of each, from 1. */
type Timeline = ReadonlyMap<HostId, readonly { readonly operation: Operation; readonly phase: number }[]>;

function buildTimeline({ changes, phases }: ClaimedBatches): Timeline {
  const numbers = new Map(changes.map(({ host }): [HostId, number[]] => [host, []]));
  for (const [index, { steps }] of phases.entries())
    for (const { host, fromStage, toStage } of steps)
      numbers.get(host)?.push(...new Array<number>(toStage - fromStage).fill(index + 1));
  return new Map(
    changes.map(({ host, operations }) => [
      host,
      operations.map((operation, index) => ({ operation, phase: numbers.get(host)?.[index] ?? 0 })),
    ]),
  );
}

/** A member is stopped even if only its switch port moves. */
function findJointStop({ clusters, phases }: ClaimedBatches): string | null {
  for (const [index, { steps, isTrial }] of phases.entries()) {
    if (isTrial) continue;
    const stopped = [...new Set(steps.map(({ host }) => hostOfMover(host)))].filter((host) =>
      clusters.some((cluster) => roleOf(cluster, host) !== null),
    );
    const areFewAgents = (cluster: Cluster): boolean =>
      stopped.length <= agentsAtOnce(cluster) && stopped.every((host) => roleOf(cluster, host) === "agent");
    if (stopped.length > 1 && !clusters.some(areFewAgents))
      return `Phase ${index + 1} changes ${stopped.length} nodes at once, but \`rolling-stop\` allows only one server or a fifth of the agents`;
  }
  return null;
}

function findJointRestart({ servers }: Cluster, timeline: Timeline): string | null {
  const away = new Map<number, HostId>();
  for (const { host } of servers)
    for (const { phase } of timeline.get(host)?.filter(({ operation }) => isRestart(operation)) ?? []) {
      const other = away.get(phase) ?? host;
      if (other !== host)
        return `Phase ${phase} restarts the servers \`${other}\` and \`${host}\`, but only one may be down at a time`;
      away.set(phase, host);
    }
  return null;
}

function findCrowdedRestart(cluster: Cluster, timeline: Timeline): string | null {
  const phases = cluster.agents.flatMap(({ host }) => [
    ...new Set(timeline.get(host)?.flatMap(({ operation, phase }) => (isRestart(operation) ? [phase] : []))),
  ]);
  const most = agentsAtOnce(cluster);
  const crowded = [...groupBy(phases, (phase) => phase)].find(([, agents]) => agents.length > most);
  return crowded === undefined
    ? null
    : `Phase ${crowded[0]} restarts ${crowded[1].length} of the ${cluster.agents.length} agents of cluster \`${cluster.name}\`, but only ${most} may be down at a time`;
}

/** Other nodes notice a restart only later. Plans with `etcd-peer` have both restarts of a server in one step. */
function findMissingGate(timeline: Timeline): string | null {
  for (const [host, own] of timeline) {
    const last = own.findLastIndex(({ operation }) => isRestart(operation));
    const open = own.find(
      ({ operation, phase }, index) =>
        (index === last || operation.kind === "etcd-certificates") && own[index + 1]?.phase === phase,
    );
    if (open !== undefined)
      return `In phase ${open.phase}, \`${host}\` runs more commands after its restart, with no gate in between`;
  }
  return null;
}

interface Moment {
  readonly host: HostId;
  readonly phase: number;
}

type Milestone = Exclude<keyof Milestones, "host" | "operations" | "isLeader">;

/** When the hosts pass a milestone, the earliest first. */
function momentsOf(
  hosts: readonly Milestones[],
  milestone: Milestone,
  timeline: Timeline,
): readonly Moment[] {
  return hosts
    .flatMap(({ host, [milestone]: stage }) => {
      const phase = stage === null ? undefined : timeline.get(host)?.[stage - 1]?.phase;
      return phase === undefined ? [] : [{ host, phase }];
    })
    .sort((a, b) => a.phase - b.phase);
}

/** etcd refuses a peer whose source address is not in its certificate; etcd, pkg/transport/listener_tls.go, checkCertSAN. */
function findUncertifiedMove({ servers }: Renumbering, timeline: Timeline): string | null {
  const bare = servers.find(({ host }) =>
    timeline.get(host)?.some(({ operation }) => operation.kind === "etcd-peer"),
  );
  if (bare !== undefined)
    return `\`${bare.host}\` moves to its new address without both addresses in its certificates`;
  const [first] = momentsOf(servers, "begun", timeline);
  const last = momentsOf(servers, "certified", timeline).at(-1);
  if (first === undefined || last === undefined || last.phase < first.phase) return null;
  return `\`${first.host}\` starts to move in phase ${first.phase}, but the certificates of \`${last.host}\` contain both of its addresses only after phase ${last.phase}`;
}

/** An agent starts with the new address of a server, which has to serve there by then. */
function findEarlyAgent({ servers, agents }: Renumbering, timeline: Timeline): string | null {
  const [first] = momentsOf(agents, "restarted", timeline);
  const last = momentsOf(servers, "restarted", timeline).at(-1);
  if (first === undefined || last === undefined || last.phase < first.phase) return null;
  return `The agent \`${first.host}\` restarts in phase ${first.phase}, but the server \`${last.host}\` does not move until phase ${last.phase}`;
}

function findEarlyRelease({ servers, agents, others }: Renumbering, timeline: Timeline): string | null {
  const [first] = momentsOf([...servers, ...agents, ...others], "released", timeline);
  const last = momentsOf([...servers, ...agents], "restarted", timeline).at(-1);
  if (first !== undefined && last !== undefined && first.phase <= last.phase)
    return `\`${first.host}\` removes its old address in phase ${first.phase}, but \`${last.host}\` may use that address until it restarts in phase ${last.phase}`;
  const listed = servers.find(({ released, closed }) => released !== null && released < (closed ?? 0));
  return listed === undefined
    ? null
    : `\`${listed.host}\` removes its old address while it is still one of its peer URLs`;
}
