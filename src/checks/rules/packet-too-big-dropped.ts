import { type Host, readSysctl, type Snapshot } from "#model/index.js";
import { contains, IPV6, type Ip, ipv6, type Prefix, wideSpanOf } from "#model/ip/index.js";
import { type Hop, type ProbedSide, probeTooBig, topologyOf } from "#simulate/dataplane/index.js";
import { findIpv6Sides } from "../facts/ipv6-sides.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check A host's firewall allows an IPv6 connection, but drops the ICMPv6 error that reports a smaller path MTU. Pings
 * work, and large transfers hang. The check simulates a connection to TCP port 443 towards each gateway and across
 * routers, and gives a warning.
 *
 * **Fix:** Accept ICMPv6 type 2, or the conntrack state `related`.
 */
export const packetTooBigDropped = defineRule({
  name: "packet-too-big-dropped",
  families: [IPV6],
  title: 'A firewall drops ICMPv6 "packet too big"',
  explanation:
    "IPv6 routers never fragment: they report a smaller MTU to the sender. If that report is dropped, pings and handshakes work, but large transfers hang on any path with a tunnel or PPPoE.",
  check: ({ snapshot }) => [...snapshot.hosts.values()].flatMap((host) => checkHost(snapshot, host)),
});

/** Each is tried with each other. */
const MAX_SIDES = 16;

function checkHost(snapshot: Snapshot, host: Host): readonly Found[] {
  const sides = findIpv6Sides(snapshot, host);
  const routed = sides.flatMap((side) =>
    side.routes.slice(0, 1).map(({ destination }) => ({ ...side, other: sampleOf(destination) })),
  );
  const near = sides.flatMap((side) => side.neighbours.slice(0, 1).map((other) => ({ ...side, other })));
  const ends =
    readSysctl(host.sysctls, "conf.all.forwarding") === 0 ? [] : [...routed, ...near].slice(0, MAX_SIDES);
  const paths = [
    ...routed.map((to) => ({ from: null, to })),
    ...ends.flatMap((from) => ends.flatMap((to) => (to.link === from.link ? [] : { from, to }))),
  ];
  for (const { from, to } of paths) {
    const { world } = topologyOf(snapshot);
    const drop = probeTooBig(world, world.indexOf.get(host.id) ?? 0, from, to);
    if (drop !== null) return [describe(drop, from, to)];
  }
  return [];
}

/** 3fff::77, from a documentation range (RFC 9637), represents the internet. */
const OUTSIDE = ipv6((0x3fffn << 112n) | 0x77n);

function sampleOf(network: Prefix): Ip {
  return contains(network, OUTSIDE) ? OUTSIDE : ipv6(wideSpanOf(network).to);
}

function describe({ host, rule, why, filter }: Hop, from: ProbedSide | null, to: ProbedSide): Found {
  const whose = from === null ? "its own connections through" : `connections from \`${from.link}\` to`;
  return {
    severity: "warning",
    subject: "packet too big",
    message: `The firewall on \`${host}\` drops ICMPv6 "packet too big" for ${whose} \`${to.link}\`.`,
    host,
    source: filter?.source ?? null,
    evidence: [`dropped by ${rule}`, why],
    wayOut: "Accept ICMPv6 type 2, or the conntrack state `related`, before this rule.",
  };
}
