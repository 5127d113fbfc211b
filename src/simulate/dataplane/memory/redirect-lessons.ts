import { cached, findPeer, memoized, type Route } from "#model/index.js";
import { type Ip, isIPv6, isLinkLocalIp } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import { routeInput } from "../routing/input-route.js";
import { linkLocalOn } from "../routing/ipv6-source.js";
import { routeOutput } from "../routing/output-route.js";
import type { Receive } from "../routing/peer-route.js";
import { acceptsRedirect, isRedirecting } from "../routing/redirect-rules.js";
import { isLocalAddress, lookupRoute } from "../routing/route-lookup.js";
import { nextHopGateway, nextHopOf } from "../routing/source-address.js";
import type { HostAge } from "./ages.js";
import type { AddressClaim } from "./claims.js";
import type { AskedNextHop, Known } from "./recollection.js";

/** A redirect that a host in stage `own` would accept from a gateway in one of its stages. */
export interface RedirectLesson {
  readonly own: number;
  readonly teacher: AddressClaim;
  readonly nextHop: Ip;
  /** The `host-gw` node, in a stage in which it announces this next hop to the redirect's sender; missing if there is none. */
  readonly peer?: HostAge;
}

const knownLessons = memoized((_ages: Known["ages"]) => new Map<string, readonly RedirectLesson[]>());

/**
 * All redirects that gateways may have sent the host for the destination, in all stages of both, ignoring segments. A learnt next hop
 * may redirect again, because the kernel accepts redirects from its current next hop (net/ipv4/route.c, __ip_do_redirect).
 */
export function lessonsOf(known: Known, asked: AskedNextHop): readonly RedirectLesson[] {
  const mayLearn = known.ages.stages[asked.host]?.some((state) => isLearning(state, asked)) === true;
  return mayLearn ? rememberLessons(known, asked) : [];
}

/** Skips the many links that accept no redirects. In IPv6 they come only from link-local addresses. */
function isLearning(state: CompiledHost, { link, gateway }: AskedNextHop): boolean {
  if (isIPv6(gateway) && !isLinkLocalIp(gateway)) return false;
  return state.linkByName.get(link)?.acceptsRedirects === true;
}

function rememberLessons(known: Known, asked: AskedNextHop): readonly RedirectLesson[] {
  const all = knownLessons(known.ages);
  const key = `${asked.host} ${asked.link} ${asked.gateway} ${asked.destination}`;
  return cached(all, key, () => collect(known, asked));
}

function collect(known: Known, asked: AskedNextHop): readonly RedirectLesson[] {
  const found: RedirectLesson[] = [];
  const open = [asked.gateway];
  const seen = new Set(open);
  for (let current = open.pop(); current !== undefined; current = open.pop()) {
    for (const lesson of taughtBy(known, asked, current)) {
      found.push(lesson);
      if (!seen.has(lesson.nextHop)) open.push(lesson.nextHop);
      seen.add(lesson.nextHop);
    }
  }
  return found;
}

/** The same, but empty if neither the host nor the redirecting gateways change. */
export function changingLessons(known: Known, asked: AskedNextHop): readonly RedirectLesson[] {
  const found = lessonsOf(known, asked);
  const isFixed = (host: number): boolean => known.ages.stages[host]?.length === 1;
  const isStopped =
    !known.past.isVarying &&
    isFixed(asked.host) &&
    found.every(({ teacher, peer }) => isFixed(teacher.host) && peer === undefined);
  return isStopped ? [] : found;
}

function taughtBy(known: Known, asked: AskedNextHop, by: Ip): readonly RedirectLesson[] {
  const { ages, claims } = known;
  const owners = claims.all(asked.host, by);
  return (ages.stages[asked.host] ?? []).flatMap((state, own) => {
    const incoming = state.linkByName.get(asked.link);
    if (incoming?.acceptsRedirects !== true || !sendsBy(state, asked)) return [];
    return owners.flatMap((teacher): readonly RedirectLesson[] => {
      const gateway = ages.stages[teacher.host]?.[teacher.stage];
      if (gateway === undefined) return [];
      const { destination } = asked;
      return hearings(ages, gateway, destination).flatMap(({ hear, ...heard }) =>
        taught({ state, incoming, gateway, on: teacher, by, destination, hear })
          .filter((nextHop) => isFound(known, asked.host, nextHop))
          .map((nextHop) => ({ own, teacher, nextHop, ...heard })),
      );
    });
  });
}

