import { type Address, type Host, isClusterLink, linkOf } from "#model/index.js";
import { formatPrefix, overlaps, type Prefix, prefix } from "#model/ip/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import type { Advice, CheckInput, FindingSeverity, Found } from "../findings/rule.js";
import { type ClusterView, clustersOf, type MemberView } from "./cluster-view.js";
import { adviseLongerPrefix } from "./prefix-advice.js";
import { isPrivateLink } from "./private-links.js";

/** Which of the cluster's networks is looked at, and how texts call it. */
export interface ClusterNetwork {
  readonly noun: "pod CIDR" | "service CIDR";
  readonly of: (cluster: ClusterView) => Prefix | null;
}

/** Finds connected prefixes of nodes that share addresses with a network of their cluster; the cluster's own links are left out. */
export function checkClusterNetwork(input: CheckInput, network: ClusterNetwork): readonly Found[] {
  return clustersOf(input).flatMap((cluster) => {
    const cidr = network.of(cluster);
    if (cidr === null) return [];
    const advice = adviseLongerPrefix(
      cluster.members.flatMap(({ host }) =>
        coveringAddresses(host, cidr)
          .filter((address) => !isOnPrivateLink(input, host, address))
          .map((address) => ({ host: host.id, address })),
      ),
      [cluster.podCidr, ...(cluster.serviceCidr === null ? [] : [cluster.serviceCidr])],
    );
    const isFlat = isOneSegment(input, cluster);
    return cluster.members.flatMap((member) =>
      coveringAddresses(member.host, cidr).map((address) =>
        describe({
          network,
          cidr,
          member,
          address,
          advice,
          isFlat,
          isPrivate: isOnPrivateLink(input, member.host, address),
        }),
      ),
    );
  });
}

/** Whether one broadcast domain has a link of every member. */
export function isOneSegment(input: CheckInput, cluster: Pick<ClusterView, "members">): boolean {
  return topologyOf(input.snapshot).domains.some((members) => {
    const hosts = new Set(members.map((member) => member.host.id));
    return cluster.members.every(({ host }) => hosts.has(host.id));
  });
}

function coveringAddresses(host: Host, cidr: Prefix): readonly Address[] {
  const own = new Set(host.links.filter(isClusterLink).map((link) => link.name));
  return host.addresses.filter(
    (address) =>
      !own.has(address.link) &&
      address.length < 32 &&
      address.scope !== "host" &&
      overlaps(prefix(address.peer ?? address.ip, address.length), cidr),
  );
}

function isOnPrivateLink({ snapshot }: CheckInput, host: Host, { link }: Address): boolean {
  const found = linkOf(host, link);
  return found !== null && isPrivateLink(snapshot, host, found);
}

interface Covering {
  readonly network: ClusterNetwork;
  readonly cidr: Prefix;
  readonly member: MemberView;
  readonly address: Address;
  readonly advice: readonly Advice[];
  readonly isFlat: boolean;
  /** Whether the address is one of a container network or tunnel, and not of the nodes' own network. */
  readonly isPrivate: boolean;
}

function describe({ network, cidr, member, address, advice, isFlat, isPrivate }: Covering): Found {
  const own = prefix(address.ip, address.length);
  const relation = own.length <= cidr.length ? "covers" : "lies in";
  return {
    severity: isPrivate ? "error" : severityOf(member, isFlat),
    message: `The connected prefix \`${formatPrefix(own)}\` of \`${member.host.id}\` ${relation} the ${network.noun} \`${formatPrefix(cidr)}\`.`,
    host: member.host.id,
    source: address.source,
    evidence: [
      `\`${formatPrefix({ address: address.ip, length: address.length })}\` on \`${address.link}\``,
      isPrivate
        ? `no other host of the fleet is on \`${address.link}\`: it belongs to containers or a tunnel`
        : `flannel backend \`${member.backend}\`, nodes on ${isFlat ? "one segment" : "several segments"}`,
      `an address of the ${network.noun} without a route of its own is asked for by ARP on \`${address.link}\` instead of following the default route`,
    ],
    wayOut: isPrivate
      ? `Give the network on \`${address.link}\` a range outside of \`${formatPrefix(cidr)}\` where it is made: for Docker \`subnet\` in the compose file, or \`default-address-pools\` in \`/etc/docker/daemon.json\`.`
      : wayOut(network, own),
    ...(isPrivate ? {} : { advice }),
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

function wayOut({ noun }: ClusterNetwork, own: Prefix): string {
  return `Keep the ${noun} out of the nodes' own network: a longer prefix than /${own.length} on all nodes, or another ${noun}, which means a new cluster. \`pointsman plan\` shows what depends on the prefix before anybody changes it.`;
}
