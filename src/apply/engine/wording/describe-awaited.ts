import { fewQuoted } from "#model/text/index.js";
import type { Awaited } from "../terms/awaited.js";

const WORDS: Readonly<Record<Awaited["kind"], (hosts: string) => string>> = {
  restart: (hosts) => `the cluster to recover from the restart on ${hosts}`,
  "pod-network": (hosts) => `the pod network to follow ${hosts}`,
  lease: (hosts) => `a DHCP lease on ${hosts}`,
  election: () => "the election of an address's holder",
  tunnel: () => "a VPN to find its peer again",
  "routing-daemon": (hosts) => `BGP or another routing protocol to follow ${hosts}`,
  "manual-step": (hosts) => `the manual step for ${hosts} to take effect`,
  "arp-entry": (hosts) => `old ARP entries to expire for an address that moved to ${hosts}`,
  link: (hosts) => `the changed link of ${hosts}, which a switch may block for STP`,
  activation: (hosts) => `the activation on ${hosts} to take effect`,
  repair: (hosts) => `the network to recover after the fix on ${hosts}`,
};

/** What a gate waits for, as the words after "waiting for". */
export function describeAwaited({ kind, hosts }: Awaited): string {
  return WORDS[kind](fewQuoted(hosts));
}
