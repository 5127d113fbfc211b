import { type DnsEndpoint, formatDnsServer, parseSystemdServer } from "#model/dns/index.js";
import {
  bareOperation,
  type DnsConfiguration,
  formatSource,
  type HostConfiguration,
  type LinkName,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { FactDifference } from "./configuration-facts.js";
import type { DesiredDns } from "./desired-dns.js";
import type { Edit } from "./edit.js";

/** The part of `compareEdited` for DNS and sysctls: the edited settings have their new values, and all others are unchanged. */
export function compareSettings(
  before: HostConfiguration,
  edits: readonly Edit[],
  after: HostConfiguration,
): readonly FactDifference[] {
  const requests = edits.flatMap((edit) => (edit.subject === "dns" ? edit.to : []));
  const moves = new Map(edits.flatMap((edit) => (edit.subject === "dns-renumber" ? [...edit.to] : [])));
  const ofLists = [serverList(moves), SEARCH_LIST].flatMap((list) => {
    const own = requests.filter((request) => request[list.key] !== null);
    return [
      ...own.flatMap((request, index) => matchRequest(after, list, request, own.slice(index + 1))),
      ...compareTexts(listUnedited(before, list, own), listUnedited(after, list, own)),
    ];
  });
  return [
    ...ofLists,
    ...findLeasedServers(after, requests),
    ...compareTexts(listSysctls(before, edits), listSysctls(after, [])),
  ];
}

/** One of the two lists of DNS settings, with its items as they are compared and shown. */
interface DnsList {
  readonly key: "servers" | "search";
  readonly stated: (dns: DnsConfiguration) => readonly string[];
  readonly requested: (item: string) => string;
}

const describeDomain = (domain: string): string => `search domain ${domain}`;

const SEARCH_LIST: DnsList = {
  key: "search",
  stated: ({ search }) => search.map(describeDomain),
  requested: describeDomain,
};

/** A renumbered server goes by its new address on both sides, since a computed value may keep the old one. */
function serverList(moves: ReadonlyMap<Ip, Ip>): DnsList {
  const describe = (server: DnsEndpoint): string =>
    `DNS server ${formatDnsServer({ ...server, ip: moves.get(server.ip) ?? server.ip })}`;
  return {
    key: "servers",
    stated: ({ servers, unread }) => [
      ...servers.map(describe),
      ...unread.map(({ value }) => `DNS server ${value}`),
    ],
    requested: (item) => {
      const server = parseSystemdServer(item);
      return server === null ? item : describe(server);
    },
  };
}

/** Each interface has its share of the list, and nothing else is left where the request applies. `later` requests override it. */
function matchRequest(
  after: HostConfiguration,
  list: DnsList,
  request: DesiredDns,
  later: readonly DesiredDns[],
): readonly FactDifference[] {
  const { dns = [] } = after;
  const wanted = request.links.filter(({ link }) => !later.some((other) => covers(other, link)));
  const missing = wanted.flatMap((share) => {
    const found = dns.filter((each) => appliesTo(each, share.link)).flatMap(list.stated);
    return (share[list.key] ?? []).map(list.requested).filter((item) => !found.includes(item));
  });
  // An interface may have more than its share, because one unit may match several.
  const allowed = [request, ...later].flatMap((each) => each[list.key] ?? []).map(list.requested);
  const left = dns
    .filter((each) => covers(request, each.link) && mayBeUsed(each, after))
    .flatMap((each) =>
      list.stated(each).flatMap((item) => (allowed.includes(item) ? [] : `${item} in ${each.source.file}`)),
    );
  return compareTexts(missing, left);
}

function covers({ scope, links }: DesiredDns, link: LinkName | null): boolean {
  return scope === "host" || links.some((each) => each.link === link);
}

function appliesTo(dns: DnsConfiguration, link: LinkName): boolean {
  return dns.role === "client" && (dns.link === null || dns.link === link);
}

/**
 * A spare profile in a file of its own may keep its servers. A definition in a file that is in use, or that its reader has doubts about,
 * may be for a NIC that the fleet file does not describe.
 */
function mayBeUsed({ role, source }: DnsConfiguration, { steps, issues }: HostConfiguration): boolean {
  if (role !== "inactive") return role === "client";
  const doubts = issues.filter(({ severity }) => severity === "unmodelled");
  return [...steps, ...doubts].some((each) => each.source?.file === source.file);
}

/** Any request may change what has no interface: NixOS keeps the servers of an interface in a list for the whole host. */
function listUnedited(
  { dns = [] }: HostConfiguration,
  list: DnsList,
  requests: readonly DesiredDns[],
): readonly string[] {
  return dns
    .filter(({ link }) => !requests.some((request) => link === null || covers(request, link)))
    .flatMap((each) =>
      list.stated(each).map((item) => (each.link === null ? item : `${item} on ${each.link}`)),
    );
}

/** The DHCP clients that would add their servers to those requested. */
function findLeasedServers(
  { dns = [], dynamicLinks }: HostConfiguration,
  requests: readonly DesiredDns[],
): readonly FactDifference[] {
  const shares = requests.flatMap(({ links }) => links).filter(({ usesLease }) => usesLease !== null);
  const wanted = new Map(shares.map(({ link, usesLease }) => [link, usesLease]));
  return dynamicLinks
    .filter(({ link, protocol }) => protocol === "dhcp" && wanted.get(link) === false)
    .filter(({ link }) => !dns.some((each) => appliesTo(each, link) && !each.usesLease))
    .map(({ link }) => ({ kind: "unasked", about: "edit", text: `DNS servers by DHCP on ${link}` }));
}

/** The last value of each key after the edits. */
function listSysctls({ statedSysctls = [] }: HostConfiguration, edits: readonly Edit[]): readonly string[] {
  const values = new Map(statedSysctls.map(({ key, value }) => [key, value]));
  for (const edit of edits) if (edit.subject === "sysctl") values.set(edit.key, edit.to);
  return [...values].map(([key, value]) => `${key} = ${value?.trim().replace(/\s+/g, " ") ?? "?"}`);
}

function compareTexts(wanted: readonly string[], found: readonly string[]): readonly FactDifference[] {
  const only = (kind: FactDifference["kind"], texts: readonly string[], others: ReadonlySet<string>) =>
    texts.filter((text) => !others.has(text)).map((text): FactDifference => ({ kind, about: "edit", text }));
  return [...only("missing", wanted, new Set(found)), ...only("unasked", found, new Set(wanted))];
}

/** A configuration without the steps and issues that follow from its sysctls. */
export function withoutSysctls(configuration: HostConfiguration): HostConfiguration {
  const { steps, issues, statedSysctls = [] } = configuration;
  const lines = new Set(statedSysctls.map(({ source }) => formatSource(source)));
  return {
    ...configuration,
    steps: steps.filter(({ operation }) => bareOperation(operation).kind !== "sysctl"),
    issues: issues.filter(({ source }) => source === null || !lines.has(formatSource(source))),
  };
}
