import type { Advice, Finding } from "#checks/index.js";
import { applyAll, type Host, type HostId, type Snapshot } from "#model/index.js";
import { findPlan, noteSettings, planIntent } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import { withAdvisedVip } from "./advised-vip.js";
import { checkChange } from "./checked-change.js";

/** Where an advice is to lead from: the network as it is, and the one that a finding is about. */
export interface AdviceTrial {
  readonly now: Network;
  readonly target: Network;
}

/** Whether an advice may be printed: after it the finding is gone, no check has an error that is not there today, and a plan is proved. */
export function passes({ now, target }: AdviceTrial, finding: Finding, advice: Advice): boolean {
  const snapshot = carryOut(target.snapshot, advice);
  if (snapshot === null) return false;
  const { virtualAddress } = advice;
  const stepped: Network = { ...target, snapshot };
  const advised = virtualAddress === undefined ? stepped : withAdvisedVip(stepped, virtualAddress);
  const { findings, newErrors } = checkChange(now, advised);
  const isLeft = findings.some(({ rule, host }) => rule === finding.rule && host === finding.host);
  // What is wrong today may stay so elsewhere, but not on a host that the advice itself changes.
  const changed = new Set<string | null>(advice.steps.map(({ host }) => host));
  const isWrong = findings.some(({ severity, host }) => severity === "error" && changed.has(host));
  if (isLeft || isWrong || newErrors.length > 0) return false;
  const { before, after } = noteSettings({ before: now, after: advised });
  const outcome = findPlan({
    ...planIntent(now, advised),
    before: before.snapshot,
    after: after.snapshot,
    strategies: ["live"],
    helpers: [],
  });
  return outcome.kind === "proved";
}

/** The network after the steps of an advice, or null where the kernel refuses one. */
function carryOut({ hosts, segments }: Snapshot, { steps }: Advice): Snapshot | null {
  const after = new Map<HostId, Host>(hosts);
  for (const { host: id, operations } of steps) {
    const host = after.get(id);
    const stages = host && applyAll(host, operations);
    if (!host || !stages) return null;
    after.set(id, stages.at(-1) ?? host);
  }
  return { hosts: after, segments };
}
