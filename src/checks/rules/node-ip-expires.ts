import { nodeIpIn } from "#model/index.js";
import { formatIp, IPV6 } from "#model/ip/index.js";
import { clustersOf, type MemberView, placeOfFlag } from "../facts/cluster-view.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check A node's IPv6 address, in `node-ip` or as its etcd peer address, is temporary or deprecated. When it expires,
 * the node leaves its cluster. The check needs a snapshot.
 *
 * **Fix:** Give the host a static address, and plan a change of `node-ip` to it.
 */
export const nodeIpExpires = defineRule({
  name: "node-ip-expires",
  title: "A node's IPv6 address is temporary or deprecated",
  explanation:
    "A temporary address (RFC 8981) is gone within days, or at the next boot. A deprecated one is being withdrawn, and new connections start from another address, which etcd's certificates may not list.",
  check: (input) => clustersOf(input).flatMap(({ members }) => members.flatMap(checkMember)),
});

function checkMember(member: MemberView): readonly Found[] {
  const { host, k3s } = member;
  const used = nodeIpIn(k3s, IPV6) ?? host.etcdPeer;
  const address = host.ipv6?.addresses.find(({ ip }) => ip === used);
  const isTemporary = address?.origin === "temporary";
  if (address === undefined || !(isTemporary || address.isDeprecated)) return [];
  return [
    {
      severity: isTemporary ? "error" : "warning",
      message: `The node address \`${formatIp(address.ip)}\` of \`${host.id}\` is ${isTemporary ? "temporary" : "deprecated"}.`,
      host: host.id,
      source: placeOfFlag(member, "node-ip"),
      evidence: [
        `\`${address.link}\` has it${address.origin === undefined ? " as a static address" : " for a limited time"}`,
      ],
      wayOut: "Give the host a static address, and plan a change of `--node-ip` to it.",
    },
  ];
}
