import type { HostId } from "#model/index.js";
import { formatIPv4, type IPv4 } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";

type Hosts = Iterable<HostId>;

/** What is said of a change that adds or removes hosts. */
export const say = {
  mixed: (coming: Hosts, changed: readonly HostId[]): string =>
    `The change adds or removes ${names(coming)}, and also changes ${changed.length > 0 ? names(changed) : "the hosts that stay, or their wiring"}. Split it: add hosts first, then change the others, and remove hosts last.`,
  checked: "A check refuses the target.",
  breaks: "The target breaks flows that work today or that an invariant states.",
  gateway: (host: HostId, ip: IPv4, users: Hosts): string =>
    `\`${host}\` goes, and its address \`${formatIPv4(ip)}\` is a next hop of ${names(users)}. Give them another one first, in a change of its own.`,
  otherGateway: (host: HostId, ip: IPv4): string =>
    `Another host takes the next hop \`${formatIPv4(ip)}\` over from \`${host}\`: whether it leads to the same networks is not judged. Keep the name \`${host}\` to have that planned.`,
  joined: (host: HostId, users: Hosts): string =>
    `\`${host}\` goes, and is the \`server\` of ${names(users)}. Let them join by another one first, in a change of its own.`,
  leases: (host: HostId, users: Hosts): string =>
    `\`${host}\` goes, and is the only DHCP server that hears ${names(users)}. Give them static addresses or another server first.`,
  noServer: (cluster: string): string =>
    `No server of cluster \`${cluster}\` stays for its other members. Add the new servers first, in a change of its own.`,
  quorum: (cluster: string, gone: readonly HostId[], members: number): string =>
    `Without ${names(gone)}, ${members - gone.length} of the ${members} etcd members of cluster \`${cluster}\` would be left, which is no majority. Remove fewer at a time, or add servers first.`,
  noEtcd: (host: HostId, cluster: string): string =>
    `\`${host}\` is to be a server of cluster \`${cluster}\`, which has no etcd to join. Give its server \`cluster-init\` first, in a change of its own.`,
  ownCluster: (host: HostId, cluster: string): string =>
    `\`${host}\` has \`cluster-init\` and no \`server\`: it would begin a cluster of its own. Let it join by a server of \`${cluster}\`.`,
  otherBackend: (cluster: string): string =>
    `The servers that come or go give cluster \`${cluster}\` another \`flannel-backend\`. Set it to the same on each server.`,
  takesVip: (host: HostId, ip: IPv4, cluster: string): string =>
    `\`${host}\` has \`${formatIPv4(ip)}\`, the virtual address of cluster \`${cluster}\`. Give it another address.`,
  apart: (cluster: string, from: HostId, to: IPv4): string =>
    `\`${from}\` does not reach \`${formatIPv4(to)}\`, which it needs as a member of cluster \`${cluster}\`. Check the new host's address, prefix, gateway and segment.`,
  mayBeApart: (cluster: string, host: HostId): string =>
    `Whether \`${host}\` and the other members of cluster \`${cluster}\` reach each other depends on what is not modelled, such as a lease; \`pointsman matrix\` names it.`,
  strangeServer: (host: HostId, cluster: string): string =>
    `The \`server\` of \`${host}\` is no server of cluster \`${cluster}\` at its usual port, and no other member joins by it. Check that it answers.`,
  alone: (host: HostId): string =>
    `\`${host}\` reaches no other host, and none reaches it. Check its address, prefix and segment.`,
  mayBeAlone: (host: HostId): string =>
    `Whom \`${host}\` reaches depends on what is not modelled, such as a lease; \`pointsman matrix\` names it.`,
  unknownFlows: "Flows that work today come to depend on what is not modelled.",
  added: (hosts: Hosts): Caveat => ({
    kind: "hosts",
    message: `Installing ${names(hosts)} is no step of this plan: a person does it. Only the network after it was checked.`,
  }),
  removed: (hosts: Hosts): Caveat => ({
    kind: "hosts",
    message: `Switching ${names(hosts)} off is no step of this plan: a person does it. Who uses services there, such as storage or names, is not judged.`,
  }),
  leaving: (cluster: string, hosts: Hosts): Caveat => ({
    kind: "hosts",
    message: `Drain ${names(hosts)} and delete each node from cluster \`${cluster}\` first, one at a time: an etcd member that is only switched off still counts for the quorum.`,
  }),
} as const;

function names(hosts: Hosts): string {
  return fewQuoted([...hosts]);
}
