import { type Group, grouped } from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import { type FailedFlow, failedFlows, flowLine, severityOfLoss } from "../facts/flow-cause.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A firewall rule (`-m rpfilter` or `fib saddr . iif oif`) drops packets whose reply would use a different
 * interface. NixOS has one by default, regardless of the `rp_filter` sysctl. Severities match
 * [`black-hole`](#black-hole).
 *
 * **Fix:** Make the paths symmetric, or make the rule loose.
 */
export const reversePathRule = defineRule({
  name: "reverse-path-rule",
  harm: "breaks",
  families: FAMILIES,
  title: "A reverse path firewall rule drops packets",
  explanation:
    "`-m rpfilter` and nft's `fib saddr . iif oif` drop a packet if the reply would use a different interface, regardless of the `rp_filter` sysctl. The NixOS firewall has such a rule by default.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const dropped = failedFlows(input).filter(({ drop }) => drop.filter?.failedReversePath === true);
  return grouped(dropped, ({ drop }) => `${drop.host} ${drop.link}`).map((failed) => describe(input, failed));
}

function describe(input: CheckInput, failed: Group<FailedFlow>): Found {
  const { drop } = failed[0];
  return {
    severity: severityOfLoss(failed),
    message: `A reverse path rule in the firewall on \`${drop.host}\` drops packets arriving on \`${drop.link}\`: the return route does not use that interface.`,
    host: drop.host,
    source: drop.filter?.source ?? null,
    evidence: [`dropped by ${drop.rule}`, ...fewLines(failed.map(({ flow }) => flowLine(input, flow)))],
    wayOut: `Route replies through \`${drop.link}\`, or make the rule loose (\`--loose\`; on NixOS, \`networking.firewall.checkReversePath = "loose"\`). The \`rp_filter\` sysctl does not affect this rule.`,
  };
}
