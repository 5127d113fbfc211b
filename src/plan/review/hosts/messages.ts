import type { HostId } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";

type Hosts = Iterable<HostId>;

/** Messages about a change that adds or removes hosts. */
export const say = {
  mixed: (coming: Hosts, changed: readonly HostId[]): string =>
    `The change adds or removes ${names(coming)}, and also changes ${changed.length > 0 ? names(changed) : "the remaining hosts or their wiring"}. Split it: add hosts first, then change the others, and remove hosts last.`,
  otherEntry: (coming: Hosts, host: HostId, place: string, files: readonly string[]): string =>
    `The change adds or removes ${names(coming)}, and also changes the fleet entry of \`${host}\` (${place}). ${files.length > 0 ? `If \`pointsman init\` guessed that, check the address and gateway in ${fewQuoted(files)}. If they are right, edit` : "Edit"} that entry in a separate change.`,
  checked: "The desired state fails a check.",
  breaks: "The change breaks flows that work now or that an invariant requires.",
  gateway: (host: HostId, ip: Ip, users: Hosts): string =>
    `Cannot remove \`${host}\`: its address \`${formatIp(ip)}\` is a next hop for ${names(users)}. Change that next hop first, in a separate change.`,
  otherGateway: (host: HostId, ip: Ip): string =>
    `A different host takes over the next hop \`${formatIp(ip)}\` from \`${host}\`, and may not reach the same networks. Only one new router for one old router is compared, and neither may be a node. Change the next hop first, in a separate change.`,
  joined: (host: HostId, users: Hosts): string =>
    `Cannot remove \`${host}\`: it is the \`server\` of ${names(users)}. Point them at a different server first, in a separate change.`,
  leases: (host: HostId, users: Hosts): string =>
    `Cannot remove \`${host}\`: it is the only DHCP server for ${names(users)}. Give them static addresses or a different server first.`,
  noServer: (cluster: string): string =>
    `The change removes every current server of cluster \`${cluster}\`. Add the new servers first, in a separate change.`,
  quorum: (cluster: string, gone: readonly HostId[], members: number): string =>
    `Removing ${names(gone)} leaves ${members - gone.length} of the ${members} etcd members of cluster \`${cluster}\`, which loses quorum. Remove fewer at a time, or add servers first.`,
  noEtcd: (host: HostId, cluster: string): string =>
    `\`${host}\` cannot join as a server: cluster \`${cluster}\` has no etcd. Set \`cluster-init\` on the existing server first, in a separate change.`,
  ownCluster: (host: HostId, cluster: string): string =>
    `\`${host}\` has \`cluster-init\` but no \`server\`, so it would start a new cluster. Point \`server\` at a server of \`${cluster}\`.`,
  otherBackend: (cluster: string): string =>
    `Adding or removing these servers changes the \`flannel-backend\` of cluster \`${cluster}\`. Use the same value on every server.`,
  takesVip: (host: HostId, ip: Ip, cluster: string): string =>
    `\`${host}\` uses \`${formatIp(ip)}\`, the virtual IP of cluster \`${cluster}\`. Give the host a different address.`,
  apart: (cluster: string, from: HostId, to: Ip): string =>
    `\`${from}\` cannot reach \`${formatIp(to)}\`, which it needs as a node of cluster \`${cluster}\`. Check the new host's address, prefix, gateway and segment.`,
  mayBeApart: (cluster: string, host: HostId): string =>
    `Connectivity between \`${host}\` and the other nodes of cluster \`${cluster}\` depends on something that is not modelled, such as a DHCP lease. Run \`pointsman matrix\` for details.`,
  strangeServer: (host: HostId, cluster: string): string =>
    `The \`server\` URL of \`${host}\` does not match a server of cluster \`${cluster}\` on its usual port, and no other node uses it. Check that it responds.`,
  alone: (host: HostId): string =>
    `\`${host}\` is cut off from all other hosts. Check its address, prefix and segment.`,
  mayBeAlone: (host: HostId): string =>
    `The connectivity of \`${host}\` depends on something that is not modelled, such as a DHCP lease. Run \`pointsman matrix\` for details.`,
  unknownFlows: "Flows that work now would depend on something that is not modelled.",
  added: (hosts: Hosts): Caveat => ({
    kind: "hosts",
    message: `Install ${names(hosts)} yourself. The plan only checks the resulting network.`,
  }),
  removed: (hosts: Hosts): Caveat => ({
    kind: "hosts",
    message: `Shut down ${names(hosts)} yourself. Of its clients, the plan knows only those that your files name.`,
  }),
  swapped: (old: HostId, heir: HostId): Caveat => ({
    kind: "hosts",
    message: `Replace \`${old}\` with ${old === heir ? "the new machine" : `\`${heir}\``} yourself. Traffic through it stops until the cables are moved and its neighbours have its new MAC addresses, and translated connections are reset. The plan compares the network before and after, but not the router's services, such as DNS.`,
  }),
  leaving: (cluster: string, hosts: Hosts): Caveat => ({
    kind: "hosts",
    message: `First drain ${names(hosts)} and delete each node from cluster \`${cluster}\`, one at a time. An etcd member that is only powered off still counts towards quorum.`,
  }),
} as const;

function names(hosts: Hosts): string {
  return fewQuoted([...hosts]);
}