interface Hearing extends Pick<RedirectLesson, "peer"> {
  readonly hear: Receive | undefined;
}

/** The announcements that a gateway may have received from the destination pod's node: one for each stage of that node, if it moves. */
function hearings(
  ages: Known["ages"],
  { host: { id, overlay } }: CompiledHost,
  destination: Ip,
): readonly Hearing[] {
  const node = overlay?.table.backend === "host-gw" ? findPeer(id, overlay, destination) : null;
  const host = node === null ? -1 : ages.ids.indexOf(node.host);
  const told = (ages.stages[host] ?? []).map(
    (state) => state.host.owners?.announced?.ip ?? node?.address ?? null,
  );
  if (told.every((address) => address === node?.address)) return [{ hear: undefined }];
  return told.map((address, stage) => ({ hear: () => address, peer: { host, stage } }));
}

function sendsBy(state: CompiledHost, { link, gateway, destination }: AskedNextHop): boolean {
  const isThere = (route: Route): boolean => route.gateway === gateway && route.link === link;
  const route = routeOutput(state, null, destination, {
    select: (competitors) => competitors.find(isThere) ?? null,
    pick: (paths) => paths.find(isThere),
    hear: () => gateway,
    vrf: state.linkByName.get(link)?.vrf,
  });
  return route.kind === "out" && route.out.name === link && nextHopGateway(state, route.route) === gateway;
}

interface Teaching {
  readonly state: CompiledHost;
  readonly incoming: CompiledLink;
  readonly gateway: CompiledHost;
  readonly on: AddressClaim;
  readonly by: Ip;
  readonly destination: Ip;
  readonly hear: Receive | undefined;
}

/** The gateway's response to packets from any of the host's addresses. */
function taught({ state, incoming, gateway, on, by, destination, hear }: Teaching): readonly Ip[] {
  const link = gateway.linkByName.get(on.link);
  if (link === undefined || !mayTeach(gateway, link, destination) || !isLocalAddress(gateway, by, link))
    return [];
  const nextHops = [...state.ownAddresses].flatMap((source): readonly Ip[] => {
    const input = routeInput(gateway, { incoming: link, source, destination, isArp: false, hear });
    if (input.kind !== "forward" || !input.isDirectSource) return [];
    if (!isRedirecting(link, input.out, source, nextHopGateway(gateway, input.route))) return [];
    if (redirectSource(gateway, link, source) !== by) return [];
    const nextHop = nextHopOf(gateway, input.route, destination);
    return nextHop !== by && acceptsRedirect(state, incoming, nextHop, by) ? [nextHop] : [];
  });
  return [...new Set(nextHops)];
}

function redirectSource(gateway: CompiledHost, link: CompiledLink, to: Ip): Ip | null {
  if (isIPv6(to)) return linkLocalOn(link);
  const back = routeOutput(gateway, null, to, { vrf: link.vrf });
  return back.kind === "out" ? back.source : null;
}

/** Whether the packet may leave by its incoming link. If no rule matches on sources, one lookup covers them all. */
function mayTeach(gateway: CompiledHost, link: CompiledLink, destination: Ip): boolean {
  if (!link.sendsRedirects || !link.forwards) return false;
  if (gateway.needsFullSourceCheck) return true;
  const found = lookupRoute(gateway, {
    source: gateway.family.unspecified,
    destination,
    incoming: link,
    outgoing: null,
  });
  return found.kind === "found" && found.route.link === link.name;
}

/** IPv4 takes a redirect only when the new next hop is a known neighbour; net/ipv4/route.c, __ip_do_redirect. */
function isFound({ ages, claims }: Known, host: number, nextHop: Ip): boolean {
  if (isIPv6(nextHop)) return true;
  const isSet =
    ages.stages[host]?.some((state) => state.host.neighbours.some(({ ip }) => ip === nextHop)) === true;
  return isSet || claims.all(host, nextHop).some((claim) => claim.host !== host);
}
