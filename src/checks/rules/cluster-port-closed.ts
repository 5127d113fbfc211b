import { type Group, grouped } from "#model/index.js";
import { findUnmetPodNeeds, type UnmetNeed, unmetNeeds } from "../facts/cluster-needs.js";
import { asFiltered, dropLines, type FilteredFlow, isOfPolicy, traceOf } from "../facts/filtered-flows.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Ports that nodes need of each other and that a rule closes. */
export const clusterPortClosed = defineRule({
  name: "cluster-port-closed",
  title: "A firewall closes a port that the cluster needs",
  explanation:
    "Nodes reach the API on 6443, RKE2's supervisor on 9345 and each kubelet on 10250; servers reach etcd on 2379 and 2380; pods travel in the UDP of a tunnel. A rule that drops one of these between two members breaks the cluster while every ping is answered.",
  check,
});

type Closed = FilteredFlow & UnmetNeed;

function check(input: CheckInput): readonly Found[] {
  const closed = [...unmetNeeds(input), ...findUnmetPodNeeds(input)].flatMap((unmet) => {
    const filtered = asFiltered(unmet.flow);
    return filtered === null || (unmet.flow.pod !== undefined && isOfPolicy(filtered))
      ? []
      : [{ ...unmet, ...filtered }];
  });
  return grouped(
    closed,
    ({ drop, need, node }) => `${drop.host} ${node.id} ${need.port.protocol} ${need.port.number}`,
  ).map(describe);
}

function describe(closed: Group<Closed>): Found {
  const {
    drop,
    flow,
    node,
    need: { port, purpose },
  } = closed[0];
  const isCertain = closed.some(({ need }) => need.isCertain);
  const senders = closed.length === 1 ? `\`${flow.from}\`` : `${closed.length} nodes`;
  return {
    severity: isCertain ? "error" : "warning",
    message: `The firewall of \`${drop.host}\` keeps ${flow.pod === undefined ? "" : "the pods of "}${senders} from ${port.protocol.toUpperCase()} port ${port.number} of \`${node.id}\`, which is for ${purpose}${isCertain ? "" : " if that node is a server"}.`,
    host: drop.host,
    source: drop.filter.source,
    evidence: fewLines(dropLines(closed)),
    wayOut: `Admit this port from ${flow.pod === undefined ? "the addresses of the other nodes" : "the pod network"}, where the rules of \`${drop.host}\` are configured; ${traceOf(flow)} shows the way.`,
  };
}
