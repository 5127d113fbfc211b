import { type Group, grouped } from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import { WORKLOAD_PORT } from "#model/nodes/index.js";
import { compileHost, somePodOf, topologyOf } from "#simulate/dataplane/index.js";
import {
  asFiltered,
  dropLines,
  evaluateUndelivered,
  type FilteredFlow,
  filteredPairs,
  isOfPolicy,
  traceOf,
} from "../facts/filtered-flows.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A FORWARD chain drops traffic between pods on different nodes. Docker, ufw and firewalld often cause this.
 * Calico and kube-router network policies count as intentional.
 *
 * **Fix:** Accept traffic from and to the pod network in the table that drops it. An accept in another table does not
 * help, because a packet must pass every table.
 */
export const forwardDropsPods = defineRule({
  name: "forward-drops-pods",
  harm: "breaks",
  families: FAMILIES,
  title: "FORWARD drops traffic between pods",
  explanation:
    "Traffic between pods on two nodes is forwarded by both nodes. Docker, ufw and firewalld block FORWARD, and the CNI's accept rule cannot override a drop in another table or backend. The nodes themselves still look healthy.",
  check,
});

const PORT = { protocol: "tcp", number: WORKLOAD_PORT } as const;

function check(input: CheckInput): readonly Found[] {
  const { world } = topologyOf(input.snapshot);
  const pairs = filteredPairs(input);
  const pods = new Map(
    [...new Set(pairs.flat())].map((node) => [node, somePodOf(world, compileHost(node.host))]),
  );
  const dropped = pairs.flatMap(([from, node]) => {
    const [pod = null, to = null] = [pods.get(from), pods.get(node)];
    const flow =
      pod === null || to === null ? null : evaluateUndelivered(input, from.host.id, { pod, to, port: PORT });
    const found = flow && asFiltered(flow);
    const isForward = found?.drop.filter.hook === "forward" && found.drop.filter.carrying !== "tunnel";
    return isForward && !isOfPolicy(found) ? [found] : [];
  });
  return grouped(dropped, ({ drop }) => drop.host).map(describe);
}

function describe(dropped: Group<FilteredFlow>): Found {
  const { drop, flow } = dropped[0];
  return {
    severity: "error",
    message: `The FORWARD chain on \`${drop.host}\` drops ${flow.to.includes(":") ? "IPv6 " : ""}traffic between pods on different nodes.`,
    host: drop.host,
    source: drop.filter.source,
    evidence: fewLines(dropLines(dropped)),
    wayOut: `Accept traffic from and to the pod network in the table that drops it. To see each hop, run ${traceOf(flow)}.`,
  };
}
