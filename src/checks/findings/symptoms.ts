import type { Finding } from "./rule.js";

/** These checks report what happens to packets. The others report why. */
const SYMPTOMS: ReadonlySet<string> = new Set(["black-hole", "loop", "rp-filter-drop", "asymmetric-path"]);

/** Sorts findings so that causes come before their symptoms. */
export function causesFirst(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted((a, b) => Number(isSymptom(a)) - Number(isSymptom(b)));
}

/** Whether a finding shows the effect of a fault, and not its cause. */
export function isSymptom({ rule }: Finding): boolean {
  return SYMPTOMS.has(rule);
}
