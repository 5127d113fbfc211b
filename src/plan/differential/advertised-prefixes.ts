import { cached, type Host, type HostId, type LinkName } from "#model/index.js";
import {
  commonLength,
  contains,
  covers,
  formatPrefix,
  IPV6,
  type Ip,
  isPublicIp,
  type Prefix,
  prefix,
  samePrefix,
} from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { isLost, type NetworkEnds } from "#plan/planner/index.js";
import { type AdvertisementUse, listAddressesOn, listPrefixesOn } from "#plan/uses/index.js";
import type { Network } from "#simulate/boot/index.js";
import { evaluateFlow, type World } from "#simulate/dataplane/index.js";
import type { Harmed } from "./judge.js";

/** Providers delegate at least this much to most sites; RFC 6177. */
const DELEGATED = 56;

/** The prefixes that a router has on its link. dnsmasq's `constructor`, odhcpd and radvd's `::/64` advertise them all. */
export function comparePrefixes(
  ends: NetworkEnds,
  { host, link }: { readonly host: HostId; readonly link: LinkName },
): Readonly<Record<"before" | "after" | "added", readonly Prefix[]>> {
  const [before = [], after = []] = [ends.before, ends.after].map(({ snapshot }) =>
    listPrefixesOn(snapshot.hosts.get(host), link),
  );
  return { before, after, added: after.filter((each) => !before.some((old) => samePrefix(old, each))) };
}

/**
 * Whether a host would send from a new prefix to another host that has no way back to it. It takes the source that shares the most bits
 * with the destination, and of equals the newest (RFC 6724, rule 8). The router's own addresses show which prefix others can reach.
 *
 * @accept `advertised-prefix:PREFIX`: A router advertises a prefix that a host cannot reply to. `--strict` also stops
 * if the provider may not route it.
 */
export function judgeNewSources(
  ends: NetworkEnds,
  worldOf: (end: "before" | "after") => World,
): (use: AdvertisementUse) => Harmed | null {
  const verdictsOf = (end: "before" | "after", from: HostId, to: Ip) => {
    const world = worldOf(end);
    const host = world.indexOf.get(from);
    if (host === undefined) return ["unknown" as const];
    const { routing, verdicts } = evaluateFlow(world, { host, to }, false);
    return routing === undefined ? verdicts : [routing];
  };
  const works = (from: HostId, to: Ip): boolean =>
    verdictsOf("before", from, to).every((each) => each === "delivered");
  const listDeaf = ({ host, link }: AdvertisementUse["routers"][number], added: Prefix): readonly Peer[] => {
    const { before, after } = comparePrefixes(ends, { host, link });
    const own = ({ snapshot }: Network, within: readonly Prefix[]): Ip | undefined =>
      listAddressesOn(snapshot.hosts.get(host), link).find((ip) => within.some((each) => contains(each, ip)));
    const [old, young] = [own(ends.before, before), own(ends.after, [added])];
    if (old === undefined || young === undefined) return [];
    return listPeers(ends, host).filter(
      ({ id, ip }) =>
        isSourceFor(added, after, ip) && works(id, old) && isLost(verdictsOf("after", id, young)),
    );
  };
  const known = new Map<string, readonly Peer[]>();
  return (use) => {
    for (const router of use.routers)
      for (const added of comparePrefixes(ends, router).added) {
        const text = formatPrefix(added);
        const deaf = cached(known, `${router.host} ${router.link} ${text}`, () => listDeaf(router, added));
        const lost = deaf.filter(({ id, ip }) => id !== use.host && works(use.host, ip));
        if (lost.length === 0) continue;
        const names = fewQuoted([...new Set(lost.map(({ id }) => id))]);
        return {
          name: `advertised-prefix:${text}`,
          effect: use.isSeen ? "cuts-off" : "may-cut-off",
          what: `the IPv6 traffic from \`${use.host}\` to ${names}`,
          why: `\`${router.host}\` sends router advertisements on \`${router.link}\`, so \`${use.host}\` will take an address from \`${text}\` and send from it. No route leads back to that prefix from ${names}. Route it to \`${router.host}\` first.`,
          at: { place: router.link, hosts: [router.host] },
        };
      }
    return null;
  };
}

/** An IPv6 address of a host. */
interface Peer {
  readonly id: HostId;
  readonly ip: Ip;
}

function listPeers({ after }: NetworkEnds, router: HostId): readonly Peer[] {
  return [...after.snapshot.hosts.values()].flatMap(({ id, ipv6 }) =>
    (id === router ? [] : (ipv6?.addresses ?? [])).flatMap(({ ip, scope }) =>
      scope === "global" ? { id, ip } : [],
    ),
  );
}

/** A unique local source is for unique local destinations, and a global one for global ones, if the host has both (rule 6). */
function isSourceFor(added: Prefix, all: readonly Prefix[], to: Ip): boolean {
  const alike = all.filter(({ address }) => isPublicIp(address) === isPublicIp(to));
  const rivals = alike.length > 0 ? alike : all;
  const shared = ({ address, length }: Prefix): number => Math.min(length, commonLength(address, to));
  return (
    rivals.some((each) => samePrefix(each, added)) && rivals.every((each) => shared(each) <= shared(added))
  );
}

/** A host prefers a global address for the internet, and of several its newest. */
export function doubtPrefixes(ends: NetworkEnds, use: AdvertisementUse): Harmed | null {
  const [found] = use.routers.flatMap((router) =>
    comparePrefixes(ends, router)
      .added.filter((added) => isPublicIp(added.address) && !isRouted(ends, router.host, added))
      .map((added) => ({ router, text: formatPrefix(added) })),
  );
  if (found === undefined) return null;
  const { router, text } = found;
  return {
    name: `advertised-prefix:${text}`,
    effect: "may-cut-off",
    what: `the IPv6 internet of the hosts to which \`${router.host}\` advertises \`${text}\``,
    why: `\`${router.host}\` sends router advertisements on \`${router.link}\`, so hosts such as \`${use.host}\` will take an address from \`${text}\` and send from it. Nothing shows that the provider routes that prefix. If it does, list it under the \`routes\` of the provider's device.`,
    at: { place: router.link, hosts: [router.host] },
  };
}

/** Whether another machine routes a prefix, or it lies beside one that the router has on an inner link now. */
function isRouted({ before, after }: NetworkEnds, router: HostId, added: Prefix): boolean {
  const leadsThere = ({ id, ipv6: own }: Host): boolean =>
    (own?.routes ?? []).some(
      ({ destination, gateway, type }) =>
        destination.length >= IPV6.bits / 4 &&
        covers(destination, added) &&
        (id === router ? type !== "unicast" && destination.length < added.length : gateway !== null),
    );
  const { routes = [], addresses = [] } = before.snapshot.hosts.get(router)?.ipv6 ?? {};
  const uplinks = routes.flatMap(({ destination, link }) => (destination.length === 0 ? link : []));
  return (
    [...after.snapshot.hosts.values()].some(leadsThere) ||
    addresses.some(
      ({ ip, link }) => !uplinks.includes(link) && contains(prefix(ip, DELEGATED), added.address),
    )
  );
}
