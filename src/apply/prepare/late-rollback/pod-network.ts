import type { PreflightCheck } from "#apply/engine/index.js";
import { holdsIp } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { describePodCut } from "#plan/review/index.js";
import type { HostRollback } from "./predict-rollback.js";

/** Declares the gap of a pod network that follows the rollback by itself. Fails if it would lose its address and may find no other. */
export function reviewPodNetwork(host: HostRollback): readonly PreflightCheck[] {
  const { today, rolledBack, move, podNetwork, isExact } = host;
  if (move === null) return [];
  const name = "pod-network";
  const isLost = podNetwork !== "restarts" && !holdsIp(rolledBack, move.from.ip);
  const loss = `On \`${today.id}\`, the rollback removes \`${formatIp(move.from.ip)}\`, which ${move.name} uses.`;
  // An inexact prediction may lack the address that it will find.
  if (isLost && (!move.isDetected || (move.to === null && isExact))) {
    const detail = `${loss} It is not known to find another address, so the pods there may stay cut off.`;
    return [{ name, outcome: "failed", detail, hint: `Move ${move.name} to an address that stays first.` }];
  }
  const cut = describePodCut(today.id, move, move.seconds + (isLost ? move.detectionSeconds : 0));
  return [{ name, outcome: "warning", detail: `${isLost ? `${loss} ` : ""}${cut}.`, hint: "" }];
}
