import { type Group, grouped, type HostId } from "#model/index.js";
import { FAMILIES, IPV4 } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import type { FlowResult } from "#simulate/dataplane/index.js";
import { flowLine } from "../facts/flow-cause.js";
import { fewLines, partsOfFlows } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A reply takes a different path from its request. For example, `10.0.1.5/16` sends directly to `10.0.2.5/24`,
 * which replies through its gateway. This works now, but a stateful firewall or strict `rp_filter` would break it. It
 * is a warning if a `router` sees only one direction, otherwise a note.
 *
 * **Fix:** Use the same prefix length and gateway at both ends.
 */
export const asymmetricPath = defineRule({
  name: "asymmetric-path",
  families: FAMILIES,
  title: "Request and reply take different paths",
  explanation:
    "Different prefix lengths or gateways can send a reply along a different path. This works until a stateful firewall sees only half of a connection, or `rp_filter` is set to strict.",
  check,
});

interface OneSided {
  readonly flow: FlowResult;
  readonly out: readonly HostId[];
  readonly back: readonly HostId[];
}

function check(input: CheckInput): readonly Found[] {
  const uneven = input.flows().flatMap((flow): readonly OneSided[] => {
    if (flow.verdict !== "delivered") return [];
    const out = flow.path.slice(0, -1);
    const back = flow.back.slice(0, -1).reverse();
    return out.join(" ") === back.join(" ") ? [] : [{ flow, out, back }];
  });
  // The same pair of paths seen from the other end is the same finding.
  const keyOf = ({ out, back }: OneSided): string =>
    [out.join(" "), back.join(" "), [...out].reverse().join(" "), [...back].reverse().join(" ")]
      .sort()
      .join("|");
  return grouped(uneven, keyOf).map((group) => ({ ...describe(input, group), cause: keyOf(group[0]) }));
}

function describe(input: CheckInput, group: Group<OneSided>): Found {
  const { flow, out, back } = group[0];
  const half = [...new Set([...out, ...back])].filter((host) => out.includes(host) !== back.includes(host));
  const isStateful =
    input.fleet?.hosts.some((host) => host.role === "router" && half.includes(host.id)) ?? false;
  return {
    severity: isStateful ? "warning" : "note",
    subject: flow.to,
    message: `\`${flow.from}\` reaches \`${flow.to}\` ${way(out)}, but the reply returns ${way([...back].reverse())}.`,
    host: flow.from,
    source: null,
    parts: partsOfFlows(input, group),
    evidence: [
      half.length === 0
        ? "both paths cross the same hosts, in a different order"
        : `${quotedAnd(half)} ${half.length === 1 ? "sees" : "see"} one direction only`,
      ...fewLines(group.map((one) => flowLine(input, one.flow))),
    ],
    wayOut: `Avoid stateful firewalls${input.family === IPV4 ? " and strict `rp_filter`" : ""} on these hosts, or use the same prefix length and gateway at both ends. Preview the change with \`pointsman plan\`.`,
  };
}

function way(hosts: readonly HostId[]): string {
  return hosts.length === 0 ? "directly" : `through ${quotedAnd(hosts)}`;
}
