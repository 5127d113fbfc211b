import { parseSystemdServer } from "#model/dns/index.js";
import {
  type DnsConfiguration,
  type FleetHost,
  grouped,
  type HostId,
  holdsIp,
  parseResolvConf,
  RESOLV_CONF,
  type RequestedFile,
} from "#model/index.js";
import { formatIp, type Ip, isLoopbackIp, parseIp } from "#model/ip/index.js";
import { isResolverFile, readBothEnds } from "#plan/guarded/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { listHeldNames, listServedNames, type ReadEtc, readAtEnd } from "./host-names.js";
import { findSameOffer, listClientsOf, listOffers, type Offer } from "./offers.js";
import type { LookupUse, Resolver } from "./use.js";

/** One end of a change, as far as it decides how names are looked up. */
interface End {
  readonly network: NetworkEnds["before"];
  readonly offers: readonly Offer[];
  readonly offersTo: ReadonlyMap<HostId, Offer>;
  readonly read: ReadEtc;
}

/** The stubs of systemd-resolved, which only pass queries on. */
const STUBS = ["127.0.0.53", "127.0.0.54"].map((text) => parseIp(text));

/**
 * The lookups that a change sends another way: of each name that a host's files hold, and of the site's names at large, by hosts and by the
 * clients of each DHCP server. `filesOf` has the files that the change writes besides its config files.
 */
export function listLookups(
  ends: NetworkEnds,
  filesOf: (host: HostId) => readonly RequestedFile[],
): readonly LookupUse[] {
  const open = (end: "before" | "after"): End => {
    const [network, offers] = [ends[end], listOffers(ends[end])];
    const clients = offers.flatMap((offer) =>
      listClientsOf(network, offer).map((id) => [id, offer] as const),
    );
    return { network, offers, offersTo: new Map(clients), read: readAtEnd(ends, end, filesOf) };
  };
  const [was, is] = [open("before"), open("after")];
  const ofClients = was.offers.flatMap((offer): readonly LookupUse[] => {
    const later = findSameOffer(is.offers, offer);
    if (later?.servers === undefined || offer.servers === undefined) return [];
    const { host, own, source } = later;
    const before = buildResolver(was, host, offer.servers, offer.search);
    const after = buildResolver(is, host, later.servers, later.search);
    const evidence = { kind: "dns" } as const;
    return [
      { kind: "lookup", host, hosts: [host], link: own.link, before, after, place: source.file, evidence },
    ];
  });
  const ofHosts = (ends.after.fleet?.hosts ?? []).flatMap((host) =>
    listOfHost(host, [was, is], filesOf(host.id)),
  );
  const changed = [...ofClients, ...ofHosts].filter(({ before, after }) => keyOf(before) !== keyOf(after));
  return grouped(changed, (use) => [use.link, use.name, keyOf(use.before), keyOf(use.after)].join("|")).map(
    (same) => ({ ...same[0], hosts: same.map(({ host }) => host) }),
  );
}

function keyOf({ servers, search, isOpen, isSearchOpen, names }: Resolver): string {
  return JSON.stringify([servers.map(formatIp), search, isOpen, isSearchOpen, names]);
}

function listOfHost(
  host: FleetHost,
  [was, is]: readonly [End, End],
  files: readonly RequestedFile[],
): readonly LookupUse[] {
  const { id } = host;
  const statedIn = ({ network: { configurations } }: End): string => {
    const { dns = [], dynamicLinks = [] } = configurations.get(id) ?? {};
    const own = dns.map(({ servers, search, usesLease }) => [servers.map(({ ip }) => ip), search, usesLease]);
    return JSON.stringify([own, dynamicLinks.length]);
  };
  const isEdited = statedIn(was) !== statedIn(is) || files.some(isResolverFile);
  const held = listHeldNames(is.network, id, is.read);
  if (!was.network.snapshot.hosts.has(id) || (!isEdited && held.length === 0)) return [];
  const { old, next } = readBothEnds(host, { before: was.network, after: is.network }, files);
  const stated = resolverOf(was, id, old);
  const later = resolverOf(is, id, next);
  // An open lease that stays as it is changes nothing, whatever it gives.
  if (!isEdited && stated.isOpen && later.isOpen) return [];
  const before = asSeen(was, id, stated);
  // A lease that stays goes on giving what no file states.
  const kept = later.isSearchOpen ? before.search.filter((domain) => !stated.search.includes(domain)) : [];
  const asked = later.isOpen && later.servers.length === 0 ? buildResolver(is, id, before.servers) : later;
  const { isOpen, isSearchOpen } = later;
  const after = { ...asked, search: [...later.search, ...kept], isOpen, isSearchOpen };
  const place = next.find(({ servers, search }) => servers.length + search.length > 0)?.source.file;
  const use = { kind: "lookup", host: id, hosts: [id], before, after, place: place ?? RESOLV_CONF } as const;
  return [
    ...held.map(({ name, evidence }) => ({ ...use, name, evidence })),
    ...(isEdited ? [{ ...use, evidence: { kind: "dns" } as const }] : []),
  ];
}

