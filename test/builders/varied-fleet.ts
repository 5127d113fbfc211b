import * as fc from "fast-check";
import type { Snapshot } from "#model/index.js";
import { fleet } from "./fleet-text.js";

/** The two ends of a change, and a state between them with any firewalls. */
export interface VariedChange {
  readonly before: Snapshot;
  readonly between: Snapshot;
  readonly after: Snapshot;
}

/** The names of a host's main NIC and of its second one. The first two hosts use the same names the other way round. */
const NICS = [
  ["e0", "e1"],
  ["e1", "e0"],
  ["lan7", "e1"],
] as const;

/** `NIC` and `SIDE` are the names of the host's links, and `N` is its number. */
const STORAGE = "SIDE on=storage 172.20.0.N/24";
const TRAITS = [
  STORAGE,
  STORAGE,
  `${STORAGE}; route 10.201.0.0/24 via 172.20.0.1`,
  `${STORAGE}; sysctl conf.all.rp_filter=1 ip_forward=1`,
  "SIDE on=lan 172.20.0.N/24",
  "route 10.200.1.0/24 via 10.1.0.2",
  "route 10.200.1.0/24 via 10.1.0.1",
  "route 10.200.0.0/16 via 10.1.0.2",
  "route 10.200.2.0/24 via 10.1.0.2",
  "route 10.200.2.0/24 via 10.1.0.9",
  "route 192.168.9.0/24 via 10.1.0.2",
  "sysctl conf.e0.arp_ignore=8",
  "sysctl conf.NIC.arp_ignore=8",
  "sysctl conf.NIC.promote_secondaries=1",
  "rule 100 iif=e0 blackhole",
  "-A INPUT -i e0 -j DROP",
  "-A INPUT -i e+ -p icmp -j DROP",
  "-A INPUT -i e0 -p tcp --dport 80 -j DROP",
  ...[80, 81, 82].flatMap((port) => [
    `-A INPUT -p tcp --dport ${port} -j DROP`,
    `-A INPUT -p tcp --dport ${port} -j ACCEPT; -A INPUT -p tcp --syn -j DROP`,
  ]),
  "-A INPUT -s 10.1.0.96/27 -p tcp --dport 80 -j DROP",
  "-A OUTPUT -p tcp --dport 81 -j DROP",
  "-A INPUT -p tcp --sport 81 -j DROP",
  "-t nat -A OUTPUT -p icmp -j DNAT --to-destination 10.200.1.7",
];

const MAIN = "NIC on=lan 10.1.0.N/24; route default via 10.1.0.1";

/** What the hosts that change have instead of `MAIN`. */
const TARGETS = [
  MAIN,
  "NIC on=lan 10.1.0.N/24; route default via 10.1.0.2",
  "NIC on=lan 10.1.0.N/24; route default via 10.1.0.254",
  "NIC on=lan 10.1.0.N/24",
  "NIC on=lan 10.1.0.N/16; route default via 10.1.0.1",
  "NIC on=lan 10.1.0.1N/24 10.1.0.N/24; route default via 10.1.0.1",
  `${MAIN}; route 10.200.0.0/15 via 10.1.0.9`,
  `${MAIN}; route 172.20.0.0/16 via 10.1.0.9`,
  `${MAIN}; -A INPUT -i e1 -p tcp -j DROP`,
  `${MAIN}; -A INPUT -p tcp --dport 80 -j DROP`,
];

const OF_ROUTER = [
  "",
  "-A FORWARD -s 10.1.0.96/27 -p tcp --dport 80 -j DROP",
  "-A FORWARD -p tcp --dport 81 -j DROP",
  "-A FORWARD -s 10.1.0.13 -p tcp --dport 81 -j DROP",
  "route 10.200.2.0/24 via 192.168.9.77",
];

/** Hosts behind two routers, which differ in their NICs, routes, sysctls and firewalls. Some of them change, all in the same way. */
export function variedChange(count: number): fc.Arbitrary<VariedChange> {
  const host = fc.record({ nics: fc.constantFrom(...NICS), trait: fc.nat(3), changes: fc.nat(3) });
  return fc
    .record({
      hosts: fc.array(host, { minLength: count, maxLength: count }),
      // A fleet has few traits, so that most hosts have a near twin.
      traits: fc.array(fc.constantFrom(...TRAITS), { minLength: 3, maxLength: 3 }),
      target: fc.constantFrom(...TARGETS),
      detour: fc.constantFrom(...TARGETS),
      share: fc.constantFrom(0, 3),
      routers: fc.tuple(fc.constantFrom(...OF_ROUTER), fc.constantFrom(...OF_ROUTER)),
    })
    .map(({ hosts, traits, target, detour, share, routers }) => {
      const describe = (end: string): readonly string[] =>
        hosts.map(({ nics: [nic, side], trait, changes }, at) =>
          `h${at}: ${changes <= share ? end : MAIN}; ${traits[trait] ?? ""}`
            .replaceAll("NIC", nic)
            .replaceAll("SIDE", side)
            .replace(/(?<=\.1?)N\//g, `${10 + at}/`),
        );
      return {
        before: buildSite(routers[0], describe(MAIN)),
        between: buildSite(routers[0], describe(detour)),
        after: buildSite(routers[1], describe(target)),
      };
    });
}

function buildSite(ofRouter: string, hosts: readonly string[]): Snapshot {
  return fleet(
    "core: lan on=lan 10.1.0.1/24 10.1.0.254/24; up on=office 192.168.9.1/24; sysctl ip_forward=1",
    `route default via 192.168.9.99; ${ofRouter}`,
    "vpn: lan on=lan 10.1.0.2/24; up on=far 10.9.0.1/24; sysctl ip_forward=1; route default via 10.1.0.1",
    "route 10.200.0.0/16 via 10.9.0.2",
    "desk: e0 on=office 192.168.9.10/24; route default via 192.168.9.1",
    ...hosts,
  );
}
