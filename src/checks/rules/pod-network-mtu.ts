import { linkOf } from "#model/index.js";
import { factsOfSetup, modesOf, skipsTunnel } from "#model/nodes/index.js";
import { sourceOfMtu } from "../facts/mtu-source.js";
import {
  describeOrigin,
  listSetUpNodes,
  podNetworkEndOf,
  type SetUpNode,
} from "../facts/pod-network-nodes.js";
import { buildMtuDoubt } from "../facts/unknown-mtus.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check The MTU in the settings of [Calico, Canal or Cilium](cluster.md#pod-networks) does not fit a node's interface
 * or its segment. Small requests work, but large responses hang.
 *
 * For Calico and Canal the setting is the pods' MTU, so the tunnel's overhead comes on top: 1450 with VXLAN needs 1500
 * on the node. Cilium's setting already includes the overhead.
 *
 * It is only a warning if a snapshot shows that the tunnel's interface fits, as under RKE2's Canal with WireGuard. The
 * node then tells its pods to send smaller packets.
 *
 * **Fix:** First lower the setting, restart the agents and recreate the pods. Then lower the MTU of the nodes.
 */
export const podNetworkMtu = defineRule({
  name: "pod-network-mtu",
  harm: "breaks",
  title: "The pod network's MTU does not fit",
  explanation:
    "An MTU that is stated in the pod network's settings does not follow the node's interface. If it no longer fits with the tunnel's overhead, small requests work, but large responses hang.",
  check: (input) => {
    const nodes = listSetUpNodes(input).filter(({ setup }) => setup.mtu !== undefined);
    return nodes.flatMap((node) => checkNode(input, node, nodes) ?? []);
  },
});

function checkNode(input: CheckInput, node: SetUpNode, all: readonly SetUpNode[]): Found | null {
  const { host, setup } = node;
  const end = podNetworkEndOf(input, host);
  const link = end && linkOf(host, end.address.link);
  if (!link || setup.mtu === undefined || buildMtuDoubt(input)(host.id, link) !== null) return null;
  const segment = input.fleet?.segments.find(({ ports }) =>
    ports.some((port) => port.host === host.id && port.link === link.name),
  );
  const room = Math.min(link.mtu, segment?.mtu ?? link.mtu);
  const isFlat = (): boolean =>
    all.every((peer) => {
      const other = peer.cluster === node.cluster ? podNetworkEndOf(input, peer.host) : null;
      return other === null || skipsTunnel(host, end.address.ip, other.address.ip);
    });
  const [tunnel] = (factsOfSetup(setup).statesOuterMtu ? [] : modesOf(setup))
    .filter(({ overhead, ports }) => overhead !== undefined && !(ports?.[0]?.isSkipped && isFlat()))
    .toSorted((one, other) => (other.overhead ?? 0) - (one.overhead ?? 0));
  const overhead = tunnel?.overhead ?? 0;
  if (setup.mtu + overhead <= room) return null;
  const needs = tunnel === undefined ? "" : ` and needs ${setup.mtu + overhead} with ${tunnel.name}`;
  // The node then tells its own pods to send less. RKE2's Canal runs like this with WireGuard, since `vethuMTU` stays 1450.
  const hasFittingTunnel = host.links.some(
    ({ name, mtu }) => tunnel?.shownBy?.test(name) && mtu + overhead <= room,
  );
  return {
    severity: hasFittingTunnel ? "warning" : "error",
    message: `${setup.name} is set to MTU ${setup.mtu}${needs}, but \`${link.name}\` on \`${host.id}\` only supports ${room}.`,
    host: host.id,
    source: sourceOfMtu(input, host.id, link),
    evidence: [describeOrigin(setup)],
    wayOut: `First set ${setup.name}'s MTU to ${room - overhead} or less, restart its agents and recreate the pods. Or keep MTU ${setup.mtu + overhead} on \`${link.name}\` and its switches.`,
  };
}
