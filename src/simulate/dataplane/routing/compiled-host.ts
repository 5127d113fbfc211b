import {
  addTo,
  familyOfHost,
  type Host,
  type HostId,
  isOwnDoubt,
  isVrf,
  type Lease,
  type LinkName,
  LOCAL_TABLE,
  leasesOf,
  memoized,
  type Neighbour,
  type Route,
  type Rule,
  readSysctl,
} from "#model/index.js";
import {
  buildLongestPrefixMatch,
  type Family,
  familyOf,
  type Ip,
  isLoopbackIp,
  type LongestPrefixMatch,
  type Mac,
} from "#model/ip/index.js";
import { type CompiledLink, compileLink, isProxyLink } from "./compiled-link.js";
import { anycastRoutesOf } from "./ipv6-anycast.js";
import { stopAtIssue, type UnknownWay } from "./stop.js";
import { traitsOf } from "./traits.js";

export type { CompiledLink };

/** A host with its tables indexed and its sysctls combined, ready for look-ups; made once for each `Host` value. */
export interface CompiledHost {
  readonly host: Host;
  readonly family: Family;
  readonly links: readonly CompiledLink[];
  readonly linkByName: ReadonlyMap<LinkName, CompiledLink>;
  readonly tables: ReadonlyMap<number, LongestPrefixMatch<Route>>;
  readonly rules: readonly Rule[];
  /** Whether it has rules, local routes or source-specific routes of its own. If so, IPv4 validates sources with a full lookup. */
  readonly needsFullSourceCheck: boolean;
  readonly ownAddresses: ReadonlySet<Ip>;
  /** Usable cache entries by `neighbourKey`. */
  readonly neighbours: ReadonlyMap<string, CachedNeighbour>;
  readonly proxyEntries: ReadonlySet<string>;
  readonly ignoresEcho: boolean;
  /** Whether something about this host is not modelled. */
  readonly isUncertain: boolean;
  /** Why it is uncertain, or null. */
  readonly doubt: UnknownWay | null;
  readonly leases: readonly Lease[];
  /** Whether a module of it was not read. It may then have any address that no other host has. */
  readonly isPartlyRead: boolean;
  /** Whether its sysctls are not known at all, so that it may even be a proxy. */
  readonly hasUnknownSysctls: boolean;
  /** Whether it may answer ARP for addresses that are not its own: as a proxy, or for a local network. */
  readonly mayAnswerForOthers: boolean;
}

/** A host with all stages that it may be in. */
export interface WorldHost {
  readonly id: HostId;
  readonly stages: readonly CompiledHost[];
  /** If given, walks choose only among the stages with these numbers, in this order. */
  readonly only?: readonly number[];
}

/** A cache entry that is used without an ARP request. */
export interface CachedNeighbour {
  readonly mac: Mac;
  /** Received packets do not change permanent entries. */
  readonly isPermanent: boolean;
}

/** Indexes a host; the result is kept for as long as the host value lives. */
export const compileHost = memoized((host: Host): CompiledHost => new LazyHost(host));

/** The key of a neighbour entry. */
export function neighbourKey(link: LinkName, ip: Ip): string {
  return `${ip} ${link}`;
}

/** Each table is built on first use, because walks visit few hosts of a large fleet. */
class LazyHost implements CompiledHost {
  readonly host: Host;
  readonly family: Family;
  readonly leases: readonly Lease[];
  #links: readonly CompiledLink[] | null = null;
  #linkByName: ReadonlyMap<LinkName, CompiledLink> | null = null;
  #tables: ReadonlyMap<number, LongestPrefixMatch<Route>> | null = null;
  #rules: readonly Rule[] | null = null;
  #needsFullSourceCheck: boolean | null = null;
  #ownAddresses: ReadonlySet<Ip> | null = null;
  #neighbours: ReadonlyMap<string, CachedNeighbour> | null = null;
  #proxyEntries: ReadonlySet<string> | null = null;
  #mayAnswerForOthers: boolean | null = null;

  constructor(host: Host) {
    this.host = host;
    this.family = familyOfHost(host);
    this.leases = leasesOf(host);
  }

  get links(): readonly CompiledLink[] {
    this.#links ??= this.host.links.map((link) => compileLink(this.host, link));
    return this.#links;
  }

  get linkByName(): ReadonlyMap<LinkName, CompiledLink> {
    this.#linkByName ??= new Map(this.links.map((link) => [link.name, link]));
    return this.#linkByName;
  }

  get tables(): ReadonlyMap<number, LongestPrefixMatch<Route>> {
    this.#tables ??= compileTables(this.host);
    return this.#tables;
  }

  get rules(): readonly Rule[] {
    this.#rules ??= [...this.host.rules].sort((a, b) => a.priority - b.priority);
    return this.#rules;
  }

