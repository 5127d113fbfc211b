import type { Invariant } from "#model/index.js";
import type { NetworkEnds, PlanIntent } from "#plan/planner/index.js";
import type { FlowUse } from "#plan/uses/index.js";
import { tryClass } from "./find-harm.js";
import type { PacketClass } from "./packet-class.js";
import { explainEnd } from "./send.js";
import { type ComparedSides, openSides } from "./sides.js";
import { listNeededPackets } from "./use-packets.js";
import { findAllowance } from "./weigh-harms.js";
import { explainHarm, HARMS, nameOfLoss } from "./word-harms.js";

/** What becomes of a connection that was seen. */
export interface FollowedConnection {
  /** `unexplained`: it does not pass before the change either, so the model cannot blame the change. */
  readonly result: "kept" | "closed" | "unknown" | "unexplained";
  /** The end of a sentence; empty if it is kept. */
  readonly why: string;
  /** The name by which `--accept` allows its loss. */
  readonly name: string;
  readonly allowedBy: Invariant | null;
}

/**
 * Opens each of these connections again, in two real states. One is missing from the result if no host differs in its family, or if the
 * model has no place where its client's packets start.
 */
export function followConnections(
  networks: NetworkEnds,
  intent: PlanIntent,
  uses: readonly FlowUse[],
): ReadonlyMap<FlowUse, FollowedConnection> {
  const followed = new Map<FlowUse, FollowedConnection>();
  for (const sides of openSides(networks, intent, uses))
    for (const packets of listNeededPackets(sides, [])) {
      const { use } = packets;
      if (use?.host == null) continue;
      followed.set(use, {
        ...follow(sides, packets),
        name: nameOfLoss({ ...packets, owner: use.host }),
        allowedBy: findAllowance(intent, packets, use.host),
      });
    }
  return followed;
}

function follow(sides: ComparedSides, packets: PacketClass): Pick<FollowedConnection, "result" | "why"> {
  const port = packets.use?.port;
  const { before, after, result } = tryClass(sides, packets, port);
  if (before.length > 0 && before.every(({ verdict }) => verdict !== "delivered")) {
    const isOpened = after.length > 0 && after.every(({ verdict }) => verdict === "delivered");
    const explain = (): string => explainEnd(sides.before.world, { ...packets.exchanges.before, port });
    return isOpened ? { result: "kept", why: "" } : { result: "unexplained", why: explain() };
  }
  if (typeof result === "string" || HARMS[result.kind].effect === "new-source")
    return { result: "kept", why: "" };
  return { result: HARMS[result.kind].effect === "lost" ? "closed" : "unknown", why: explainHarm(result) };
}
