import { grouped } from "#model/index.js";
import { contains, covers, isLinkLocalIp } from "#model/ip/index.js";
import { described, type Evidence, logged } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import type { Line } from "../paste/pieces.js";
import { targetOf } from "../paste/replies.js";
import type { RouteFact } from "../paste/routes.js";
import { addressesIn, behind } from "../paste/words.js";
import { named, namedAll, naming } from "./naming.js";
import {
  by,
  byHost,
  captured,
  conflicts,
  distinct,
  gathered,
  given,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
  withAddress,
} from "./rule.js";

/** A lease brings routes too (option 121), and a longer prefix wins at any metric. */
export const dhcpRoute: PasteRule = (evidence) => {
  const failing = new Set([
    ...evidence.failures.map(by("ip")),
    ...described(evidence, /time.?out|timed out|unreachable|no route|\bfails?\b|cannot/i).flatMap(
      ({ text }) => addressesIn(text),
    ),
  ]);
  // `route -n` does not say where a route is from.
  const isLeased = described(evidence, /dhcp|option 121|classless/i).length > 0;
  const main = suspect(evidence.routes).filter(({ table }) => table === "main");
  return [...byHost(main).values()].flatMap((routes) => {
    const usual = routes.find(({ to }) => to.length === 0);
    const near = routes
      .filter(({ via, to, line }) => via === null && to.length < 32 && /proto kernel| U \d/.test(line.text))
      .slice(0, 20);
    const gateways = new Set(routes.map(by("via")));
    // Without a gateway, the host searches its own segment for addresses that are in another. A cloud has its link-local services
    // there, and routes a private network through that network's own gateway.
    const isAstray = ({ to, via, link }: RouteFact): boolean =>
      via === null
        ? !gateways.has(to.address) &&
          near.length > 0 &&
          !near.some((each) => covers(each.to, to)) &&
          !(isLinkLocalIp(to.address) && link === usual?.link)
        : usual !== undefined && link !== usual.link && !contains(to, via);
    const leased = routes.filter(
      (route) =>
        (route.line.text.includes("proto dhcp") ||
          (isLeased && / U[GH]/.test(route.line.text) && kindOfLink(route.link) === "wire")) &&
        route.to.length > 0 &&
        isAstray(route),
    );
    const harmful = leased
      .slice(0, 20)
      .filter(({ to }) => isLinkLocalIp(to.address) || [...failing].some((ip) => contains(to, ip)));
    return given([...harmful, ...leased], (route) => ({
      basis: harmful.length > 0 ? "fault" : "sign",
      summary: `DHCP on ${named(route.link)} installed a route to ${named(route.to)}${naming(" via", [route.via]) || " without a gateway"}. It overrides the default route${naming(" on", [usual?.link])}, whatever the metric.`,
      lines: linesOf(usual === undefined ? [route] : [route, usual]),
      values: { ADDRESS: [...failing].find((ip) => contains(route.to, ip)) },
    }));
  });
};

/** Packets loop until their TTL expires. */
export const routingLoop: PasteRule = (evidence) => {
  const expired = logged(
    evidence,
    /\bfrom .*Time to live exceeded|TTL expired in transit|^From .*Time exceeded: Hop limit/i,
  ).filter(({ piece }) => !/ -t ?\d/.test(piece.command));
  const hops = grouped(logged(evidence, /^\d+[:.]? .*\d ?ms|^\d+\.(?:\|--)? .*%/), by("piece")).map(
    findCycle,
  );
  return [
    ...findFallingTtl(evidence),
    ...[...hops, expired].flatMap((lines) =>
      given(lines, (line) => {
        const routers = distinct(captured(lines, /((?:\d+\.){3}\d+|(?<=^From )[\da-f]+:[\da-f:]+)/));
        return {
          basis: "fault",
          summary: `Packets${naming(" for", [targetOf(line)])} are in a routing loop through ${namedAll(routers)}. This happens if an address is routed to a host that neither owns it nor discards its traffic.`,
          lines,
          hosts: routers,
          runOn: [line.piece.host],
          values: { ADDRESS: targetOf(line) },
          against: lines === expired ? "The command sets no TTL." : "The hops repeat.",
        };
      }),
    ),
  ];
};

