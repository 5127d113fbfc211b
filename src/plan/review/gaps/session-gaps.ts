import { holdsIp } from "#model/index.js";
import { familyOf, formatIp, formatPrefix, type Prefix } from "#model/ip/index.js";
import { nodeAddressesOf } from "#model/nodes/index.js";
import { listMovedSessions, type MovedSession } from "#model/pools/index.js";
import { few } from "#model/text/index.js";
import type { FoundGap } from "#plan/file/index.js";
import { listEnds, listMoves, type PhaseMove } from "./moves.js";
import type { PlannedSteps } from "./planned-steps.js";

/** For the speaker's pod to be replaced, and to connect. */
const SECONDS = 30;

/** A router withdraws a node's routes when its session ends, and learns them again from the new address. */
export function findSessionGaps(steps: PlannedSteps): readonly FoundGap[] {
  const sessions = listMovedSessions(steps.before.hosts, listEnds(steps), steps.clusters);
  if (sessions.length === 0) return [];
  const phases = listMoves(steps);
  return sessions.flatMap((session) => {
    const { node, oldIp } = session;
    const findPhase = (ends: (move: PhaseMove) => boolean): number =>
      phases.findIndex((moves) => moves.some((move) => move.host === node && ends(move))) + 1;
    const phase =
      findPhase(
        ({ first, last }) => nodeAddressesOf(first).includes(oldIp) && !nodeAddressesOf(last).includes(oldIp),
      ) || findPhase(({ last }) => !holdsIp(last, oldIp));
    return phase === 0 ? [] : describe(session, phase);
  });
}

function describe({ router, node, newIp, learned }: MovedSession, phase: number): FoundGap {
  const name = (destination: Prefix): string =>
    destination.length === familyOf(destination.address).bits
      ? formatIp(destination.address)
      : formatPrefix(destination);
  const only = learned.filter(({ isOnly }) => isOnly);
  const addresses = (only.length > 0 ? only : learned).map(({ destination }) => name(destination));
  const shared = { cause: "bgp-session-moves" as const, hosts: [node], addresses, phase };
  const why = `The BGP session of ${node} starts again from ${formatIp(newIp)}, which ${router} must accept.`;
  return only.length > 0
    ? {
        ...shared,
        kind: "interruption",
        seconds: SECONDS,
        message: `${few(addresses)} may not answer for up to ${SECONDS} s, also in a rollback. ${why}`,
      }
    : {
        ...shared,
        kind: "open-connections",
        seconds: null,
        message: `Open connections to ${few(addresses)} may be reset, also in a rollback. Other nodes take new ones. ${why}`,
      };
}
