import { type Address, linkOf, networkOf } from "#model/index.js";
import { contains, familyOf, formatPrefix, overlaps, type Prefix, prefix } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import type { CheckInput, FindingSeverity, Found } from "../findings/rule.js";
import { wordsOf } from "../findings/words.js";
import { type ClusterView, clustersOf, type MemberView } from "./cluster-view.js";
import { adviseLongerPrefix } from "./prefix-advice.js";
import { isPrivateLink } from "./private-links.js";

/** The cluster network to check, and its name in messages. */
export interface ClusterNetwork {
  readonly noun: "pod CIDR" | "service CIDR";
  readonly of: (cluster: ClusterView) => Prefix | null;
}

/** Finds connected prefixes of nodes that share addresses with a network of their cluster; the cluster's own links are left out. */
export function checkClusterNetwork(input: CheckInput, network: ClusterNetwork): readonly Found[] {
  return clustersOf(input).flatMap((cluster) => {
    const cidr = network.of(cluster);
    if (cidr === null) return [];
    const all = cluster.members.flatMap((member) => findCovering(input, member, cidr));
    const advice = adviseLongerPrefix(
      all.flatMap(({ member, address, isPrivate }) => (isPrivate ? [] : { host: member.host.id, address })),
      [cluster.podCidr, ...(cluster.serviceCidr === null ? [] : [cluster.serviceCidr])],
    );
    const isFlat = isOneSegment(input, cluster);
    return all.map((covering) => {
      const found = describe(covering, network, cidr, isFlat);
      return covering.isPrivate ? found : { ...found, advice };
    });
  });
}

/** Whether one broadcast domain has a link of every member. */
export function isOneSegment(input: CheckInput, cluster: Pick<ClusterView, "members">): boolean {
  return topologyOf(input.snapshot).domains.some((members) => {
    const hosts = new Set(members.map((member) => member.host.id));
    return cluster.members.every(({ host }) => hosts.has(host.id));
  });
}

interface Covering {
  readonly member: MemberView;
  readonly address: Address;
  /** Whether the address belongs to a container network or tunnel rather than the node network. */
  readonly isPrivate: boolean;
}

function findCovering({ snapshot }: CheckInput, member: MemberView, cidr: Prefix): readonly Covering[] {
  const { host } = member;
  return host.addresses.flatMap((address) => {
    if (
      address.length === familyOf(address.ip).bits ||
      address.scope === "host" ||
      !overlaps(networkOf(address), cidr)
    )
      return [];
    const link = linkOf(host, address.link);
    if (link !== null && isClusterLink(link)) return [];
    return { member, address, isPrivate: link !== null && isPrivateLink(snapshot, host, link) };
  });
}

function describe(covering: Covering, network: ClusterNetwork, cidr: Prefix, isFlat: boolean): Found {
  const { member, address, isPrivate } = covering;
  const own = prefix(address.ip, address.length);
  const relation = own.length <= cidr.length ? "covers" : "is inside";
  return {
    severity: isPrivate ? "error" : severityOf(member, isFlat),
    message: `Subnet \`${formatPrefix(own)}\` on \`${member.host.id}\` ${relation} the ${network.noun} \`${formatPrefix(cidr)}\`.`,
    host: member.host.id,
    source: address.source,
    evidence: [
      `\`${formatPrefix({ address: address.ip, length: address.length })}\` on \`${address.link}\``,
      isPrivate
        ? `\`${address.link}\` is a container network or a tunnel: no other host is connected to it`
        : `flannel backend \`${member.backend}\`, nodes on ${isFlat ? "one segment" : "several segments"}`,
      `addresses in the ${network.noun} that have no specific route are resolved by ${wordsOf(familyOf(address.ip)).discovery} on \`${address.link}\` instead of following the default route`,
    ],
    shared: {
      fault: `Subnet \`${formatPrefix(own)}\` ${relation} the ${network.noun} \`${formatPrefix(cidr)}\`.`,
      cells: [address.link, formatPrefix({ address: address.ip, length: address.length })],
    },
    wayOut: isPrivate
      ? `Move the network on \`${address.link}\` out of \`${formatPrefix(cidr)}\`. For Docker, set \`subnet\` in the compose file or \`default-address-pools\` in \`/etc/docker/daemon.json\`.`
      : fix(address, cidr),
  };
}

/** The incident's table: VXLAN fails, host-gw works as long as the nodes share a segment; other CNIs are not modelled. */
function severityOf({ backend }: MemberView, isFlat: boolean): FindingSeverity {
  switch (backend) {
    case "vxlan":
    case "wireguard-native":
      return "error";
    case "host-gw":
      return isFlat ? "warning" : "error";
    case "none":
      return "warning";
  }
}

function fix({ ip, length }: Address, cidr: Prefix): string {
  const remedy = contains(cidr, ip)
    ? `Use a subnet outside \`${formatPrefix(cidr)}\``
    : `Use a prefix longer than /${length} on all nodes`;
  return `${remedy}. Preview the change with \`pointsman plan\`.`;
}
