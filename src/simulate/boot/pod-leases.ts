import { type Cluster, type ClusterMember, type HostId, type Issue, podLengthsOf } from "#model/index.js";
import { covers, familyOf, type Ip, offsetIp, type Prefix, prefix } from "#model/ip/index.js";
import { overlayIssue } from "./overlay-issues.js";

/** The slice of the pod network that one node has. */
export interface PodLease {
  readonly host: HostId;
  readonly subnet: Prefix;
}

/** The slices of all members, and whether any had to be guessed. */
export interface Leases {
  readonly leases: readonly PodLease[];
  readonly isGuessed: boolean;
  readonly issues: readonly Issue[];
}

/** Gives each member the slice that the fleet file states, else the next free one; servers come first. */
export function assignLeases(cluster: Cluster, podCidr: Prefix): Leases {
  const members = [...cluster.servers, ...cluster.agents];
  const stated = members.flatMap((member) => (member.podCidr === null ? [] : [member.podCidr]));
  const issues = members.flatMap((member) => outsideIssue(member, podCidr));
  const taken = new Set(stated.map((subnet) => subnet.address));
  const free = freeSubnets(podCidr, taken);
  const leases: PodLease[] = [];
  for (const member of members) {
    const subnet = member.podCidr ?? free.next().value;
    if (subnet === undefined) issues.push(overlayIssue.noSubnetLeft(member, podCidr));
    else leases.push({ host: member.host, subnet });
  }
  return { leases, isGuessed: leases.length > stated.length, issues };
}

function* freeSubnets(podCidr: Prefix, taken: ReadonlySet<Ip>): Generator<Prefix, undefined> {
  const family = familyOf(podCidr.address);
  const length = Math.max(podLengthsOf(family).slice, podCidr.length);
  const sizeOf = (bits: number): bigint => 1n << BigInt(family.bits - bits);
  for (let place = 0n; place < sizeOf(podCidr.length); place += sizeOf(length)) {
    const subnet = prefix(offsetIp(podCidr.address, place), length);
    if (!taken.has(subnet.address)) yield subnet;
  }
}

function outsideIssue(member: ClusterMember, podCidr: Prefix): Issue[] {
  return member.podCidr === null || covers(podCidr, member.podCidr)
    ? []
    : [overlayIssue.subnetOutside(member, member.podCidr, podCidr)];
}
