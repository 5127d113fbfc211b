import { familyOfLease } from "#formats/editing/index.js";
import { listNicStanzas } from "#formats/ifupdown/index.js";
import {
  type Fleet,
  type Issue,
  isFlannelLink,
  isTransientLink,
  isUnreadModule,
  isUnstatedWay,
  type LinkName,
  linkOf,
  operation,
  type Source,
  viewOf,
} from "#model/index.js";
import {
  contains,
  FAMILIES,
  type Family,
  familyOf,
  formatPrefix,
  IPV4,
  IPV6,
  type Ip,
  isOnEveryLink,
  type Prefix,
} from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import { findLeftDown } from "./find-left-down.js";
import type { Granting } from "./granting.js";
import {
  type AimedAddress,
  dynamicLinksOf,
  type HostAim,
  isInSubnet,
  leasedAddresses,
  leasesOfAim,
  ofFamily,
} from "./host-aim.js";
import { mistake, note } from "./messages.js";
import { say } from "./setting-messages.js";

/** The links of a host that match `link` and `segment`, or null if the entry has neither. */
export function linksInScope(
  { fleet, scope, subjects }: Granting,
  aim: HostAim,
): ReadonlySet<LinkName> | null {
  const subject = subjects?.get(aim);
  if (subject !== undefined) return new Set([subject]);
  if (scope.links === null && scope.segment === null) return null;
  const named = scope.links === null ? null : new Set(scope.links.names);
  const plugged = scope.segment === null ? null : new Set(segmentLinks(fleet, scope.segment.name, aim));
  return new Set(linkNames(aim).filter((name) => (named?.has(name) ?? true) && (plugged?.has(name) ?? true)));
}

/** A port, and the bridges and bonds that it belongs to: they have the addresses. */
function segmentLinks(fleet: Fleet, segment: string, aim: HostAim): readonly LinkName[] {
  const found: LinkName[] = [];
  for (const port of portsOf(fleet, segment, aim)) {
    let next: LinkName | null = port;
    while (next !== null && !found.includes(next)) {
      found.push(next);
      next = linkOf(aim.booted, next)?.master ?? null;
    }
  }
  return found;
}

/** The links of a host that are plugged directly into a segment. */
export function portsOf(fleet: Fleet, segment: string, aim: HostAim): readonly LinkName[] {
  return fleet.segments
    .filter(({ id }) => id === segment)
    .flatMap(({ ports }) => ports.filter(({ host }) => host === aim.host.id).map(({ link }) => link));
}

/** The names of a host's links, except loopback and those that flannel creates when k3s starts. */
export function linkNames(aim: HostAim): readonly LinkName[] {
  return aim.booted.links
    .filter(({ type, name }) => type.kind !== "loopback" && !isFlannelLink(name))
    .filter((link) => !isUnstatedWay(link))
    .map(({ name }) => name);
}

/** The addresses of a host that the entry is about, in one family. A link-local one must be selected by its network. */
export function addressesInScope(granting: Granting, aim: HostAim, family: Family): readonly AimedAddress[] {
  const links = linksInScope(granting, aim);
  const { within } = granting.scope;
  return ofFamily(aim.addresses, family).filter(
    ({ link, ip }) =>
      (links?.has(link) ?? true) && (within === null ? !isOnEveryLink(ip) : contains(within, ip)),
  );
}

/** Whether hosts with nothing that matches the entry are skipped: selecting by network or segment implies this. */
export function passesOver({ scope }: Granting): boolean {
  return scope.within !== null || scope.segment !== null;
}

/** The interfaces that an entry is limited to, or null. */
export function namedLinks(granting: Granting, aim: HostAim): readonly LinkName[] | null {
  const [links, { within }] = [linksInScope(granting, aim), granting.scope];
  if (within === null || granting.subjects !== undefined) return links && [...links];
  return [...aim.addresses, ...aim.booted.addresses].flatMap(({ link, ip }) =>
    isInSubnet({ ip: within.address, length: within.length }, ip) && (links?.has(link) ?? true) ? link : [],
  );
}

/** Goes on without the hosts that have nothing in the entry's network or segment. */
export function withoutPassedOver(granting: Granting, source: Source): Granting {
  const aims = granting.aims.filter(
    (aim) => !passesOver(granting) || namedLinks(granting, aim)?.length !== 0,
  );
  if (aims.length === 0) granting.issues.push(say.nobodyInScope(source));
  return { ...granting, aims };
}

/** Lets a request name NICs that no boot touches and no segment lists, if the live host or an idle stanza has them. */
export function addSpareNics(aim: HostAim, names: readonly LinkName[]): void {
  const { booted } = aim;
  const spare = names.filter((name) => linkOf(booted, name) === null && listSpareNics(aim).includes(name));
  aim.booted = {
    ...booted,
    links: [...booted.links, ...spare.map((name) => operation.link({ name, type: { kind: "ethernet" } }))],
  };
}

/** The NICs that `addSpareNics` can add. */
export function listSpareNics({ host, booted, live, tree }: HostAim): readonly LinkName[] {
  const names = new Set([
    ...(live?.links ?? []).flatMap(({ name, type }) =>
      type.kind === "ethernet" && !isTransientLink(name) ? name : [],
    ),
    ...host.configuration.flatMap(({ dialect, path }) =>
      dialect === "ifupdown" ? listNicStanzas(tree, path) : [],
    ),
  ]);
  return [...names].filter((name) => linkOf(booted, name) === null);
}

/** `in 10.0.0.0/8 on eth0`: what was looked for, for a message. */
export function scopeText({ scope }: Granting, family: Family): string {
  const parts = [
    ...(scope.within === null
      ? family === IPV6
        ? ["for IPv6"]
        : []
      : [`in \`${formatPrefix(scope.within)}\``]),
    ...(scope.links === null ? [] : [`on ${quoted(scope.links.names)}`]),
    ...(scope.segment === null ? [] : [`on segment \`${scope.segment.name}\``]),
  ];
  return parts.length === 0 ? "to change" : parts.join(" ");
}

