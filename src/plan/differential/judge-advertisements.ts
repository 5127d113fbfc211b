import { cached, linkOf, type Snapshot } from "#model/index.js";
import { formatIp, formatPrefix, IPV6, type Ip, ipv6, isLinkLocalIp } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { buildWorldIn, keepFilters, type NetworkEnds } from "#plan/planner/index.js";
import { type AdvertisementUse, listAddressesOn, listLinks } from "#plan/uses/index.js";
import { probeAdvertisement, probeDhcp, type World } from "#simulate/dataplane/index.js";
import { comparePrefixes, doubtPrefixes, judgeNewSources } from "./advertised-prefixes.js";
import { findOtherIdentity } from "./ended-addresses.js";
import type { Harmed, Judge, JudgedChange } from "./judge.js";

type Router = AdvertisementUse["routers"][number];

/** Stands for a router whose link-local address is not known. */
const ANY_ROUTER = ipv6((0xfe80n << 112n) | 1n);

/**
 * Whether a host stops getting its advertisements, or makes other addresses from them. What it has learnt outlasts every gate.
 *
 * @accept `advertisements:HOST:INTERFACE`: The host no longer gets the router advertisements that it needs.
 */
export function judgeAdvertisements(change: JudgedChange): Judge<"advertisement"> {
  const { before, after, loadRules } = change;
  const worlds = new Map<"before" | "after", World>();
  const worldOf = (end: "before" | "after"): World =>
    cached(worlds, end, () =>
      buildWorldIn(
        end === "before" ? before.snapshot : (loadRules?.() ?? keepFilters(before.snapshot, after.snapshot)),
        IPV6,
      ),
    );
  const judgeSource = judgeNewSources(change, worldOf);
  return (use) => {
    const { host, link, routers, isSeen } = use;
    const drop = findDrop(worldOf("after"), use, after.snapshot);
    const ends = routers.map((router) => findEnd(change, router));
    const cause =
      (findDrop(worldOf("before"), use, before.snapshot) === null ? drop : null) ??
      (ends.includes(null) || hasNewSender(change) ? undefined : ends[0]);
    if (cause == null)
      return (
        judgeLease(change, use, worldOf) ??
        judgeSource(use) ??
        doubtPrefixes(change, use) ??
        doubtIdentity(change, use)
      );
    return {
      name: `advertisements:${host}:${link}`,
      effect: isSeen ? "cuts-off" : "may-cut-off",
      what: `the IPv6 that \`${host}:${link}\` has from router advertisements`,
      why: `\`${host}:${link}\` no longer gets router advertisements: ${cause}. Its IPv6 addresses and routes from them expire after the run has ended.`,
      at: { place: link, hosts: [host] },
    };
  };
}

/** A router repeats its advertisements unasked, so solicitations need not pass. */
function findDrop(world: World, use: AdvertisementUse, { hosts }: Snapshot): string | null {
  if (!world.hasRules) return null;
  const send = ({ host: id, link }: Router, direction: "in" | "out", source: Ip): string | null => {
    const host = world.indexOf.get(id);
    const drop = host === undefined ? null : probeAdvertisement(world, { host, link }, direction, source);
    return drop && `on \`${id}\`, ${drop.rule} drops them`;
  };
  const sourceOf = ({ host, link }: Router): Ip =>
    listAddressesOn(hosts.get(host), link).find(isLinkLocalIp) ?? ANY_ROUTER;
  const sources = [...use.gateways, ...use.routers.map(sourceOf)];
  const ways = [
    (sources.length > 0 ? sources : [ANY_ROUTER]).map((source) => send(use, "in", source)),
    use.routers.map((router) => send(router, "out", sourceOf(router))),
  ];
  return ways.find((drops) => drops.length > 0 && !drops.includes(null))?.[0] ?? null;
}

/** ff02::1:2; RFC 8415, 7.1. */
const DHCP_SERVERS = ipv6((0xff02n << 112n) | 0x10002n);

