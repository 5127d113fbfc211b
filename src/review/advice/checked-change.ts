import { type Finding, isOfMeasurement } from "#checks/index.js";
import type { Network } from "#derive/index.js";
import { judgeNetwork } from "./judge-network.js";

/** What the checks say of both ends of a change. */
export interface CheckedChange {
  readonly findings: readonly Finding[];
  /** Errors of the target that are not there today: reason to refuse it. */
  readonly newErrors: readonly Finding[];
  /** Where the network as it is was measured, and is not as the model has it. */
  readonly measured: readonly Finding[];
}

/** Checks the network as it is and the one to come. An error that is there today does not forbid a change that leaves it as it is. */
export function checkChange(before: Network, after: Network): CheckedChange {
  const now = judgeNetwork(before);
  const known = new Set(now.map(identity));
  const findings = judgeNetwork(after);
  return {
    findings,
    newErrors: findings.filter((finding) => finding.severity === "error" && !known.has(identity(finding))),
    measured: now.filter(isOfMeasurement),
  };
}

function identity({ rule, host, message }: Finding): string {
  return `${rule} ${host} ${message}`;
}
