import type { HostId } from "#model/index.js";
import { quotedWith } from "#model/text/index.js";
import type { HealthReading } from "../ports/ports.js";
import type { NodeRestart } from "../terms/cluster-turn.js";

/** What is said of etcd, of the units of nodes, and of phases that wait for them. */
export const say = {
  notAsked: (host: HostId, why: string): string => `\`${host}\` could not be asked: ${why}`,
  notActive: (host: HostId, state: string, complaints: readonly string[]): string =>
    `the cluster's unit on \`${host}\` is ${state}${complaints.length === 0 ? "" : `, and says ${quoted(complaints)}`}`,
  noMember: (host: HostId): string => `no etcd member answers on \`${host}\``,
  noLeader: (host: HostId): string => `the etcd member of \`${host}\` has no leader`,
  noList: (host: HostId, trouble: string | null): string =>
    `etcd's member list cannot be read on \`${host}\`${trouble === null ? "" : `: ${trouble}`}`,
  otherCount: (found: number, known: number): string =>
    `etcd has ${found} members, and the plan knows ${known}`,
  fewPeers: (host: HostId, seen: number, all: number): string =>
    `the etcd member of \`${host}\` sees ${seen} of ${all} others`,
  learner: (host: HostId): string => `the etcd member of \`${host}\` is a learner`,
  otherPeers: (host: HostId, found: readonly string[], wanted: readonly string[]): string =>
    `etcd's member list has \`${host}\` at ${quoted(found)}, expected ${quoted(wanted)}`,
  servesElsewhere: (host: HostId, found: readonly string[]): string =>
    `the etcd member of \`${host}\` serves at ${quoted(found)}, which is not its node's address`,
  complains: (host: HostId, complaints: readonly string[]): string =>
    `the log of \`${host}\` says ${quoted(complaints)}`,
  noSpare: (away: readonly HostId[], quorum: Exclude<HealthReading, { kind: "healthy" }>): string =>
    `etcd cannot do without ${quoted(away)}: ${quorum.kind === "unhealthy" ? quorum.what.join(" ") : quorum.why}`,
  connection: (host: HostId, local: string, remote: string, program: string): string =>
    `${program === "-" ? "the kernel" : `\`${program}\``} on \`${host}\` connects ${local} with ${remote}`,
  holders: (address: string, hosts: readonly HostId[]): string =>
    hosts.length === 0
      ? `no server has the virtual address \`${address}\``
      : `${quoted(hosts)} have the virtual address \`${address}\` at once: they do not hear each other's VRRP or see one Lease`,
  notBegun: (phase: number, why: string): string => `Phase ${phase} waits for the cluster: ${why}`,
  stillUsed: (phase: number, connections: string): string =>
    `Phase ${phase} takes addresses away that are in use, and these connections would hang: ${connections}. Have their programs connect anew, or end them with \`ss -K src ADDRESS\``,
  notTakenBack: (phase: number, why: string): string => `phase ${phase} and those before it stay, as ${why}`,
  notAsBefore: (phase: number, why: string): string =>
    `the phases before phase ${phase} stay, as the cluster may still need them: ${why}`,
  notWhole: (wrong: readonly string[]) => ({
    why: `Expected a cluster that is whole before its nodes restart, but ${wrong.join("; ")}.`,
    hint: "Mend that first; docs/lost-quorum.md has the way where servers have changed their addresses already. Each server needs `curl` with HTTP/2.",
  }),
  statedAddress: ({ host, unit }: NodeRestart, stated: readonly string[]) => ({
    why: `Expected to write the new address of \`${host}\` into the configuration of \`${unit}\`, which has \`node-ip\` ${quoted(stated)}, but the plan changes none of its files.`,
    hint: "Name the file or unit that has `node-ip` in the fleet file (`k3s: PATH`) and plan again. On NixOS, take `node-ip` out of the modules first: without it k3s takes the first address of the default route's link.",
  }),
} as const;

function quoted(words: readonly string[]): string {
  return words.length === 0 ? "nothing" : quotedWith(words, " and ");
}
