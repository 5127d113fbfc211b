import { buildCheckInput, type Finding, RULES, runChecks } from "#checks/index.js";
import { buildStraightEvaluator } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";

/** The findings for a network, with locations that can be opened from here, and with untested advice. */
export function evaluateNetwork(network: Network, before?: Network, rules = RULES): readonly Finding[] {
  const { snapshot, fleet, configurations, issues, placeOf, measurement, balancers, booted = null } = network;
  const { vrrp } = network;
  const measured = measurement === undefined ? {} : { measurement };
  const current = before === undefined ? {} : { today: before.snapshot };
  const input = buildCheckInput(
    { snapshot, fleet, configurations, issues, booted, balancers, vrrp, ...measured, ...current },
    buildStraightEvaluator,
  );
  return runChecks(input, rules).map((finding) => ({
    ...finding,
    source: finding.source === null ? null : placeOf(finding.source),
  }));
}
