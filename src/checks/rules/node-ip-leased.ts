import { isOfIpv4, nodeIpIn } from "#model/index.js";
import { formatIp, IPV6, parseIPv4 } from "#model/ip/index.js";
import { k3sSettingOf } from "#model/nodes/index.js";
import { clustersOf, type MemberView, placeOfFlag } from "../facts/cluster-view.js";
import { mayBeOfVpn, nodeCandidates } from "../facts/node-candidates.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check The address in `node-ip` or `bind-address` comes from DHCP, and no config file reserves it. With a different
 * lease, the node cannot start.
 *
 * **Fix:** Make the address static, or reserve it.
 */
export const nodeIpLeased = defineRule({
  name: "node-ip-leased",
  title: "A node's fixed address depends on DHCP",
  explanation:
    "A node cannot start before it has the address in `node-ip` or `bind-address`. If that address comes from DHCP, a late lease delays the node, and a different lease keeps it down.",
  check: (input) =>
    clustersOf(input).flatMap(({ members }) =>
      members.flatMap((each) => [...checkMember(input, each), ...checkAdvertised(each)]),
    ),
});

function checkMember(input: CheckInput, member: MemberView): readonly Found[] {
  const { host, k3s, isServer } = member;
  const { dynamicLinks = [], steps = [] } = input.configurations.get(host.id) ?? {};
  const bound = k3sSettingOf(k3s, "bind-address") ?? "";
  const ip = k3s?.nodeIp ?? (/^(?:0|127)\./.test(bound) ? null : parseIPv4(bound));
  if (ip === null || mayBeOfVpn(input, member, ip)) return [];
  if (steps.some(({ operation }) => operation.kind === "address-add" && operation.address.ip === ip))
    return [];
  const held = host.addresses.find((each) => each.ip === ip);
  const leases = held
    ? dynamicLinks.filter((each) => isOfIpv4(each) && each.link === held.link)
    : nodeCandidates(input, member).leased;
  const lease = leases.find(({ link }) => link === k3s?.flannelLink) ?? leases[0];
  if (lease === undefined || host.reserved?.some(({ link }) => link === lease.link)) return [];
  const flag = ip === k3s?.nodeIp ? "node-ip" : "bind-address";
  return [
    {
      severity: isServer ? "warning" : "note",
      message: `\`--${flag}\` on \`${host.id}\` is \`${formatIp(ip)}\`, but \`${lease.link}\` gets its address from a lease.`,
      host: host.id,
      source: placeOfFlag(member, flag),
      evidence: ["no config file assigns or reserves this address"],
      wayOut: "Make the address static (`dhcp: false` in a change file), or reserve it on the DHCP server.",
    },
  ];
}

/** Only a snapshot shows where an IPv6 address comes from. `node-ip-expires` reports a deprecated one. */
function checkAdvertised(member: MemberView): readonly Found[] {
  const { host, k3s, isServer } = member;
  const held = host.ipv6?.addresses.find(({ ip }) => ip === nodeIpIn(k3s, IPV6));
  if (held?.origin !== "dynamic" || held.isDeprecated) return [];
  return [
    {
      severity: isServer ? "warning" : "note",
      message: `\`--node-ip\` on \`${host.id}\` has \`${formatIp(held.ip)}\`, which \`${held.link}\` gets from a router or from DHCPv6.`,
      host: host.id,
      source: placeOfFlag(member, "node-ip"),
      evidence: ["the address changes if the router gets a new prefix"],
      wayOut: "Use a static address, such as a unique local one (`fd00::/8`).",
    },
  ];
}
