import { formatIp, isPublicIp } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { LookupUse, Resolver } from "#plan/uses/index.js";
import type { Harmed } from "./judge.js";

/** One label, or a top-level domain that the internet does not have: RFC 8375, and appendix G of RFC 6762. */
const OF_SITE = /^[^.]+$|\.(?:lan|home|home\.arpa|localdomain|internal|intranet|private|corp)$/;

/** Whether a name that resolves now does not afterwards. A host caches little, but needs such a name only when it mounts or connects again. */
export function judgeLookup(use: LookupUse): Harmed | null {
  return use.name === undefined ? judgeSiteNames(use) : judgeHeldName(use, use.name);
}

/** @accept `dns-record:NAME`: A name in use no longer resolves, or points at an address that no known machine has. */
function judgeHeldName(use: LookupUse, name: string): Harmed | null {
  const { before, after } = use;
  const [was, is] = [findAnswer(before, name), findAnswer(after, name)];
  const isShort = !name.includes(".");
  const dropped = isShort ? listDropped(use) : [];
  // systemd-resolved sends no single label to a DNS server.
  if (is !== undefined && (is !== name || dropped.length === 0)) return null;
  const isOfSite = OF_SITE.test(name) || before.search.some((domain) => name.endsWith(`.${domain}`));
  const leaves = leavesSite(use) && (was !== undefined || isOfSite);
  if (was === undefined && !leaves && dropped.length === 0) return null;
  const isCertain = is === undefined && isUnknownLater(use, name, was !== undefined);
  return {
    name: `dns-record:${name}`,
    effect: isCertain ? "cuts-off" : "may-cut-off",
    what: `the name \`${name}\``,
    why: `${fewQuoted(use.hosts)} ${isCertain ? "will" : "may"} no longer resolve \`${name}\`, because ${explain(use, leaves, dropped)}.`,
  };
}

/**
 * Whether no server can know a name for which the fleet has no record afterwards. Without an old record, it may be in an `/etc/hosts`
 * that has no copy, unless the config directory mirrors that host as far as its `fstab`.
 */
function isUnknownLater({ after, evidence }: LookupUse, name: string, hadRecord: boolean): boolean {
  const needsDns = hadRecord || (evidence.kind === "file" && evidence.purpose === "storage");
  const isClosed = asksOnlyPublic(after) ? needsDns : hadRecord && after.names?.isWhole === true;
  return isClosed && !after.isOpen && listTried(after, name).every((each) => OF_SITE.test(each));
}

function explain({ after }: LookupUse, leaves: boolean, dropped: readonly string[]): string {
  if (leaves) return `a public DNS server (${nameFirst(after)}) does not know the site's names`;
  return dropped.length > 0
    ? `the search domain ${fewQuoted(dropped)} goes`
    : `${nameFirst(after)} has no record for it afterwards`;
}

/**
 * Programs and people use names that no file shows.
 *
 * @accept `local-names:HOST`: The host may no longer resolve the site's own names. Only `--strict` stops for this.
 * @accept `search-domain:DOMAIN`: A search domain is dropped. Only `--strict` stops for this.
 */
function judgeSiteNames(use: LookupUse): Harmed | null {
  const { before, after, hosts, link, place } = use;
  const who = link === undefined ? fewQuoted(hosts) : `the DHCP clients on \`${use.host}:${link}\``;
  const doubt = { effect: "may-cut-off" as const, at: { place, hosts: [] } };
  const known = before.names?.served ?? [];
  if (leavesSite(use) && known.length + before.search.length > 0) {
    const names = before.search.length > 0 ? `in ${fewQuoted(before.search)}` : `such as ${fewQuoted(known)}`;
    return {
      ...doubt,
      name: `local-names:${link === undefined ? use.host : `${use.host}:${link}`}`,
      what: `the local names of ${who}`,
      why: `The first DNS server of ${who} becomes ${nameFirst(after)}. That is public, and does not know the local names ${names} that ${nameFirst(before)} may serve.`,
    };
  }
  const dropped = listDropped(use);
  const short = known.flatMap((name) =>
    dropped.flatMap((domain) => (name.endsWith(`.${domain}`) ? name.slice(0, -domain.length - 1) : [])),
  );
  const areFound = short.length > 0 && short.every((name) => (findAnswer(after, name) ?? name) !== name);
  if (dropped.length === 0) return doubtLeaseDomains(use);
  if (areFound) return null;
  return {
    ...doubt,
    name: `search-domain:${dropped[0]}`,
    what: `the short names in ${fewQuoted(dropped)}`,
    why: `The search domain ${fewQuoted(dropped)} goes from ${who}, so short names in it no longer resolve.`,
  };
}

/** Without a snapshot or the server's files, nothing shows the domains of a lease. A domain that the change states is taken to replace them. */
function doubtLeaseDomains({ before, after, host, hosts, place }: LookupUse): Harmed | null {
  const isReplaced = after.search.some((domain) => !before.search.includes(domain));
  if (!before.isSearchOpen || after.isSearchOpen || isReplaced) return null;
  return {
    name: `local-names:${host}`,
    effect: "may-cut-off",
    at: { place, hosts: [] },
    what: `the short names of ${fewQuoted(hosts)}`,
    why: `Any search domain that a lease gives ${fewQuoted(hosts)} goes too, so short names in it no longer resolve. State that domain, or plan from a snapshot.`,
  };
}

/** The names that a resolver asks for, with the bare one last. */
function listTried({ search }: Resolver, name: string): readonly string[] {
  return [...search.map((domain) => `${name}.${domain}`), name];
}

/** The first of them for which a server of the fleet has a record. dnsmasq's `address` covers the names below its own. */
function findAnswer(resolver: Resolver, name: string): string | undefined {
  return listTried(resolver, name).find((tried) =>
    resolver.names?.served.some((each) => tried === each || tried.endsWith(`.${each}`)),
  );
}

function listDropped({ before, after }: LookupUse): readonly string[] {
  return before.search.filter((domain) => !after.search.includes(domain));
}

function leavesSite({ before, after }: LookupUse): boolean {
  return before.servers.length > 0 && !asksPublicFirst(before) && asksPublicFirst(after);
}

function asksPublicFirst({ servers: [first], isOfFleet }: Resolver): boolean {
  return first !== undefined && isPublicIp(first) && !isOfFleet;
}

function asksOnlyPublic(resolver: Resolver): boolean {
  return asksPublicFirst(resolver) && resolver.servers.every(isPublicIp);
}

function nameFirst({ servers: [first] }: Resolver): string {
  return first === undefined ? "its DNS server" : `\`${formatIp(first)}\``;
}