  get needsFullSourceCheck(): boolean {
    this.#needsFullSourceCheck ??=
      hasCustomRules(this.host) ||
      hasCustomLocalRoutes(this.host) ||
      this.host.links.some(isVrf) ||
      this.host.routes.some(({ from }) => from !== undefined);
    return this.#needsFullSourceCheck;
  }

  get ownAddresses(): ReadonlySet<Ip> {
    this.#ownAddresses ??= new Set(
      this.host.addresses.filter(({ dad }) => dad === undefined).map(({ ip }) => ip),
    );
    return this.#ownAddresses;
  }

  get neighbours(): ReadonlyMap<string, CachedNeighbour> {
    this.#neighbours ??= compileNeighbours(this.host.neighbours);
    return this.#neighbours;
  }

  get proxyEntries(): ReadonlySet<string> {
    this.#proxyEntries ??= new Set(
      this.host.neighbours
        .filter((entry) => entry.isProxy)
        .map((entry) => neighbourKey(entry.link, entry.ip)),
    );
    return this.#proxyEntries;
  }

  get ignoresEcho(): boolean {
    return readSysctl(this.host.sysctls, traitsOf(this.family).ignoreEcho) !== 0;
  }

  get isUncertain(): boolean {
    return this.host.unmodelled.some(({ concerns }) => concerns === undefined);
  }

  get doubt(): UnknownWay | null {
    const issue = this.host.unmodelled.find(({ concerns }) => concerns === undefined);
    return issue === undefined ? null : stopAtIssue(issue);
  }

  get isPartlyRead(): boolean {
    return this.host.unmodelled.some(isOwnDoubt);
  }

  get hasUnknownSysctls(): boolean {
    const { sysctls, unmodelled } = this.host;
    return (
      sysctls.size === 0 && unmodelled.some((issue) => issue.concerns === undefined && !isOwnDoubt(issue))
    );
  }

  get mayAnswerForOthers(): boolean {
    this.#mayAnswerForOthers ??=
      this.hasUnknownSysctls ||
      this.host.routes.some(isLocalNetwork) ||
      // Such a rule has the same priority as that of table local, so the address may be the host's own.
      this.host.rules.some(({ priority, action }) => priority === 0 && action.kind === "unmodelled") ||
      this.host.neighbours.some((entry) => entry.isProxy) ||
      // This runs for every host of a fleet, so it avoids even indexing the links.
      this.host.links.some(({ name }) => isProxyLink(this.host, name));
    return this.#mayAnswerForOthers;
  }
}

function isLocalNetwork({ type, table, destination }: Route): boolean {
  const isOneAddress = destination.length === familyOf(destination.address).bits && table === LOCAL_TABLE;
  return type === "local" && !isOneAddress && !isLoopbackIp(destination.address);
}

function compileTables(host: Host): ReadonlyMap<number, LongestPrefixMatch<Route>> {
  const byTable = new Map<number, { prefix: Route["destination"]; value: Route }[]>();
  for (const route of host.routes.concat(anycastRoutesOf(host))) {
    // A dead IPv6 route still decides which metric is the lowest.
    if (route.isDead && !host.isIpv6View) continue;
    addTo(byTable, route.table, { prefix: route.destination, value: route });
  }
  const tables = new Map<number, LongestPrefixMatch<Route>>();
  for (const [table, entries] of byTable) {
    // Array.prototype.sort is stable: routes of one metric stay in the order in which they were inserted.
    tables.set(table, buildLongestPrefixMatch(entries.sort((a, b) => a.value.metric - b.value.metric)));
  }
  return tables;
}

function compileNeighbours(neighbours: readonly Neighbour[]): ReadonlyMap<string, CachedNeighbour> {
  const usable = new Map<string, CachedNeighbour>();
  for (const entry of neighbours) {
    if (entry.isProxy || entry.mac === null || entry.state === "failed" || entry.state === "incomplete")
      continue;
    const isPermanent = entry.state === "permanent" || entry.state === "noarp";
    usable.set(neighbourKey(entry.link, entry.ip), {
      mac: entry.mac,
      isPermanent,
    });
  }
  return usable;
}

function hasCustomRules(host: Host): boolean {
  const isDefault = (rule: Rule): boolean =>
    !rule.isInverted &&
    rule.from === null &&
    rule.to === null &&
    rule.incoming === null &&
    rule.outgoing === null &&
    rule.mark === null &&
    rule.action.kind === "lookup" &&
    rule.action.suppressPrefixLength === null;
  return host.rules.length !== traitsOf(familyOfHost(host)).ruleCount || !host.rules.every(isDefault);
}

/** Set by the kernel when a route of type local is added by hand (net/ipv4/fib_frontend.c, inet_rtm_newroute). */
function hasCustomLocalRoutes(host: Host): boolean {
  return host.routes.some((route) => route.type === "local" && route.protocol !== "kernel");
}
