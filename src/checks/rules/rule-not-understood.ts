import { grouped } from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import { HOP_RULE, topologyOf } from "#simulate/dataplane/index.js";
import { unmetNeeds } from "../facts/cluster-needs.js";
import { flowLine } from "../facts/flow-cause.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Finding, type Found } from "../findings/rule.js";

/**
 * @check An unsupported firewall rule or eBPF program makes the result of a ping or cluster connection `unknown`. Rules
 * that affect no such flow are not reported.
 *
 * **Fix:** Measure the flows with `pointsman verify`.
 */
export const ruleNotUnderstood = defineRule({
  name: "rule-not-understood",
  families: FAMILIES,
  title: "Traffic depends on an unsupported firewall rule",
  explanation:
    "An unsupported match is simulated as both true and false, and is reported only if the results differ. Unsupported targets and eBPF programs may do anything to the packets that reach them.",
  check,
});

/** Whether a finding is one of these. */
export function isOfUnknownRule({ rule }: Finding): boolean {
  return rule === ruleNotUnderstood.name;
}

/** Other checks report these. */
const NO_RULES = new Set<string>([HOP_RULE.unreadFilter, HOP_RULE.notModelled]);

function check(input: CheckInput): readonly Found[] {
  if (!topologyOf(input.snapshot).world.hasRules) return [];
  const open = [...input.flows(), ...unmetNeeds(input).map(({ flow }) => flow)].flatMap((flow) => {
    const hop =
      flow.verdict === "unknown"
        ? flow.hops.find(({ decision, rule }) => decision === "unknown" && !NO_RULES.has(rule))
        : undefined;
    return hop === undefined ? [] : [{ flow, hop }];
  });
  return grouped(open, ({ hop }) => `${hop.host} ${hop.rule}`).map((group): Found => {
    const [{ hop }] = group;
    return {
      severity: "note",
      message: `Cannot simulate ${hop.rule} on \`${hop.host}\`: ${hop.why}.`,
      host: hop.host,
      source: null,
      evidence: fewLines(
        group.map(
          ({ flow }) =>
            `${flowLine(input, flow)}${flow.port === undefined ? "" : ` port ${flow.port.number}`}`,
        ),
      ),
      wayOut:
        "Run `pointsman verify` to measure these flows. A plan preserves the working ones as long as this rule sees the same packets.",
    };
  });
}
