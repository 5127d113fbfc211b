import { askHost, askRecords, TOOL_PATH } from "#hosts/probe/index.js";
import { type HostId, linkName } from "#model/index.js";
import { contains, isPrivateIp, parseIp, parseIpPrefix, parseNetmask, prefix } from "#model/ip/index.js";
import type { Told } from "#plan/file/index.js";
import { askOwners } from "../addresses/ask-owners.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { askNeeds, type HostNeeds } from "./ask-needs.js";
import { say } from "./messages.js";
import type { ServedOptions } from "./parse-options.js";
import { isWaived } from "./waivers.js";

/** What one link of a host was told before the run, and is told now. */
export interface ToldLink {
  readonly hosts: OpenedHosts;
  readonly accepted: readonly string[];
  readonly host: HostId;
  readonly link: string;
  /** The leased address; null for advertisements. */
  readonly leased: string | null;
  /** The interfaces that may serve the link, as `HOST:LINK`. */
  readonly serving: readonly string[];
  /** What the host uses. It may ignore any option. */
  readonly needs: HostNeeds;
  readonly before: ServedOptions;
  readonly now: ServedOptions;
  /** What the plan says that this host will be told. */
  readonly planned: readonly Told[];
  /** Whether the plan takes a prefix off its router. */
  readonly isGivenUp: (prefix: string) => boolean;
  /** The host with a login that has an address. */
  readonly findHolder: (address: string) => HostId | undefined;
  /** The IPv6 addresses outside the fleet that answered before the run. */
  readonly reached: readonly string[];
  /** Those of the fleet that did. */
  readonly reachedInFleet: readonly string[];
}

const QUESTION_MS = 20_000;

/** What the host would lose by these options. One that is gone is a loss, and a changed one must be as planned, and work. */
export async function judgeOptions(told: ToldLink): Promise<readonly string[]> {
  const { link, leased, before, now } = told;
  const source = leased === null ? say.advertisement(link) : say.lease(link);
  if (leased !== null && before.address === leased && now.address !== null && now.address !== leased)
    return [say.otherAddress(source, now.address, leased)];
  const stated = [
    ...findUnplanned(told, source),
    ...findMissing(told).map((what) => say.missing(source, what)),
  ];
  if (stated.length > 0) return stated;
  return [
    ...(await testGateways(told, source)),
    ...(await testDns(told, source)),
    ...(await testPrefixes(told, source)),
  ];
}

function listDefaults({ routes }: ServedOptions): readonly string[] {
  return routes.flatMap(({ to, via }) => (to === "0.0.0.0/0" ? via : []));
}

/**
 * The options with a value that is neither an old one nor in the plan. The answer need not equal the plan's list: that
 * has what a server tells on all its networks, and lacks what the server fills in by itself.
 */
function findUnplanned({ before, now, planned, leased }: ToldLink, source: string): readonly string[] {
  const compare = (kind: Told["kind"], what: string, read: (options: ServedOptions) => readonly string[]) => {
    const stated = planned.flatMap((each) => (each.kind === kind ? each.after : []));
    const isForeign = (value: string): boolean => !read(before).includes(value) && !stated.includes(value);
    return stated.length > 0 && read(now).some(isForeign)
      ? [say.notAsPlanned(say.option(what, source), read(now), stated)]
      : [];
  };
  if (leased === null) return compare("prefix", "prefix", ({ prefixes }) => prefixes);
  return [...compare("router", "gateway", listDefaults), ...compare("dns", "DNS server", ({ dns }) => dns)];
}

function findMissing({ link, needs, before, now, isGivenUp }: ToldLink): readonly string[] {
  // A router stops advertising with its last prefix.
  if (before.prefixes.length > 0 && now.prefixes.length === 0 && before.prefixes.every(isGivenUp)) return [];
  const routes = before.routes.filter(
    ({ to, via }) =>
      needs.routes.some((held) => held.link === link && held.to === to && held.via === via) &&
      !now.routes.some((route) => route.to === to) &&
      !isGivenUp(to),
  );
  const prefixes = before.prefixes.filter(
    (each) => !now.prefixes.includes(each) && !isGivenUp(each) && findAddressIn(needs, each) !== undefined,
  );
  const losesDns =
    now.dns.length === 0 &&
    needs.dnsServers.length > 0 &&
    listServers(needs).every((each) => before.dns.includes(each));
  return [
    ...routes.map(({ to }) => say.route(to)),
    ...prefixes.map(say.prefix),
    ...(losesDns ? [say.dnsServer] : []),
  ];
}

