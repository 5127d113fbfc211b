import type { HostId, Snapshot } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { LostUse } from "#plan/file/index.js";
import { findInvariant, type NetworkEnds, type PlanIntent } from "#plan/planner/index.js";
import type { Use } from "#plan/uses/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import type { PacketLoss } from "./packet-class.js";

/** A change, with what it does to packets. */
export interface JudgedChange extends NetworkEnds, Pick<OpenedChange, "renumbered"> {
  readonly intent: PlanIntent;
  readonly losses: readonly PacketLoss[];
  /** The target with its new firewall rules; missing or null if they stay the same. */
  readonly loadRules?: () => Snapshot | null;
  /** The hosts that get those rules. */
  readonly listRuled?: () => readonly HostId[];
}

/** What a change does to a use that it does not keep. `why` is a sentence. */
export interface Harmed extends Pick<LostUse, "name" | "effect" | "what" | "test"> {
  readonly why: string;
  /** Where the harm shows, if that is not at the evidence of the use. */
  readonly at?: Pick<LostUse, "place" | "hosts">;
}

/** null if the change keeps the use. */
export type Judge<Kind extends Use["kind"]> = (use: Extract<Use, { kind: Kind }>) => Harmed | null;

/** Whether an invariant allows a host to lose an address. */
export function isFreed({ invariants }: PlanIntent, from: HostId, to: Ip): boolean {
  const stated = findInvariant(invariants, { from, to }, new Map());
  return stated !== null && stated.expect !== "delivered";
}
