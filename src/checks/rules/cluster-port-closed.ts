import { describePort, type Group, grouped, isServicePort } from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import { nameOfClosedPort } from "#model/nodes/index.js";
import { findUnmetPodNeeds, type UnmetNeed, unmetNeeds } from "../facts/cluster-needs.js";
import { asFiltered, dropLines, type FilteredFlow, isOfPolicy, traceOf } from "../facts/filtered-flows.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A firewall drops traffic that the cluster needs, although ping may work. In a cluster of more than 16 nodes,
 * each node is tested only against the servers, and against the nodes before and after it in the list of nodes.
 *
 * The finding is only a warning for:
 *
 * - a port that only servers need, if it is not known which nodes are servers;
 * - Cilium's health port;
 * - the port of MetalLB's speakers, if the nodes' listeners were not read;
 * - Calico's tunnel, if iptables on the receiving node drops it, because Calico's own rules usually accept it first.
 *
 * `plan` still refuses new rules that close Cilium's health port or Calico's tunnel.
 *
 * **Fix:** Allow the port from the other nodes. `pointsman trace FROM TO --tcp PORT` shows the rule.
 */
export const clusterPortClosed = defineRule({
  name: "cluster-port-closed",
  harm: "breaks",
  families: FAMILIES,
  title: "A firewall blocks a cluster port",
  explanation:
    "Nodes need the API server (6443), the RKE2 supervisor (9345), each kubelet (10250) and the ports of the pod network. Servers also need etcd (2379, 2380). Blocking one breaks the cluster even though ping still works.",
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
    need: { port, purpose, isOptional, isSelfFiltered },
  } = closed[0];
  const isCertain = closed.some(({ need }) => need.isCertain);
  const hasOnlyIptables = node.firewall?.tables.every(({ backEnd }) => backEnd !== "nftables");
  const mayBeAccepted = isSelfFiltered && drop.host === node.id && hasOnlyIptables;
  const senders = closed.length === 1 ? `\`${flow.from}\`` : `${closed.length} nodes`;
  return {
    severity: isCertain && !isOptional && !mayBeAccepted ? "error" : "warning",
    parts: closed.map(
      ({ flow }) => `${flow.from} ${flow.pod !== undefined} ${node.id} ${port.protocol}/${port.number}`,
    ),
    objection: nameOfClosedPort(node.id, port),
    subject: `${port.protocol}/${port.number}`,
    message: `The firewall on \`${drop.host}\` blocks ${flow.pod === undefined ? "" : "pods on "}${senders} from reaching ${describePort(port)} on \`${node.id}\`. The port is needed for ${purpose}${isCertain ? "" : " if that node is a server"}.`,
    host: drop.host,
    source: drop.filter.source,
    evidence: [
      ...fewLines(dropLines(closed)),
      ...(mayBeAccepted ? ["it passes for as long as the pod network's own rules come first"] : []),
    ],
    wayOut: `Allow this port from ${flow.pod === undefined ? "the other nodes" : "the pod network"} in the firewall on \`${drop.host}\`, where it is dropped by ${drop.rule}.${isServicePort(port) ? ` To see each hop, run ${traceOf(flow)}.` : ""}`,
  };
}
