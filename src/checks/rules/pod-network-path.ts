import { grouped, type Host } from "#model/index.js";
import { contains, formatIp, formatPrefix, type Ip, parsePrefix, prefix } from "#model/ip/index.js";
import { modesOf, pairNodes, skipsTunnel } from "#model/nodes/index.js";
import { fewQuoted } from "#model/text/index.js";
import { compileHost, routeOutput } from "#simulate/dataplane/index.js";
import { describeOrigin, listSetUpNodes, podNetworkEndOf } from "../facts/pod-network-nodes.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check Two nodes reach each other, but by a route that their [pod network](cluster.md#pod-networks) cannot use:
 *
 * - Without a tunnel, each node is the next hop to its pods. A next hop must be on-link, so this fails if a router lies
 *   between two nodes.
 * - Calico accepts IPIP only from the address that it has for a node, or from `externalNodesList`. The route gives the
 *   packets another source.
 *
 * If a node has several addresses, and it is unknown which one the pod network uses, `check` reports nothing. `plan`
 * still reports the fault if the change causes it.
 *
 * **Fix:** Keep the nodes in one subnet, or first switch to a tunnel. For IPIP, give the route the node's address as
 * its source.
 */
export const podNetworkPath = defineRule({
  name: "pod-network-path",
  harm: "breaks",
  title: "The route between two nodes does not suit the pod network",
  explanation:
    "Without a tunnel, each node is the next hop to its pods, so no router may lie between two nodes. With Calico's IPIP, a node must send from the one address by which the others know it. Ping works in both cases.",
  check,
});

/** What is wrong on the way from one node to another. */
interface Fault {
  readonly kind: "gateway" | "source";
  readonly from: Host;
  readonly to: Host;
  /** The router, or the wrong source. */
  readonly address: Ip;
  readonly isCertain: boolean;
}

function check(input: CheckInput): readonly Found[] {
  const nodes = listSetUpNodes(input).filter(({ setup }) =>
    modesOf(setup).some(({ needs, checksSources }) => needs === "neighbours" || checksSources),
  );
  const faults = pairNodes(nodes).flatMap(([from, to]) => {
    const fault = findFault(input, from.host, to.host);
    if (fault === null) return [];
    // Where the addresses are guessed, only a change shows a fault.
    const [was, peer] = [from, to].map(({ host }) => input.today?.hosts.get(host.id));
    return fault.isCertain || (was && peer && findFault(input, was, peer) === null) ? fault : [];
  });
  return grouped(faults, ({ kind, from }) => `${kind} ${from.id}`).map((same) => ({
    severity: "error",
    ...describe(same[0], fewQuoted(same.map(({ to }) => to.id))),
    subject: same[0].kind,
    parts: same.map(({ kind, from, to }) => `${kind} ${from.id} ${to.id}`),
    host: same[0].from.id,
    source: null,
    evidence: same[0].from.podNetwork ? [describeOrigin(same[0].from.podNetwork)] : [],
  }));
}

function findFault(input: CheckInput, from: Host, to: Host): Fault | null {
  const [near, far] = [podNetworkEndOf(input, from), podNetworkEndOf(input, to)];
  if (near === null || far === null) return null;
  const way = routeOutput(compileHost(from), null, far.address.ip);
  if (way.kind !== "out") return null;
  const [modes, { gateway }] = [modesOf(from.podNetwork), way.route];
  const pair = { from, to, isCertain: near.isCertain && far.isCertain };
  if (modes.some(({ needs }) => needs === "neighbours") && gateway !== null && gateway !== far.address.ip)
    return { ...pair, kind: "gateway", address: gateway };
  const admitted = (from.podNetwork?.sources ?? []).flatMap((text) => parsePrefix(text) ?? []);
  const isAccepted =
    way.source === near.address.ip || admitted.some((network) => contains(network, way.source));
  const isChecked =
    modes.some(({ checksSources }) => checksSources) && !skipsTunnel(from, near.address.ip, far.address.ip);
  return isChecked && !isAccepted ? { ...pair, kind: "source", address: way.source } : null;
}

function describe({ kind, from, address }: Fault, peers: string): Pick<Found, "message" | "wayOut"> {
  const name = from.podNetwork?.name;
  if (kind === "gateway")
    return {
      message: `${name} routes pods without a tunnel, so its nodes must be neighbours, but \`${from.id}\` reaches ${peers} through the router \`${formatIp(address)}\`.`,
      wayOut: `Keep the nodes in one subnet on one segment, or first switch ${name} to a tunnel such as VXLAN.`,
    };
  return {
    message: `${name} on ${peers} drops the IPIP packets of \`${from.id}\`: their source is \`${formatIp(address)}\`, which is not the address that it has for that node.`,
    wayOut: `Give that route the node's address as its source, or first add \`${formatPrefix(prefix(address, 32))}\` to \`externalNodesList\` of the FelixConfiguration.`,
  };
}
