import type { CheckInput, CheckRule, Finding, FindingSeverity } from "./findings/rule.js";
import * as rules from "./rules/index.js";

/** Every rule, in the order of their names. */
export const RULES: readonly CheckRule[] = Object.values(rules).sort((a, b) => compareTexts(a.name, b.name));

const RANK: Readonly<Record<FindingSeverity, number>> = { error: 0, warning: 1, note: 2 };

/** Runs the rules. Findings are sorted by severity, host (fleet-wide ones first), location and rule; ties keep their original order. */
export function runChecks(input: CheckInput, asked = RULES): readonly Finding[] {
  const { sample } = input;
  const finding = sample === undefined ? asked : asked.filter((rule) => rule.check(sample).length > 0);
  return finding.flatMap((rule) => rule.check(input)).sort(compare);
}

function compare(a: Finding, b: Finding): number {
  return (
    RANK[a.severity] - RANK[b.severity] ||
    compareTexts(a.host ?? "", b.host ?? "") ||
    comparePlaces(a, b) ||
    compareTexts(a.rule, b.rule)
  );
}

function comparePlaces({ source: a }: Finding, { source: b }: Finding): number {
  if (a === null || b === null) return Number(a !== null) - Number(b !== null);
  return compareTexts(a.file, b.file) || a.line - b.line || a.column - b.column;
}

/** By code unit, so that the order is the same on every machine. */
function compareTexts(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
