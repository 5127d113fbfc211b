import { type Group, grouped } from "#model/index.js";
import { type FailedFlow, failedFlows, flowLine, severityOfLoss } from "../facts/flow-cause.js";
import { fewLines, partsOfFlows } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check The kernel's reverse-path filter drops packets. With `rp_filter=1` (strict), it drops a packet if the route
 * back to the sender uses a different interface than the packet arrived on. With `rp_filter=2` (loose), it does so only
 * if there is no route back. The kernel uses the higher of the values for `all` and for the interface. Severities match
 * [`black-hole`](#black-hole).
 *
 * **Fix:** Make the paths symmetric, or set `rp_filter=2` on hosts with several interfaces.
 */
export const rpFilterDrop = defineRule({
  name: "rp-filter-drop",
  harm: "breaks",
  title: "rp_filter drops packets",
  explanation:
    "`rp_filter=1` drops a packet if the reply would use a different interface; `rp_filter=2` drops it if there is no return route. The higher of `conf.all` and `conf.IFACE` applies. ARP requests are filtered too.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const dropped = failedFlows(input).filter(({ drop }) => drop.rule.startsWith("rp_filter"));
  return grouped(dropped, ({ drop }) => `${drop.host} ${drop.link ?? ""}`).map((failed) =>
    describe(input, failed),
  );
}

function describe(input: CheckInput, failed: Group<FailedFlow>): Found {
  const { drop, flow } = failed[0];
  const source = input.snapshot.hosts.get(drop.host)?.links.find((link) => link.name === drop.link)?.source;
  const count = failed.length === 1 ? "one flow" : `${failed.length} flows`;
  return {
    severity: severityOfLoss(failed),
    parts: partsOfFlows(input, failed),
    subject: drop.link ?? "",
    message: `\`${drop.host}\` drops ${count} on \`${drop.link ?? "any interface"}\` because of \`${drop.rule.replace(" ", "=")}\`: ${drop.why}.`,
    host: drop.host,
    source: source ?? null,
    evidence: fewLines(failed.map((one) => flowLine(input, one.flow))),
    wayOut: `Route replies from \`${drop.host}\` to \`${flow.from}\` through \`${drop.link ?? "the same interface"}\`, or set \`net.ipv4.conf.all.rp_filter\` and \`net.ipv4.conf.${drop.link ?? "IFACE"}.rp_filter\` to 2 (loose) or 0.`,
  };
}
