import { type CheckResult, countFindings, publicFinding } from "./check-result.js";
import { renderJson } from "./render-json.js";

/** A check as one JSON document; schemas/check.schema.json. */
export function renderCheckJson(result: CheckResult): string {
  const { hosts, findings, unchecked, assumptions } = result;
  return renderJson({
    hosts,
    counts: countFindings(findings),
    findings: findings.map(publicFinding),
    unchecked,
    assumptions,
  });
}
