import type { HostId } from "#model/index.js";
import { few, plural, quotedWith, shellCommand } from "#model/text/index.js";
import type { KubeNode } from "../kubernetes/parse-objects.js";
import type { HealthReading } from "../ports/ports.js";
import type { NodeRestart } from "../terms/cluster-batch.js";

/** A TCP connection as `ss` shows it. The program is `-` for the kernel. */
export interface OpenConnection {
  readonly host: HostId;
  readonly local: string;
  readonly remote: string;
  readonly program: string;
}

/** Messages about etcd, node units, and phases that wait for them. */
export const say = {
  notAsked: (host: HostId, why: string): string => `cannot query \`${host}\`: ${why}`,
  notActive: (host: HostId, state: string, complaints: readonly string[]): string =>
    `the Kubernetes service on \`${host}\` is ${state}${complaints.length === 0 ? "" : ` and logs ${quoted(complaints)}`}`,
  noMember: (host: HostId): string => `no etcd member answers on \`${host}\``,
  noLeader: (host: HostId): string => `the etcd member on \`${host}\` has no leader`,
  noList: (host: HostId, trouble: string | null): string =>
    `etcd's member list cannot be read on \`${host}\`${trouble === null ? "" : `: ${trouble}`}`,
  otherCount: (found: number, known: number): string =>
    `etcd has ${found} members, but the plan expects ${known}`,
  fewPeers: (host: HostId, seen: number, all: number): string =>
    `the etcd member on \`${host}\` sees ${seen} of ${all} peers`,
  learner: (host: HostId): string => `the etcd member on \`${host}\` is a learner`,
  otherPeers: (host: HostId, found: readonly string[], wanted: readonly string[]): string =>
    `etcd's member list has \`${host}\` at ${quoted(found)}, expected ${quoted(wanted)}`,
  servesElsewhere: (host: HostId, found: readonly string[]): string =>
    `the etcd member on \`${host}\` serves at ${quoted(found)}, which is not its node's address`,
  complains: (host: HostId, complaints: readonly string[]): string =>
    `the log on \`${host}\` contains ${quoted(complaints)}`,
  moveBack: (uses: readonly string[]): string => `${uses.join("; ")}. It must run at its old addresses first`,
  noSpare: (down: readonly HostId[], quorum: Exclude<HealthReading, { kind: "healthy" }>): string =>
    `etcd could lose quorum without ${quoted(down)}: ${quorum.kind === "unhealthy" ? quorum.what.join(" ") : quorum.why}`,
  connection: ({ host, local, remote, program }: OpenConnection): string =>
    `${program === "-" ? "the kernel" : `\`${program}\``} on \`${host}\` from ${local} to ${remote}`,
  endConnections: (open: readonly OpenConnection[]): string =>
    `The run waits for ${plural(open.length, "connection")} on addresses that it removes next. Make the programs reconnect, or close the connections: ${few(open.map(closeConnection))}. To roll back instead, run \`pointsman abort\``,
  disconnected: (address: string, count: number): string =>
    `Reset ${plural(count, "connection")} to the API at \`${address}\`, which is about to be removed`,
  reconnecting: (): string => "for the API's clients to connect again",
  felixRestarts: (): string => "for Calico's Felix to restart with its new settings",
  admitted: (networks: readonly string[]): string => `Asked Calico to accept IPIP from ${quoted(networks)}`,
  notAdmitted: (why: string): string =>
    `Calico's \`externalNodesList\` could not be set, so pods would lose the nodes that move. ${why}`,
  noFelix: (): string =>
    "The cluster has no FelixConfiguration, so `externalNodesList` was not set. If it runs Calico with IPIP, set that with calicoctl",
  sourcesRestored: (): string => "Calico's `externalNodesList` is as before the run",
  sourcesLeft: (why: string): string =>
    `Calico's \`externalNodesList\` may still have the networks in the FelixConfiguration's annotation \`pointsman/admitted\`. Remove them and the annotation. ${why}`,
  notFollowedYet: (name: string, nodes: readonly KubeNode[], seconds: number): string =>
    `${name} still uses ${listDetected(nodes)}, and looks for another address every ${seconds} s`,
  settling: (name: string): string => `The other nodes may still be following ${name} to its new addresses`,
  notFollowed: (name: string, nodes: readonly KubeNode[]): string =>
    `${name} still uses ${listDetected(nodes)}, and pods would be cut off without that address. Check its address detection, and the log of its pod there`,
  holders: (address: string, hosts: readonly HostId[]): string =>
    hosts.length === 0
      ? `no server has the virtual address \`${address}\``
      : `${quoted(hosts)} hold the virtual address \`${address}\` at the same time: they do not receive each other's VRRP or share a Lease`,
  restartingAgain: (hosts: readonly HostId[]): string =>
    `Restarting ${quoted(hosts)} again, to enforce network policies`,
  restartedAgain: (hosts: readonly HostId[]): string => `The second restart of ${quoted(hosts)} is done`,
  notStarted: (host: HostId): string => `the Kubernetes service on \`${host}\` has not started again yet`,
  notRestartedAgain: (hosts: readonly HostId[], why: string): string =>
    `Network policies may be off on ${quoted(hosts)} until k3s has restarted there once more: ${why}`,
  notBegun: (phase: number, why: string): string => `The cluster is not ready for phase ${phase}: ${why}`,
  stillUsed: (phase: number, connections: string): string =>
    `Phase ${phase} removes addresses that are in use. These connections would hang: ${connections}. Make the programs reconnect, or close the connections with \`ss -K src ADDRESS\``,
  podRoute: (node: HostId, host: HostId, address: string): string =>
    `\`${node}\` sends packets for the pods of \`${host}\` to \`${address}\``,
  stillRouted: (phase: number, routes: string): string =>
    `Phase ${phase} removes addresses that flannel still uses: ${routes}. Check the log of flannel's pod on the sending node, and delete that pod`,
  notTakenBack: (phase: number, why: string): string =>
    `phase ${phase} and earlier phases are still applied, because ${why}`,
  notAsBefore: (phase: number, why: string): string =>
    `the phases before phase ${phase} are still applied, because the cluster may need them: ${why}`,
  notWhole: (wrong: readonly string[]) => ({
    why: `The cluster must be healthy before its nodes restart, but ${wrong.join("; ")}.`,
    hint: "Fix the cluster first. If servers have already changed their addresses, see `pointsman docs lost-quorum`. Each server needs `curl` with HTTP/2.",
  }),
  unmovable: (host: HostId, why: string) => ({
    why: `Cannot update kubeadm's files on \`${host}\`: ${why}.`,
    hint: "Fix that and apply the plan again, or follow `pointsman show PLAN --runbook --manual-kubeadm`. See `pointsman docs distributions`.",
  }),
  statedAddress: ({ host, unit }: NodeRestart, stated: readonly string[]) => ({
    why: `\`${unit}\` on \`${host}\` sets \`node-ip\` to ${quoted(stated)}, but the plan does not write the new address to any of its config files.`,
    hint: "Add the file or unit that sets `node-ip` to the fleet file (`k3s: PATH`) and plan again.",
  }),
} as const;

function listDetected(nodes: readonly KubeNode[]): string {
  return few(nodes.map(({ name, detected }) => `\`${detected}\` on \`${name}\``));
}

function closeConnection({ host, local, remote }: OpenConnection): string {
  return `on \`${host}\`, \`${shellCommand(["ss", "-Kt", "src", local, "dst", remote])}\``;
}

function quoted(words: readonly string[]): string {
  return words.length === 0 ? "nothing" : quotedWith(words, " and ");
}
