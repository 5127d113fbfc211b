import { type Host, type HostId, isDefaultRoute, isDevice, type LinkName, networkOf } from "#model/index.js";
import { IPV6, type Ip, isLinkLocalIp, type Prefix } from "#model/ip/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import type { AdvertisementUse } from "./use.js";

/** Hosts make addresses only from prefixes of this length; RFC 4862, 5.5.3. */
const AUTOCONFIGURED = 64;

/**
 * The links on which hosts live on router advertisements, and go on listening to them. A snapshot shows what they have learnt. Files show
 * only who listens, so it takes a router with IPv6 on the segment.
 */
export function listAdvertisements({ before, after }: NetworkEnds): readonly AdvertisementUse[] {
  return [...before.snapshot.hosts.values()].flatMap((host) => {
    const next = after.snapshot.hosts.get(host.id);
    if (host.ipv6 === undefined || next?.ipv6 === undefined || isDevice(host)) return [];
    const isRead = before.directory !== undefined;
    const [was = [], is = []] = isRead
      ? [host, next].map(listLearning)
      : [before, after].map((end) => listLinks(end, host.id, "listens"));
    return was.flatMap((link) => (is.includes(link) ? (buildUse(before, host, link, isRead) ?? []) : []));
  });
}

function listLearning({ ipv6 }: Host): readonly LinkName[] {
  const links = (ipv6?.routes ?? []).flatMap(({ protocol, link }) => (protocol === "ra" ? (link ?? []) : []));
  return [
    ...new Set([...links, ...(ipv6?.addresses ?? []).filter(isAutoconfigured).map(({ link }) => link)]),
  ];
}

function isAutoconfigured({ origin, length }: Host["addresses"][number]): boolean {
  return origin === "dynamic" && length === AUTOCONFIGURED;
}

/** The links on which the files of a host make it send or take advertisements. */
export function listLinks(
  { configurations }: Network,
  host: HostId,
  role: "advertises" | "listens",
): readonly LinkName[] {
  const daemons = configurations.get(host)?.ipv6Daemons ?? [];
  return [...new Set(daemons.flatMap((each) => (each.role === role ? each.link : [])))];
}

function buildUse(network: Network, host: Host, link: LinkName, isRead: boolean): AdvertisementUse | null {
  const { routes = [], addresses: all = [] } = host.ipv6 ?? {};
  const gateways = routes.flatMap((route) =>
    route.protocol === "ra" && route.link === link ? (route.gateway ?? []) : [],
  );
  const addresses = all.flatMap((own) => (own.link === link && isAutoconfigured(own) ? own.ip : []));
  const isStatic =
    routes.some((route) => isDefaultRoute(route) && route.protocol !== "ra") &&
    all.some((own) => own.link === link && own.origin === undefined && own.scope === "global");
  const leased = all.flatMap((own) =>
    own.link === link && own.origin === "dynamic" && own.length === IPV6.bits ? own.ip : [],
  );
  if (isStatic && addresses.length + leased.length === 0) return null;
  const others = topologyOf(network.snapshot)
    .neighboursOf(host, link)
    .filter((member) => member.host.id !== host.id)
    .map((member) => ({ host: member.host, link: member.link.name }));
  const senders = others.filter(
    (each) =>
      listAddressesOn(each.host, each.link).some((ip) => gateways.includes(ip)) ||
      listLinks(network, each.host.id, "advertises").includes(each.link),
  );
  const isSeen = isRead || senders.length > 0;
  if (
    !isSeen &&
    !others.some((each) => isDevice(each.host) && listPrefixesOn(each.host, each.link).length > 0)
  )
    return null;
  const routers = senders.flatMap((each) =>
    isDevice(each.host) ? [] : { host: each.host.id, link: each.link },
  );
  return {
    kind: "advertisement",
    host: host.id,
    link,
    gateways,
    routers,
    addresses,
    leased,
    isSeen,
    evidence: { kind: "lease" },
  };
}

/** All IPv6 addresses of a link. */
export function listAddressesOn(host: Host | undefined, link: LinkName): readonly Ip[] {
  return (host?.ipv6?.addresses ?? []).flatMap((own) => (own.link === link ? own.ip : []));
}

/** The prefixes of a link from which hosts can make addresses. */
export function listPrefixesOn(host: Host | undefined, link: LinkName): readonly Prefix[] {
  return (host?.ipv6?.addresses ?? [])
    .filter((own) => own.link === link && own.length === AUTOCONFIGURED && !isLinkLocalIp(own.ip))
    .map(networkOf);
}