/** Without a zone, and without a forwarder on the host itself. */
function listServers({ dnsServers }: HostNeeds): readonly string[] {
  const others = dnsServers.filter((server) => !server.startsWith("127."));
  return (others.length > 0 ? others : dnsServers).map((server) => server.replace(/%.*/, ""));
}

function findAddressIn({ addresses, routes }: HostNeeds, text: string): string | undefined {
  const isTaken = routes.some(({ to, isAdvertised }) => isAdvertised && to === text);
  const network = parseIpPrefix(text);
  return addresses.find(({ ip, isGiven }) => {
    const address = parseIp(ip);
    return (isGiven || isTaken) && network !== null && address !== null && contains(network, address);
  })?.ip;
}

/** Only those of a lease: an advertising router has just shown itself. */
async function testGateways(told: ToldLink, source: string): Promise<readonly string[]> {
  const { leased, needs, before, now } = told;
  const own = parseIp(now.address ?? leased ?? "");
  if (own === null) return [];
  const isIgnored = (to: string): boolean =>
    before.routes.some((old) => old.to === to) &&
    !needs.routes.some((held) => held.link === told.link && held.to === to);
  const isOnLink = ({ mask }: ServedOptions, via: string): boolean => {
    const ip = parseIp(via);
    return ip !== null && contains(prefix(own, parseNetmask(mask ?? "") ?? 0), ip);
  };
  const gateways = now.routes.flatMap(({ to, via }) => (isIgnored(to) || via === "0.0.0.0" ? [] : via));
  const faults: string[] = [];
  // Hosting providers lease a /32, and route to its gateway anyway.
  const wasOnLink = before.routes.some((old) => isOnLink(before, old.via));
  for (const via of new Set(gateways)) {
    const why = wasOnLink && !isOnLink(now, via) ? "off-link" : await testNewGateway(told, via);
    if (why !== null && !told.accepted.includes(`dhcp-router:${via}`))
      faults.push(say.badGateway(source, via, why));
  }
  return faults;
}

/** Many gateways ignore pings, but all answer ARP. */
async function testNewGateway(told: ToldLink, via: string): Promise<"silent" | "no-router" | null> {
  const { hosts, host, before, findHolder } = told;
  const [ip, link] = [parseIp(via), linkName(told.link)];
  if (ip === null || before.routes.some((old) => old.via === via)) return null;
  // The length only serves to tell a proxy from an owner. Here either one is an answer, so any length will do.
  const asked = { host, ip, length: 24, link, askOn: [link], expected: [] };
  const [outcome] = await askOwners({ ...hosts, requestTimeoutMs: QUESTION_MS }, [asked]);
  if (outcome?.kind === "free") return "silent";
  const holder = findHolder(via);
  const held = holder === undefined ? null : await askNeeds(hosts.sessionOf, holder);
  return held?.ok && !held.value.forwards ? "no-router" : null;
}

/** A client asks the first server that answers, and takes its word that a name does not exist. */
async function testDns(told: ToldLink, source: string): Promise<readonly string[]> {
  const { hosts, accepted, host, link, serving, needs, before, now } = told;
  const waivers = [
    ...[host, ...serving].map((each) => `local-names:${each}`),
    ...now.dns.map((server) => `dhcp-dns:${server}`),
  ];
  if (waivers.some((name) => accepted.includes(name))) return [];
  const used = listServers(needs);
  const takesServers = [...before.dns, ...now.dns].some((server) => used.includes(server));
  const lostDomains = before.search.filter((domain) => !now.search.includes(domain));
  const search = [...needs.search.filter((domain) => !lostDomains.includes(domain)), ...now.search];
  const isMoved = takesServers && now.dns.length > 0 && now.dns.join() !== before.dns.join();
  if (!isMoved && needs.search.every((domain) => search.includes(domain))) return [];
  const zoned = (servers: readonly string[]) =>
    servers.map((each) => (each.startsWith("fe80:") ? `${each}%${link}` : each));
  const [old, next] = [zoned(takesServers ? before.dns : used), zoned(isMoved ? now.dns : used)];
  const spell = (name: string, domains: readonly string[]) => [
    name,
    ...domains.map((domain) => `${name}.${domain}`),
  ];
  const names = needs.names.flatMap(({ name }) => spell(name, [...needs.search, ...search]));
  const replies = await askRecords(hosts.sessionOf, host, [...old, ...next], names);
  if (!replies.ok) return [say.notAsked(replies.error.why)];
  const { answers, has } = replies.value;
  const [was, is] = [old.find(answers), next.find(answers)];
  if (is === undefined) return isMoved ? [say.dnsSilent(source, now.dns)] : [];
  const finds = (server: string, name: string, domains: readonly string[]): boolean =>
    spell(name, domains).some((each) => has(server, each));
  return needs.names
    .filter(({ name }) => was !== undefined && finds(was, name, needs.search) && !finds(is, name, search))
    .filter(
      ({ name }) => !isWaived(accepted, { host, search: needs.search, serving }, { kind: "name", name }),
    )
    .map((held) => say.nameWouldGo(source, held));
}