/**
 * A client of DHCPv6 has only a UDP socket. It asks by multicast, so connection tracking does not expect the reply.
 *
 * @accept `dhcp-client:HOST:INTERFACE`: A firewall drops the messages of the host's DHCPv6 lease.
 */
function judgeLease(
  ends: NetworkEnds,
  use: AdvertisementUse,
  worldOf: (end: "before" | "after") => World,
): Harmed | null {
  const { host, link, leased, gateways, routers } = use;
  const client = listAddressesOn(ends.before.snapshot.hosts.get(host), link).find(isLinkLocalIp);
  if (leased.length === 0 || client === undefined) return null;
  const [was, is] = (["before", "after"] as const).map((end) => {
    const world = worldOf(end);
    const exchange = (place: Router, [first, second]: readonly ["in" | "out", "in" | "out"]) => {
      const at = world.indexOf.get(place.host);
      const drop =
        at === undefined
          ? null
          : probeDhcp(world, { host: at, link: place.link }, [
              { direction: first, sender: "client", source: client, destination: DHCP_SERVERS },
              { direction: second, sender: "server", source: gateways[0] ?? ANY_ROUTER, destination: client },
            ]);
      return drop && `on \`${place.host}\`, ${drop.rule} drops the messages`;
    };
    const ofServers = routers.map((router) => exchange(router, ["in", "out"]));
    return exchange(use, ["out", "in"]) ?? (ofServers.includes(null) ? null : ofServers[0]);
  });
  if (was || !is) return null;
  const addresses = fewQuoted(leased.map(formatIp));
  return {
    name: `dhcp-client:${host}:${link}`,
    effect: "cuts-off",
    what: `the DHCPv6 lease of \`${host}:${link}\``,
    why: `\`${host}\` cannot renew its DHCPv6 lease of ${addresses}: ${is}.`,
    at: { place: "udp port 546", hosts: [host] },
  };
}

/** Why a router has nothing to advertise on its link afterwards; null if it has, or if that link moves elsewhere. */
function findEnd(ends: NetworkEnds, router: Router): string | null {
  const { host, link } = router;
  const next = ends.after.snapshot.hosts.get(host);
  const later = next && linkOf(next, link);
  if (!later || later.master !== null) return null;
  const [was, is] = [ends.before, ends.after].map((end) => listLinks(end, host, "advertises").includes(link));
  if (was && !is) return `the files of \`${host}\` stop them on \`${link}\``;
  const { before, after } = comparePrefixes(ends, router);
  return before.length > 0 && after.length === 0
    ? `\`${host}\` gives up ${fewQuoted(before.map(formatPrefix))}, and has no other prefix there`
    : null;
}

/** Another router may take over. */
function hasNewSender({ before, after }: NetworkEnds): boolean {
  return [...after.configurations.keys()].some((id) =>
    listLinks(after, id, "advertises").some((link) => !listLinks(before, id, "advertises").includes(link)),
  );
}

/**
 * Whoever is known to use the old address is a use of its own.
 *
 * @accept `advertised-address:HOST:INTERFACE`: The host autoconfigures a different IPv6 address. Only `--strict` stops
 * for this.
 */
function doubtIdentity(ends: NetworkEnds, { host, link, addresses }: AdvertisementUse): Harmed | null {
  const causes = (addresses.length > 0 ? addresses : [null]).flatMap(
    (ip) => findOtherIdentity(ends, host, link, ip) ?? [],
  );
  if (causes.length === 0) return null;
  const old = addresses.length > 0 ? ` in place of ${fewQuoted(addresses.map(formatIp))}` : "";
  return {
    name: `advertised-address:${host}:${link}`,
    effect: "may-cut-off",
    what: `the clients of the IPv6 address of \`${host}:${link}\``,
    why: `\`${host}:${link}\` gets another IPv6 address${old}, because ${causes[0]}.`,
    at: { place: link, hosts: [host] },
  };
}
