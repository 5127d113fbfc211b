import { hidesOnlyRoutes, nodeIpsOf, type StatedTunnel } from "#model/index.js";
import { contains, formatIp, type Ip, prefix } from "#model/ip/index.js";
import { nodeViewsOf } from "#model/nodes/index.js";
import { few } from "#model/text/index.js";
import { clustersOf, type MemberView, nameProgramOn, placeOfFlag } from "../facts/cluster-view.js";
import { atLinkLeftDown } from "../facts/link-left-down.js";
import {
  candidateLines,
  countCandidates,
  mayBeOfVpn,
  type NodeCandidates,
  nodeCandidates,
  tunnelsOf,
  withoutSpecial,
} from "../facts/node-candidates.js";
import { privateAddresses } from "../facts/private-links.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A node has several addresses, and neither `--node-ip` nor `--flannel-iface`, so k3s may choose a different one
 * after a restart. The check counts addresses from DHCP, but not those on the cluster's own interfaces, such as `cni0`.
 * It is an error if `--node-ip` is an address that the host lacks.
 *
 * **Fix:** Set `--node-ip` on every node.
 */
export const nodeIpAmbiguous = defineRule({
  name: "node-ip-ambiguous",
  title: "A node's IP address is ambiguous",
  explanation:
    "Without `--node-ip`, a node advertises the address of the interface with the default route. On a host with several addresses that choice can change, and an etcd member cannot rejoin from a different address.",
  check: (input) => {
    const hidden = privateAddresses(input.snapshot);
    return clustersOf(input).flatMap(({ members, vip }) =>
      members.flatMap((member) => checkMember(input, member, (ip) => hidden.has(ip) || ip === vip)),
    );
  },
});

/** Tunnels, private bridges and the cluster's virtual address are never chosen by accident, though they may be set explicitly. */
function checkMember(
  input: CheckInput,
  member: MemberView,
  isSpecial: (ip: Ip) => boolean,
): readonly Found[] {
  const { host, k3s } = member;
  if (k3s === null) return [];
  const candidates = nodeCandidates(input, member);
  if (k3s.nodeIp !== null) {
    const isOwn = candidates.placed.some(({ address }) => address.ip === k3s.nodeIp);
    if (isOwn || !host.unmodelled.every(hidesOnlyRoutes) || mayBeOfVpn(input, member, k3s.nodeIp)) return [];
    const found = notOwn(member, k3s.nodeIp, candidates, tunnelsOf(input, host));
    return [atLinkLeftDown(input, found, formatIp(k3s.nodeIp))];
  }
  // If a link is specified for flannel, its address is the node's. `flannel-link-ambiguous` reports problems with it.
  if (k3s.flannelLink !== null || nodeIpsOf(k3s).length > 0) return [];
  const own = nodeViewsOf(host)
    .map((view) => withoutSpecial(nodeCandidates(input, { ...member, host: view }), isSpecial))
    .find((each) => countCandidates(each) > 1);
  return own === undefined ? [] : [ambiguous(member, own)];
}

function ambiguous(member: MemberView, candidates: NodeCandidates): Found {
  const { host, source } = member;
  return {
    severity: "warning",
    message: `\`${host.id}\` has ${countCandidates(candidates)} addresses, but \`--node-ip\` is not set.`,
    host: host.id,
    source,
    evidence: fewLines(candidateLines(candidates)),
    shared: {
      fault: "These nodes have several addresses, but `--node-ip` is not set.",
      cells: [few(candidateLines(candidates))],
      fix: `Add \`--node-ip\` to the ${nameProgramOn(host)} flags of each node, with the address that the other nodes use.`,
    },
    wayOut: `Add \`--node-ip\` to the ${nameProgramOn(host)} flags, with the address that the other nodes use (${nodeViewsOf(host).length > 1 ? "one for each family" : `for example, \`--node-ip=${first(candidates)}\``}).`,
  };
}

function notOwn(
  member: MemberView,
  ip: Ip,
  candidates: NodeCandidates,
  tunnels: readonly StatedTunnel[],
): Found {
  const { host } = member;
  const wanted = formatIp(ip);
  const inTunnels = tunnels.flatMap(({ link, addresses }) => addresses.map((cidr) => ({ link, ...cidr })));
  // A different address would move the node off its VPN.
  const near = inTunnels.find(({ address, length }) => contains(prefix(address, length), ip));
  return {
    severity: "error",
    message: `${nameProgramOn(host)} on \`${host.id}\` uses \`--node-ip=${wanted}\`, but the host does not have that address.`,
    host: host.id,
    source: placeOfFlag(member, "node-ip"),
    evidence: fewLines([
      ...candidateLines(candidates),
      ...inTunnels.map(({ link, address, length }) => `\`${formatIp(address)}/${length}\` on \`${link}\``),
    ]),
    wayOut:
      candidates.placed.length === 0 && near === undefined
        ? `Assign \`${wanted}\` to the host. It currently has no address.`
        : `Set \`--node-ip\` to one of the host's addresses, such as \`${near ? formatIp(near.address) : first(candidates)}\`, or assign \`${wanted}\` to the host.`,
  };
}

function first({ placed: [placed] }: NodeCandidates): string {
  return placed === undefined ? "ADDRESS" : formatIp(placed.address.ip);
}
