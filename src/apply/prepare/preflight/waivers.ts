import type { PreflightCheck } from "#apply/engine/index.js";
import { nameForAnyHost } from "#plan/uses/index.js";
import type { PreflightFinding } from "./checks/check.js";

/** Turns a failure that the operator accepted by its name into a warning, which is shown before consent and kept in the journal. */
export function waive(finding: PreflightFinding, accepted: readonly string[]): PreflightFinding {
  const { outcome, waiver: own, detail } = finding;
  if (outcome !== "failed" || own === null) return finding;
  const waiver = [own, nameForAnyHost(own)].find((name) => name !== null && accepted.includes(name));
  if (waiver == null) return finding;
  return {
    ...finding,
    waiver,
    outcome: "warning",
    detail: `${detail} Accepted with \`--accept ${waiver}\`.`,
    hint: "",
  };
}

/** A warning for each accepted name that no check has found. It stops nothing, so that a command can be repeated. */
export function listUnusedWaivers(
  checks: readonly PreflightCheck[],
  accepted: readonly string[],
): readonly PreflightCheck[] {
  const used = new Set(checks.flatMap(({ waivers = [] }) => waivers));
  return [...new Set(accepted)]
    .filter((name) => !used.has(name))
    .map((name) => ({
      name: "accept",
      outcome: "warning",
      detail: `\`--accept ${name}\` has no effect: nothing in this run has that name.`,
      hint: "",
    }));
}
