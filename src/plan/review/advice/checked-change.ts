import { type Finding, isOfMeasurement } from "#checks/index.js";
import type { Network } from "#simulate/boot/index.js";
import { judgeNetwork } from "./judge-network.js";

/** What the checks say of both ends of a change. */
export interface CheckedChange {
  readonly findings: readonly Finding[];
  /** Those of them that are not there today. */
  readonly newFindings: readonly Finding[];
  /** Errors of the target that are not there today: reason to refuse it. */
  readonly newErrors: readonly Finding[];
  /** Where the network as it is was measured, and is not as the model has it. */
  readonly measured: readonly Finding[];
}

/** Checks the network to come, and the one that is there where that matters. An error that is there today does not forbid a change that leaves it as it is. */
export function checkChange(before: Network, after: Network, identity = byWords): CheckedChange {
  const findings = judgeNetwork(after, before);
  const isTodayAsked = before.measurement !== undefined || findings.length > 0;
  const now = isTodayAsked ? judgeNetwork(before) : [];
  const known = new Set(now.map(identity));
  const newFindings = findings.filter((finding) => !known.has(identity(finding)));
  return {
    findings,
    newFindings,
    newErrors: newFindings.filter(({ severity }) => severity === "error"),
    measured: now.filter(isOfMeasurement),
  };
}

function byWords({ rule, host, message }: Finding): string {
  return `${rule} ${host} ${message}`;
}
