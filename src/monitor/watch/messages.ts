import { quoted } from "#model/text/index.js";
import type { EventFlow } from "./event.js";
import type { WatchDifference } from "./facts.js";

/** What is wrong, in words. */
export const say = {
  differs: (host: string, { subject, wanted, found }: WatchDifference): string => {
    if (found === null) return `\`${host}\`: ${subject} is missing, wanted \`${wanted}\``;
    return `\`${host}\`: ${subject} is \`${found}\`, wanted ${wanted === null ? "none" : `\`${wanted}\``}`;
  },
  silent: (host: string, why: string): string => `\`${host}\` cannot be watched: ${why}`,
  blind: (host: string, why: string): string => `\`${host}\` cannot send probes: ${why}`,
  flow: ({ from, to, address, probe, expected }: EventFlow, why: string): string => {
    const place = `${to === address ? "the virtual address" : `\`${to}\` at`} ${address} (${probe})`;
    return expected === "lost"
      ? `\`${from}\` reaches ${place}, and is not to`
      : `\`${from}\` does not reach ${place}: ${why}`;
  },
  wrongVtep: (ends: { peer: string; owner: string; address: string }, held: string, real: string): string =>
    `\`${ends.peer}\` has ${held} for the VTEP ${ends.address} of \`${ends.owner}\`, which has ${real}`,
  noHolder: (address: string): string => `The virtual address ${address} is on no host`,
  holders: (address: string, hosts: readonly string[]): string =>
    `The address ${address} is on ${hosts.length} hosts: ${quoted(hosts)}`,
  noMember: (host: string): string => `The etcd member of \`${host}\` does not answer`,
  noLeader: (host: string): string => `The etcd member of \`${host}\` has no leader`,
  fewPeers: (host: string, peers: number, others: number): string =>
    `The etcd member of \`${host}\` is connected to ${peers} of the ${others} others that run`,
  noQuorum: (cluster: string): string => `No etcd member of \`${cluster}\` that answers has a leader`,
  connections: (host: string, count: number, limit: number): string =>
    `The table of connections of \`${host}\` is ${Math.floor((100 * count) / limit)} % full: ${count} of ${limit}`,
  andMore: (first: string, more: number): string => (more === 0 ? first : `${first}, and ${more} more`),
  over: (summary: string): string => `Over: ${summary}`,
  rebooted: (host: string): string => `\`${host}\` has booted anew.`,
  changing: (run: string): string => `The run \`${run}\` is at work: what it announced is silenced.`,
} as const;
