import { addTo, cached, grouped, type HostId } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import { capitalize, few, hostList, plural } from "#model/text/index.js";
import { type FlowResult, traitsOf } from "#simulate/dataplane/index.js";
import { describeLoop, findFailingHop } from "./verdict-text.js";

const MAX_CAUSES = 10;
const MAX_LINES = 5;

/** For each cause, the senders that fail to reach each address. */
export type MatrixFailures = Map<string, Map<string, HostId[]>>;

/** Records a flow that is not delivered. */
export function addFailure(failures: MatrixFailures, flow: FlowResult): void {
  addTo(
    cached(failures, describeCause(flow), () => new Map<string, HostId[]>()),
    flow.to,
    flow.from,
  );
}

/** Leaves out the sender's name and address, so that senders with the same problem share a cause. */
function describeCause(flow: FlowResult): string {
  if (flow.verdict === "loop") return `traffic ${describeLoop(flow)}`;
  const hop = findFailingHop(flow);
  if (hop === undefined) return flow.verdict;
  const place = hop.host === flow.from ? "the sender" : `\`${hop.host}\``;
  if (flow.verdict === "unknown") return `unknown on ${place} (${hop.rule}): ${hop.why}`;
  const dropped = `${flow.verdict === "lost-reply" ? "reply " : ""}dropped on ${place}`;
  if (hop.filter !== undefined) return `${dropped} by ${hop.rule}`;
  if (hop.rule.startsWith("rp_filter")) return `${dropped} by ${hop.rule}: ${hop.why}`;
  const { reply } = traitsOf(flow.to.includes(":") ? IPV6 : IPV4).words;
  return `${dropped}: ${hop.unanswered === undefined ? hop.why : `no ${reply} for \`${hop.unanswered}\``}`;
}

/** Each cause once, with its flows below it. Addresses that fail for the same senders share a line. */
export function describeFailures(failures: MatrixFailures): readonly string[] {
  const more = (count: number, noun: string): readonly string[] =>
    count > 0 ? [`and ${plural(count, `more ${noun}`)} (see \`--json\`)`] : [];
  const lines = [...failures].slice(0, MAX_CAUSES).flatMap(([cause, targets]) => {
    const groups = grouped([...targets], ([, senders]) => senders.join());
    const flows = groups
      .slice(0, MAX_LINES)
      .map((same) => `${hostList(same[0][1], MAX_LINES)} -> ${few(same.map(([to]) => to))}`);
    return [
      `${capitalize(cause)} (${plural([...targets.values()].flat().length, "flow")})`,
      ...[...flows, ...more(groups.slice(MAX_LINES).flat().length, "destination")].map((line) => `  ${line}`),
    ];
  });
  return [...lines, ...more(failures.size - MAX_CAUSES, "cause")];
}