/** Checks that a host has a link that `link` names, and that the segment is one of the fleet. */
export function checkScope({ fleet, scope, issues, aims }: Granting): void {
  const { links, segment } = scope;
  if (segment !== null) {
    const known = fleet.segments.map(({ id }) => id);
    if (!known.some((id) => id === segment.name)) {
      issues.push(mistake.unknownSegment(segment.source, segment.name, known));
    } else if (aims.every((aim) => portsOf(fleet, segment.name, aim).length === 0))
      issues.push(mistake.noPort(segment.source, segment.name));
  }
  if (links === null) return;
  for (const aim of aims) {
    if (links.names.every((name) => linkOf(aim.booted, name) === null)) addSpareNics(aim, links.names);
    const known = linkNames(aim);
    if (links.names.some((name) => known.includes(name))) continue;
    issues.push(
      mistake.unknownLink(links.source, aim.host.id, links.names, [...known, ...listSpareNics(aim)]),
    );
  }
}

/**
 * The link through which a host reaches an address: the one that the entry names, else the one whose subnet contains it (longest
 * prefix, as in the kernel), else that of the default route, else the only one with a lease, which may contain it, else the only one
 * with addresses. If the host has nothing in the address's family, the other family decides.
 */
export function linkTowards(
  granting: Granting,
  aim: HostAim,
  given: { readonly ip: Ip | null; readonly what: string; readonly source: Source },
): LinkName | null {
  const { ip, what, source } = given;
  const links = linksInScope(granting, aim);
  const isMeant = ({ link }: { readonly link: LinkName }): boolean => links?.has(link) ?? true;
  const addresses = aim.addresses.filter((own) => isMeant(own) && !isOnEveryLink(own.ip));
  const reaching = addresses.filter((own) => isInSubnet(own, ip)).sort((a, b) => b.length - a.length);
  const nearest = namesOf(reaching.filter(({ length }) => length === reaching[0]?.length));
  if (nearest.length === 1) return nearest[0] ?? null;
  // A lease is not in any file, but the running host may have it.
  const leased = namesOf(leasedAddresses(aim).filter((own) => isMeant(own) && isInSubnet(own, ip)));
  const isOutside = ip !== null && !isOnEveryLink(ip) && reaching.length === 0;
  const leases = leasesOfAim(aim).filter(isMeant);
  const ways = [ip === null ? IPV4 : familyOf(ip), ...FAMILIES].map((family) => {
    const kinds = [ofFamily(addresses, family), leases.filter((lease) => familyOfLease(lease) === family)];
    return {
      defaults: aim.defaults.filter((way) => isMeant(way) && way.family === family),
      used: (isOutside ? kinds.toReversed() : kinds).find(({ length }) => length > 0),
    };
  });
  const { defaults = [], used } = ways.find((way) => way.used ?? way.defaults.length > 0) ?? {};
  const left = used === undefined && links !== null ? [...links] : namesOf(used ?? dynamicLinksOf(aim, IPV6));
  const [only = null] = [leased, namesOf(defaults), left].find(({ length }) => length === 1) ?? [];
  // Nothing that was read leads to the address, so its subnet may be in what was not.
  const isGuess = isOutside && links === null && defaults.length + leases.length === 0;
  const unknown = isGuess ? findUnknown(aim) : undefined;
  if (only !== null && unknown === undefined) return only;
  granting.issues.push(explainNoLink(aim, { what, source }, left, unknown));
  return null;
}

function explainNoLink(
  aim: HostAim,
  { what, source }: { readonly what: string; readonly source: Source },
  candidates: readonly LinkName[],
  unknown: Issue | undefined,
): Issue {
  const isBare = candidates.length === 0;
  const cause = unknown ?? (isBare ? findLeftDown(aim.configuration) : undefined);
  return (
    (isBare ? blameUnread([aim], source) : null) ??
    (cause === undefined
      ? mistake.severalLinks(source, aim.host.id, what, candidates)
      : mistake.hiddenLink(source, aim.host.id, what, cause))
  );
}

/** The first setting that was not understood and may hide an address. */
function findUnknown({ configuration }: HostAim): Issue | undefined {
  return configuration.issues.find(
    ({ severity, concerns }) => severity === "unmodelled" && concerns === undefined,
  );
}

/** Notes the hosts that are skipped for having no address in a network, although their files may hide one. */
export function noteUnknownAddresses({ aims, notes }: Granting, network: Prefix): void {
  const isInside = ({ ip }: { readonly ip: Ip }): boolean => contains(network, ip);
  if (network.length === familyOf(network.address).bits) return;
  for (const aim of aims) {
    const { host, addresses, live } = aim;
    const cause = findUnknown(aim);
    if (cause === undefined || addresses.some(isInside)) continue;
    if (live === null || viewOf(live, familyOf(network.address)).addresses.some(isInside))
      notes.push(note.unknownAddress(host.id, formatPrefix(network), cause.source));
  }
}

/** The error for a host that may only seem to have no address, because a module was not read; otherwise null. */
export function blameUnread(aims: readonly HostAim[], source: Source): Issue | null {
  for (const { host, addresses, configuration } of aims) {
    const cause = addresses.length === 0 ? configuration.issues.find(isUnreadModule) : undefined;
    if (cause !== undefined) return mistake.unreadModule(source, host.id, cause);
  }
  return null;
}

function namesOf(things: readonly { readonly link: LinkName }[]): readonly LinkName[] {
  return [...new Set(things.map(({ link }) => link))];
}
