import { contains, covers, formatIp, type Ip, parseIPv4, parsePrefix } from "#model/ip/index.js";
import { type Evidence, logged } from "../paste/evidence.js";
import { kindOfLink, type NetworkFact } from "../paste/links.js";
import type { RouteFact } from "../paste/routes.js";
import { behind } from "../paste/words.js";
import { aside, named, naming } from "./naming.js";
import { by, byHost, distinct, hostOf, linesOf, type PasteRule, type Suspicion, suspect } from "./rule.js";

/** Each is compared with all addresses of the paste. */
const MAX_ROUTES = 50;
const MAX_OF_HOST = 20;

/** A wider network may be an entire site or a wrong mask, and other routes fall inside it on purpose. */
const WIDEST_SEGMENT = 22;

/** A route in `main` diverts part of the host's own segment. Docker and pod bridges have their own classes. */
export const routeShadows: PasteRule = (evidence) => {
  const wired = evidence.wired.filter((each) => each.own !== null && each.prefix.length < 32);
  const segments = byHost(wired);
  const lookups = readRoutes(evidence, /^([\d.]+) (?:via \S+ )?dev \S+ (?:src \S+ )?uid \d/);
  const routes = [
    ...suspect(evidence.routes).filter(({ table }) => table === "main"),
    ...readRoutes(
      evidence,
      /^(?:blackhole|unreachable|prohibit) (\S+)(?!.*(?:table|proto (?:bird|80)))(?: |$)/,
    ),
  ];
  const tables = byHost(routes);
  const shadowsOf = (route: RouteFact): readonly Shadow[] => {
    const own = segments.get(hostOf(route))?.slice(0, MAX_OF_HOST) ?? [];
    // Among nested networks, the narrowest counts.
    const [segment] = own
      .filter((each) => covers(each.prefix, route.to) && !isConnected(route, each))
      .sort((one, other) => other.prefix.length - one.prefix.length);
    const table = tables.get(hostOf(route)) ?? [];
    return segment !== undefined && leadsAway(route, segment, table) ? [{ route, segment, table }] : [];
  };
  const listed = routes.flatMap(shadowsOf).slice(0, MAX_ROUTES);
  const unlisted = lookups
    .filter((each) => kindOfLink(each.link) === "vpn" && !listed.some(({ route }) => confirms(each, route)))
    .slice(0, MAX_ROUTES)
    .flatMap(shadowsOf);
  return [...listed, ...unlisted].flatMap((shadow) => evaluate(shadow, { evidence, wired, lookups }));
};

interface Shadow {
  readonly route: RouteFact;
  readonly segment: NetworkFact;
  /** All routes of that host. */
  readonly table: readonly RouteFact[];
}

interface Context {
  readonly evidence: Evidence;
  readonly wired: readonly NetworkFact[];
  /** The answers of `ip route get`. */
  readonly lookups: readonly RouteFact[];
}

/** The lines whose destination a pattern captures; one that refuses packets has no link. */
function readRoutes(evidence: Evidence, pattern: RegExp): readonly RouteFact[] {
  return logged(evidence, pattern).flatMap((line) => {
    const to = parsePrefix(pattern.exec(line.text)?.[1] ?? "");
    if (to === null || /\btable (?!all|main)/.test(line.piece.command)) return [];
    const via = parseIPv4(behind("via", line.text) ?? "");
    return [{ line, to, via, link: behind("dev", line.text) ?? "", source: null, metric: 0, table: "main" }];
  });
}

function isRefusing({ line }: RouteFact): boolean {
  return /^(?:blackhole|unreachable|prohibit) /.test(line.text);
}

function isConnected(route: RouteFact, network: NetworkFact): boolean {
  return route.via === null && route.link === network.link && route.to.length === network.prefix.length;
}

function confirms(lookup: RouteFact, route: RouteFact): boolean {
  return (
    hostOf(lookup) === hostOf(route) &&
    covers(route.to, lookup.to) &&
    lookup.link === route.link &&
    lookup.via === route.via
  );
}

function leadsAway(route: RouteFact, segment: NetworkFact, table: readonly RouteFact[]): boolean {
  const kind = kindOfLink(route.link);
  if (!/^(?:wire|vpn)$/.test(kind) || route.line.text.includes("proto dhcp")) return false;
  if (route.to.length === segment.prefix.length)
    return kind === "vpn" && table.some((each) => isConnected(each, segment) && route.metric < each.metric);
  if (isRefusing(route)) return true;
  if (route.link === "" || segment.link === "") return false;
  // A single neighbour routed through a gateway in the same segment is `suboptimal-next-hop`.
  return route.link !== segment.link || (route.via !== null && route.to.length < 32);
}

function evaluate(shadow: Shadow, { evidence, wired, lookups }: Context): readonly Suspicion[] {
  const { route, segment, table } = shadow;
  const host = hostOf(route);
  const longer = table.filter(({ to }) => to.length > route.to.length && covers(route.to, to));
  const isTaken = (ip: Ip | null): boolean =>
    ip !== null && ip !== segment.own && contains(route.to, ip) && !longer.some(({ to }) => contains(to, ip));
  const peers = distinct(
    wired.filter((each) => hostOf(each) !== host && isTaken(each.own) && covers(each.prefix, segment.prefix)),
    hostOf,
  );
  const names = new Set(peers.map(hostOf));
  const lost = evidence.failures.filter((each) =>
    hostOf(each) === host ? isTaken(each.ip) : names.has(hostOf(each)) && each.ip === segment.own,
  );
  const isVpn = kindOfLink(route.link) === "vpn";
  if (lost.length === 0 && !(isVpn && peers.length > 0)) return [];
  const seen = lookups.filter((each) => confirms(each, route)).slice(0, 1);
  const isProved =
    lost.some(({ line }) => !line.piece.isTold) &&
    seen.some(({ to }) => peers.some(({ own }) => own !== null && contains(to, own)));
  const isLikely =
    lost.length > 0 && (peers.length > 0 || (isVpn && segment.prefix.length >= WIDEST_SEGMENT));
  const unproved = isLikely ? "fault" : "sign";
  const cut = peers.length > 0 ? peers.map(by("own")) : lost.map(by("ip"));
  return [
    {
      basis: isProved ? "proof" : unproved,
      summary: `${describe(shadow)} Traffic to${naming("", cut)}${aside([...names])} is not delivered directly.`,
      lines: linesOf([route, segment, ...seen, ...peers.slice(0, 2), ...lost.slice(0, 4)]),
      hosts: [host],
      command: `ip route get ${formatIp(cut[0] ?? route.to.address)}`,
      ...(peers.length > 0 ? { against: "The route covers a directly connected host." } : {}),
    },
  ];
}

function describe({ route, segment }: Shadow): string {
  const way = isRefusing(route)
    ? ", which discards packets,"
    : `${naming(" via", [route.via])} on ${named(route.link)}`;
  const why = route.to.length > segment.prefix.length ? "is more specific" : "has a lower metric";
  const isLookup = /\buid \d/.test(route.line.text);
  const what = isLookup ? "A route that covers" : "The route to";
  return `${what} ${named(route.to)}${way} overrides the connected route ${named(segment.prefix)}${naming(" on", [segment.link])}${isLookup ? "" : `, because it ${why}`}.`;
}
