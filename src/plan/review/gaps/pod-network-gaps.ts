import { findPodNetworkMove, type PodNetworkMove } from "#checks/index.js";
import { type Host, type HostId, holdsIp, isRestart } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { findNodes } from "#model/nodes/index.js";
import type { FoundGap, GapCause, GuardedGap } from "#plan/file/index.js";
import { movesNode } from "#plan/steps/index.js";
import { cutoverSecondsOf } from "./cutover-gaps.js";
import { listMoves, type PhaseMove } from "./moves.js";
import type { PlannedSteps } from "./planned-steps.js";

/** The gaps of pods whose network follows its node by itself, to another interface or address. */
export function findPodNetworkGaps(steps: PlannedSteps): readonly FoundGap[] {
  const nodes = findNodes(steps.before.hosts, steps.clusters);
  const moved = steps.changes.flatMap((change) => {
    const { host, stages } = change;
    const [start, end] = [stages[0], stages.at(-1)];
    const move = nodes.size > 1 && nodes.has(host) && start && end && findPodNetworkMove(start, end);
    if (!move || move.to === null) return [];
    return { start, end, move, isDriven: steps.strategy !== "full-stop" && movesNode(change) };
  });
  if (moved.length === 0) return [];
  const phases = listMoves(steps).map((moves) => new Map(moves.map((step) => [step.host, step])));
  return moved.flatMap((node) => {
    const { start, move } = node;
    const index = phases.findIndex((moves) => {
      const last = moves.get(start.id)?.last;
      const to = last && findPodNetworkMove(start, last)?.to;
      return to?.ip === move.to?.ip && to?.link === move.to?.link;
    });
    const step = phases[index]?.get(start.id);
    return step === undefined ? [] : declare(node, step, index + 1);
  });
}

/** The same for a guarded step, after which no pod is replaced: the pod network must notice a new address by itself. */
export function findGuardedPodGaps(start: Host, end: Host): readonly GuardedGap[] {
  const move = findPodNetworkMove(start, end);
  if (move === null || move.to === null) return [];
  const isKept = move.to.ip === move.from.ip;
  const seconds = move.seconds + (isKept ? RELOAD_SECONDS : move.detectionSeconds);
  const cause = isKept ? "pod-network-link" : "pod-network-address";
  const message = `${describePodCut(start.id, move, seconds)}, and again in a rollback.`;
  return [{ kind: "interruption", cause, hosts: [start.id], addresses: [], seconds, message }];
}

/** An allowance for the host's tool to set up the new interface. */
const RELOAD_SECONDS = 10;

interface MovedNode {
  readonly start: Host;
  readonly end: Host;
  readonly move: PodNetworkMove;
  /** The node moves, so `apply` replaces the pod network's pod after its restart. */
  readonly isDriven: boolean;
}

function declare(
  { start, end, move, isDriven }: MovedNode,
  step: PhaseMove,
  phase: number,
): readonly FoundGap[] {
  const { from, to, seconds, detectionSeconds } = move;
  const fields = { kind: "interruption" as const, hosts: [start.id], addresses: [] };
  const forward = (cause: GapCause, total: number): FoundGap => {
    const message = `${describePodCut(start.id, move, total)}, and again in a rollback.`;
    return { ...fields, cause, phase, seconds: total, message };
  };
  if (to === null || to.ip === from.ip)
    return [forward("pod-network-link", seconds + cutoverSecondsOf(step))];
  const isReplaced = isDriven && step.operations.some(isRestart);
  const unnoticed = seconds + detectionSeconds;
  const losesOld = !isReplaced && !holdsIp(isDriven ? step.last : end, from.ip);
  const own = forward("pod-network-address", losesOld ? unnoticed : seconds);
  if (losesOld || isReplaced || holdsIp(start, to.ip)) return [own];
  const message = `Only in a rollback: pods on \`${start.id}\` are cut off for up to ${unnoticed} s, until ${move.name} notices that ${formatIp(to.ip)} is gone.`;
  return [own, { ...fields, cause: "pod-network-rolled-back", phase: null, seconds: unnoticed, message }];
}

/** What a move of the pod network does to the pods of its node, as a sentence without its full stop. */
export function describePodCut(host: HostId, { name, from, to }: PodNetworkMove, seconds: number): string {
  const address = to === null ? "another address" : formatIp(to.ip);
  const target = to?.ip === from.ip ? `\`${to.link}\`` : address;
  return `Pods on \`${host}\` are cut off from other nodes for up to ${seconds} s while ${name} moves to ${target}`;
}
