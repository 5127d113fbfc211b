import { quoted } from "#model/text/index.js";
import type { EventFlow } from "./event.js";
import type { WatchDifference } from "./facts.js";

/** The messages for findings. */
export const say = {
  differs: (host: string, { subject, wanted, found }: WatchDifference): string => {
    if (found === null) return `\`${host}\`: ${subject} is missing (baseline: \`${wanted}\`)`;
    return `\`${host}\`: ${subject} is \`${found}\` (baseline: ${wanted === null ? "none" : `\`${wanted}\``})`;
  },
  edited: (host: string, { subject, wanted, found }: WatchDifference): string => {
    if (found === null) return `\`${host}\`: \`${subject}\` was removed`;
    return `\`${host}\`: \`${subject}\` was ${wanted === null ? "added" : "edited"}`;
  },
  silent: (host: string, why: string): string => `\`${host}\` cannot be watched: ${why}`,
  blind: (host: string, why: string): string => `\`${host}\` cannot send probes: ${why}`,
  flow: ({ from, to, address, probe, expected }: EventFlow, why: string): string => {
    const place = `${to === address ? "the virtual address" : `\`${to}\` at`} ${address} (${probe})`;
    return expected === "lost"
      ? `\`${from}\` can reach ${place}, but should not`
      : `\`${from}\` cannot reach ${place}: ${why}`;
  },
  wrongVtep: (ends: { peer: string; owner: string; address: string }, held: string, real: string): string =>
    `\`${ends.peer}\` has ${held} for the VTEP ${ends.address} of \`${ends.owner}\`, which has ${real}`,
  sharedMac: (
    mac: string,
    holder: string | undefined,
    owners: readonly string[],
    observers: readonly string[],
  ): string =>
    `${mac}${holder === undefined ? "" : ` (\`${holder}\`)`} answers ARP for ${quoted(owners)}, as seen by ${quoted(observers)}`,
  noHolder: (address: string): string => `No host has the virtual address ${address}`,
  holders: (address: string, hosts: readonly string[]): string =>
    `The address ${address} is on ${hosts.length} hosts: ${quoted(hosts)}`,
  noMember: (host: string): string => `etcd on \`${host}\` does not answer`,
  noLeader: (host: string): string => `etcd on \`${host}\` has no leader`,
  fewPeers: (host: string, peers: number, others: number): string =>
    `etcd on \`${host}\` is connected to ${peers} of its ${others} running peers`,
  noQuorum: (cluster: string): string => `No reachable etcd member of \`${cluster}\` has a leader`,
  connections: (host: string, count: number, limit: number): string =>
    `The conntrack table on \`${host}\` is ${Math.floor((100 * count) / limit)} % full: ${count} of ${limit}`,
  andMore: (first: string, more: number): string => (more === 0 ? first : `${first}, and ${more} more`),
  silenceEnded: (summary: string): string => `Silence ended (${summary})`,
  over: (summary: string): string => `Resolved: ${summary}`,
  rebooted: (host: string): string => `\`${host}\` has rebooted.`,
  /** The silence also lasts a little longer than the run. */
  changing: (run: string): string => `Alerts for the planned changes of run \`${run}\` are silenced.`,
} as const;