/** Exits 0 if one of the other arguments answers a ping from the first. Duplicate address detection may take 2 s. */
const PING_FROM = `${TOOL_PATH}
from=$1
shift
for _ in 1 2 3; do
  for to do ping -c 1 -W 1 -I "$from" "$to" >/dev/null 2>&1 && exit 0; done
  sleep 1
done
exit 1`;

/** Once the first argument is no longer tentative, prints one of the others that does not answer a ping. The kernel chooses the source. */
const PING_EACH = `${TOOL_PATH}
from=$1
shift
for _ in 1 2 3 4; do ip -6 addr show | grep -F " $from/" | grep -q tentative && sleep 1; done
for to do
  for _ in 1 2 3; do ping -c 1 -W 1 "$to" >/dev/null 2>&1 && continue 2; done
  echo "$to"
  break
done`;

/** An address of the fleet that no longer answers a host, now that it has a new address to send from. */
async function findSilent(
  { hosts, host, reachedInFleet }: ToldLink,
  from: string,
): Promise<readonly string[]> {
  if (reachedInFleet.length === 0) return [];
  const question = { script: PING_EACH, words: [from, ...reachedInFleet], timeoutMs: 30_000 };
  const answer = await askHost(hosts.sessionOf, host, question);
  return answer.ok ? (answer.value.stdout.match(/\S+/g) ?? []) : reachedInFleet.slice(0, 1);
}

/**
 * Tests each prefix that is newly advertised. A host starts to send from its address in that prefix, so a prefix that
 * is not routed breaks traffic although the old one still works.
 *
 * The new address is tried only with the destinations of its own sort, unique local or global. For the others the
 * kernel prefers a source of their sort (RFC 6724, rule 6). A global prefix with nothing to try passes only if the plan
 * has it.
 */
async function testPrefixes(told: ToldLink, source: string): Promise<readonly string[]> {
  const { hosts, host, before, now, planned, reached } = told;
  const added = now.prefixes.filter(
    (each) => !before.prefixes.includes(each) && !told.accepted.includes(`advertised-prefix:${each}`),
  );
  const needs = added.length === 0 ? null : await askNeeds(hosts.sessionOf, host);
  if (needs === null) return [];
  if (!needs.ok) return [say.notAsked(needs.error.why)];
  const faults: string[] = [];
  for (const each of added) {
    const from = findAddressIn(needs.value, each);
    if (from === undefined) continue;
    faults.push(...(await findSilent(told, from)).map((to) => say.prefixDead(source, each, to)));
    const targets = reached.filter((to) => isLocal(to) === isLocal(from));
    const [first] = targets;
    if (first !== undefined) {
      const question = { script: PING_FROM, words: [from, ...targets], timeoutMs: 30_000 };
      const answer = await askHost(hosts.sessionOf, host, question);
      if (!answer.ok || answer.value.code !== 0) faults.push(say.prefixDead(source, each, first));
    } else if (
      !isLocal(from) &&
      !planned.some(({ kind, after }) => kind === "prefix" && after.includes(each))
    )
      faults.push(say.prefixUntested(source, each));
  }
  return faults;
}

function isLocal(address: string): boolean {
  const ip = parseIp(address);
  return ip !== null && isPrivateIp(ip);
}
