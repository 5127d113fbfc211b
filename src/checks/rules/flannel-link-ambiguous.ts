import { factsOfService, hidesOnlyRoutes, isMadeByVpn, type LinkName, nodeIpsOf } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import { clustersOf, type MemberView, placeOfFlag } from "../facts/cluster-view.js";
import { whyK3sDoesNotStart } from "../facts/k3s-start.js";
import {
  candidateLines,
  type NodeCandidates,
  nodeCandidates,
  tunnelsOf,
  withoutSpecial,
} from "../facts/node-candidates.js";
import { privateAddresses } from "../facts/private-links.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A k3s node has addresses on several interfaces, and neither `--flannel-iface` nor `--node-ip` is set. flannel
 * then uses the interface of the default route. If that route moves, the node's tunnel address changes at the next
 * restart.
 *
 * It is an error if `--flannel-iface` names an interface that is missing, or that has several addresses while
 * `--node-ip` is not set, because k3s cannot start. Network files need not show a VPN's interface, so it is reported as
 * missing only from a snapshot.
 *
 * **Fix:** Set both `--flannel-iface` and `--node-ip` on every node.
 */
export const flannelLinkAmbiguous = defineRule({
  name: "flannel-link-ambiguous",
  title: "flannel's interface is ambiguous",
  explanation:
    "Without `--flannel-iface` or `--node-ip`, flannel uses the interface of the default route. If that route moves, the tunnel address changes at the next restart while peers still send to the old one.",
  check: (input) => {
    const hidden = privateAddresses(input.snapshot);
    const isSpecial = (ip: Ip): boolean => hidden.has(ip);
    return clustersOf(input).flatMap(({ members }) =>
      members.flatMap((member) => checkMember(input, member, isSpecial)),
    );
  },
});

function checkMember(
  input: CheckInput,
  member: MemberView,
  isSpecial: (ip: Ip) => boolean,
): readonly Found[] {
  const { host, k3s, backend } = member;
  // RKE2 has no `flannel-iface`: its pod network is a chart with settings of its own.
  const { program, hasFlannel } = factsOfService(host.owners?.service);
  if (k3s === null || (program !== null && !hasFlannel)) return [];
  const candidates = withoutSpecial(nodeCandidates(input, member), isSpecial);
  const links = linksOf(candidates);
  if (k3s.flannelLink !== null) {
    const isThere = host.links.some((link) => link.name === k3s.flannelLink);
    const isUnknown =
      !host.unmodelled.every(hidesOnlyRoutes) ||
      (input.booted === null && isMadeByVpn(host, k3s.flannelLink, tunnelsOf(input, host)));
    if (!isThere) return isUnknown ? [] : [missing(member, k3s.flannelLink, links)];
    const why = whyK3sDoesNotStart(host, k3s);
    return why === null ? [] : [unable(member, why, candidates)];
  }
  return backend === "none" || nodeIpsOf(k3s).length > 0 || links.length < 2
    ? []
    : [ambiguous(member, links)];
}

function linksOf({ placed, leased }: NodeCandidates): readonly LinkName[] {
  return [...new Set([...placed.map(({ link }) => link.name), ...leased.map(({ link }) => link)])];
}

function unable(member: MemberView, why: string, candidates: NodeCandidates): Found {
  const { host } = member;
  return {
    severity: "error",
    message: `k3s cannot start on \`${host.id}\`: ${why}.`,
    host: host.id,
    source: placeOfFlag(member, "flannel-iface"),
    evidence: fewLines(candidateLines(candidates)),
    wayOut:
      "Set `--node-ip` to the address that the other nodes use for this node. `--flannel-iface` alone only works if the interface has one address.",
  };
}

function ambiguous({ host, source }: MemberView, links: readonly LinkName[]): Found {
  return {
    severity: "warning",
    message: `\`${host.id}\` has addresses on ${quotedAnd(links)}, but \`--flannel-iface\` is not set.`,
    host: host.id,
    source,
    evidence: ["neither `--flannel-iface` nor `--node-ip` is set"],
    wayOut: `Set \`--flannel-iface\` to the interface that connects the nodes, such as \`${links[0] ?? "IFACE"}\`. Set \`--node-ip\` too.`,
  };
}

function missing(member: MemberView, wanted: string, links: readonly LinkName[]): Found {
  const { host } = member;
  return {
    severity: "error",
    message: `\`--flannel-iface\` on \`${host.id}\` is \`${wanted}\`, but that interface does not exist.`,
    host: host.id,
    source: placeOfFlag(member, "flannel-iface"),
    evidence: [`interfaces with addresses: ${quotedAnd(links)}`],
    wayOut: "Correct `--flannel-iface`, or rename the interface.",
  };
}