/** The lines of a `traceroute` from a hop to its next occurrence; empty if no hop repeats. */
function findCycle(lines: readonly Line[]): readonly Line[] {
  const hops = distinct(withAddress(lines), ({ line }) => Number.parseInt(line.text, 10));
  const firsts = hops.map(({ ip }) => hops.findIndex((each) => each.ip === ip));
  const again = firsts.findIndex((first, at) => first < at - 1 && firsts[at - 1] !== first);
  return again < 0 ? [] : linesOf(hops.slice(firsts[again], again + 1));
}

/** One packet passes a capture again and again, each time with a smaller TTL. */
function findFallingTtl(evidence: Evidence): readonly Suspicion[] {
  const seen = logged(evidence, /\bttl \d+, id [1-9]/);
  const packets = conflicts(
    seen,
    ({ text, piece }) => `${piece.host} ${behind("id", text)}`,
    ({ text }) => behind("ttl", text),
  );
  return given(
    packets.filter(({ length }) => length > 3),
    (lines) => ({
      basis: "fault",
      summary: `A packet${naming(" between", gathered(lines[0].piece.lines.slice(0, 4), addressesIn))} appears repeatedly with a decreasing TTL, which indicates a routing loop.`,
      lines,
      against: "The same packet appears with a decreasing TTL.",
    }),
  );
}

/** A gateway sends a packet back into the segment that it came from. */
export const suboptimalNextHop: PasteRule = (evidence) => {
  const gateways = new Set(captured(logged(evidence, / via /), /via (\S+)/));
  const redirected = evidence.redirects.map(
    ({ line, from, nextHop, target }): Suspicion => ({
      basis: target !== nextHop || gateways.has(from) ? "fault" : "sign",
      summary: `${named(line.piece.host)} sends packets for ${named(target)} to ${named(from)}, which answers with an ICMP redirect to ${named(nextHop)} in the same segment. The host has no direct route, so requests and replies take different paths.`,
      lines: [line],
      values: { ADDRESS: target },
    }),
  );
  return [...redirected, ...findDetours(evidence), ...findNearHops(evidence)];
};

/** Routes through a gateway to an address that is a neighbour. */
function findDetours({ routes }: Evidence): readonly Suspicion[] {
  return [...byHost(suspect(routes).filter(({ table }) => table === "main")).values()].flatMap((own) => {
    const near = own
      .filter(
        ({ via, link, line }) =>
          via === null && kindOfLink(link) === "wire" && line.text.includes("proto kernel"),
      )
      .slice(0, 20);
    const detours = own.flatMap((route) =>
      near
        .filter(
          ({ to, link }) =>
            route.via !== null &&
            link === route.link &&
            route.to.length === 32 &&
            contains(to, route.to.address),
        )
        .map((network) => ({ route, network })),
    );
    return given(detours, ({ route, network }) => ({
      basis: "sign",
      summary: `${named(route.to)} is directly connected in ${named(network.to)}, but its route goes via ${named(route.via)}. Requests and replies take different paths.`,
      lines: linesOf([route, network]),
      values: { ADDRESS: route.to.address },
    }));
  });
}

/** The second hop of a `traceroute` is a neighbour too. */
function findNearHops(evidence: Evidence): readonly Suspicion[] {
  const near = byHost(evidence.networks);
  return grouped(logged(evidence, /^[12][:.]? .*\d ?ms/), by("piece")).flatMap((lines) => {
    const [first, second] = distinct(gathered(lines, addressesIn));
    const own = (near.get(lines[0].piece.host) ?? [])
      .slice(0, 20)
      .filter((each) => second !== undefined && each.own !== second && contains(each.prefix, second));
    return given(own, (network) => ({
      basis: "sign",
      summary: `Packets${naming(" for", [targetOf(lines[0])])} go to ${named(first)}, which forwards them to ${named(second)} in the same segment ${named(network.prefix)}. The host has no direct route, so requests and replies take different paths.`,
      lines: [...lines, network.line],
      values: { ADDRESS: targetOf(lines[0]) },
    }));
  });
}
