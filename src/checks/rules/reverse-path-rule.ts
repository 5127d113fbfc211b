import { type Group, grouped } from "#model/index.js";
import { type FailedFlow, failedFlows, flowLine, severityOfLoss } from "../facts/flow-cause.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Flows that a test of the way back in a firewall drops. */
export const reversePathRule = defineRule({
  name: "reverse-path-rule",
  title: "A firewall's reverse path test drops packets",
  explanation:
    "`-m rpfilter` and nft's `fib saddr . iif oif` do what `rp_filter` does, whatever that sysctl says: they drop what arrives on another link than the one by which the host would answer. The firewall of NixOS has such a rule unless it is told otherwise.",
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
    message: `The firewall of \`${drop.host}\` drops packets on \`${drop.link}\` by a reverse path test: its route back to their source does not leave there.`,
    host: drop.host,
    source: drop.filter?.source ?? null,
    evidence: [`by ${drop.rule}`, ...fewLines(failed.map(({ flow }) => flowLine(input, flow)))],
    wayOut: `Make the way back leave by \`${drop.link}\`, or make the test loose (\`--loose\`; on NixOS \`networking.firewall.checkReversePath = "loose"\`). The sysctl \`rp_filter\` does not affect this rule.`,
  };
}