/** A snapshot shows what a lease from a server without files has given, and whether the host takes the domains of a lease at all. */
function asSeen(end: End, id: HostId, stated: Resolver): Resolver {
  const { resolver, dnsServers = [] } = end.network.snapshot.hosts.get(id) ?? {};
  const seen = resolver && parseResolvConf(resolver.text).search.map((domain) => domain.toLowerCase());
  if (!stated.isOpen) {
    const leased = end.offersTo.get(id)?.search ?? [];
    const isTaken = (domain: string): boolean => !leased.includes(domain) || seen?.includes(domain) !== false;
    return { ...stated, search: stated.search.filter(isTaken), isSearchOpen: stated.isSearchOpen && !seen };
  }
  const asked = dnsServers.flatMap(({ address }) => parseSystemdServer(address)?.ip ?? []);
  const servers = asked.length > 0 ? asked : stated.servers;
  return { ...buildResolver(end, id, servers, [...stated.search, ...(seen ?? [])]), isSearchOpen: !seen };
}

/** A `resolv.conf` that no program generates hides all other settings. */
function resolverOf(end: End, host: HostId, settings: readonly DnsConfiguration[]): Resolver {
  const serversOf = ({ servers }: DnsConfiguration): readonly Ip[] =>
    servers.flatMap(({ ip }) => (STUBS.includes(ip) ? [] : ip));
  const clients = settings.filter(({ role }) => role === "client");
  const fixed = clients.filter(
    (each) => each.source.file.endsWith(RESOLV_CONF) && serversOf(each).length > 0,
  );
  const own = fixed.length > 0 ? fixed : clients;
  const takes = (allows: (each: DnsConfiguration) => boolean): boolean =>
    fixed.length === 0 &&
    (end.network.configurations.get(host)?.dynamicLinks ?? []).some(
      ({ link, protocol }) =>
        protocol === "dhcp" && own.every((each) => allows(each) || (each.link ?? link) !== link),
    );
  const takesServers = takes(({ usesLease }) => usesLease);
  const takesDomains = takes(({ usesLease, keepsLeaseDomains = false }) => usesLease || keepsLeaseDomains);
  const offer = end.offersTo.get(host);
  const servers = [...own.flatMap(serversOf), ...((takesServers && offer?.servers) || [])];
  const search = [...own.flatMap((each) => each.search), ...((takesDomains && offer?.search) || [])];
  const isUnknown = offer?.servers === undefined;
  return {
    ...buildResolver(end, host, servers, search),
    isOpen: takesServers && isUnknown,
    isSearchOpen: takesDomains && isUnknown,
  };
}

/** The first server decides: a resolver takes its word that a name does not exist. */
function buildResolver(
  { network, read }: End,
  host: HostId,
  servers: readonly Ip[],
  search: readonly string[] = [],
): Resolver {
  const [first] = servers;
  const owner =
    first === undefined || isLoopbackIp(first)
      ? first && host
      : [...network.snapshot.hosts.values()].find((each) => holdsIp(each, first))?.id;
  const domains = search.flatMap((each) => (/^[~.]/.test(each) ? [] : each.toLowerCase().replace(/\.$/, "")));
  return {
    servers,
    search: [...new Set(domains)],
    isOpen: false,
    isSearchOpen: false,
    isOfFleet: Boolean(owner),
    names: owner ? listServedNames(network, owner, read) : null,
  };
}
