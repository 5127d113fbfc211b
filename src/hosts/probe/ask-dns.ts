import { randomBytes } from "node:crypto";
import { DNS_PORT, dnsPortOf, formatDnsServer, parseSystemdServer } from "#model/dns/index.js";
import {
  type DnsServer,
  err,
  type HostId,
  isDnsAddress,
  ok,
  parseResolvConf,
  type Result,
} from "#model/index.js";
import { type NamedTarget, PUBLIC_DOMAIN } from "#model/probes/index.js";
import { askHost, type NoAnswer } from "./ask-host.js";
import { STARTING_MS } from "./ask-pings.js";
import { DNS_SECONDS, QUERY_SCRIPT, withResolverFunctions } from "./dns-scripts.js";
import { say } from "./messages.js";
import type { PairReading } from "./pair-reading.js";
import type { SessionOf } from "./session.js";

/** How a host resolves names. */
export interface HostResolver {
  /** Where its programs send queries. */
  readonly asked: readonly string[];
  /** The same, with systemd-resolved's stub replaced by the servers behind it, and with those behind another local forwarder. */
  readonly servers: readonly string[];
  readonly search: readonly string[];
}

type Replies = ReadonlyMap<string, string>;

/** The queries for one target, and what their replies mean. */
interface DnsTest {
  readonly queries: readonly string[];
  /** Why it failed, or null. */
  readonly findFault: (replies: Replies) => string | null;
}

const STUBS = ["127.0.0.53", "127.0.0.54"];
/** MAXNS of resolv.conf(5). */
const MAX_ASKED = 3;

/** Reads a host's resolver settings. Needs no privilege and sends no query. */
export async function askResolver(
  sessionOf: SessionOf,
  host: HostId,
): Promise<Result<HostResolver, NoAnswer & { readonly hasNone?: boolean }>> {
  const answer = await askHost(sessionOf, host, {
    script: withResolverFunctions("print_resolver 2>/dev/null"),
    words: [],
    timeoutMs: STARTING_MS,
  });
  if (!answer.ok) return answer;
  const [head, ...lines] = answer.value.stdout.split("\n");
  if (head !== "by-files") return err({ why: say.noResolver, hasNone: answer.value.code === 0 });
  const marked = (mark: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(mark) ? line.slice(mark.length) : []));
  const { servers, search } = parseResolvConf(lines.join("\n"));
  const upstream = listUpstream(marked("upstream "), marked("resolved "));
  const [sources = "dns"] = marked("hosts ");
  const asked = /^[^#]*\b(?:dns|resolve)\b/.test(sources)
    ? servers.slice(0, MAX_ASKED).map(formatDnsServer)
    : [];
  const used = asked.flatMap((each) => {
    // Servers that are asked over TLS need not answer plain queries.
    if (STUBS.includes(each)) return lines.includes("over-tls") ? each : upstream;
    // dnsmasq stays in the list, because it may have more servers than that file.
    return each.startsWith("127.") ? [each, ...upstream] : each;
  });
  return ok({ asked, servers: [...new Set(used)], search });
}

/** systemd-resolved lists a server on another port without that port, or not at all. The output of `resolvectl dns` has it. */
function listUpstream(file: readonly string[], resolvectl: readonly string[]): readonly string[] {
  const listed = parseResolvConf(file.join("\n")).servers;
  // Each list starts with `Global:` or `Link 3 (eth0):`, and may take several lines. A link-local server needs that index.
  const full = resolvectl
    .join(" ")
    .split(/(?=\bLink \d)/)
    .flatMap((list) => {
      const zone = /^Link (\d+)/.exec(list)?.[1] ?? null;
      const servers = list.split(/\s+/).flatMap((word) => parseSystemdServer(word) ?? []);
      return servers.map((server) => ({ ...server, zone: server.zone ?? zone }));
    });
  const elsewhere = full.filter((server) => dnsPortOf(server).number !== DNS_PORT);
  const usual = listed.filter(({ ip }) => !elsewhere.some((server) => server.ip === ip));
  return [...usual, ...elsewhere].map(formatDnsServer);
}

/** The DNS servers that a host uses, and whether each replies to one of two queries; null if that cannot be measured. */
export async function askDnsServers(
  sessionOf: SessionOf,
  host: HostId,
): Promise<readonly DnsServer[] | null> {
  const resolver = await askResolver(sessionOf, host);
  if (!resolver.ok) return null;
  const { asked, servers } = resolver.value;
  let silent: readonly string[] = [...new Set([...asked, ...servers])];
  for (let attempt = 0; attempt < 2; attempt += 1) {
    const replies = await sendQueries(sessionOf, host, silent.map(greetingOf));
    if (!replies.ok) return null;
    silent = findSilent(silent, replies.value);
  }
  // The servers behind a dead stub are of no use.
  const used = silent.some((address) => STUBS.includes(address)) ? asked : servers;
  return used.map((address) => ({ address, answers: !silent.includes(address) }));
}

/** Measures the DNS targets of one host's cells, by their keys, with the settings that the host has now. Never throws. */
export async function askDns(
  sessionOf: SessionOf,
  host: HostId,
  targets: ReadonlyMap<string, NamedTarget>,
): Promise<ReadonlyMap<string, PairReading>> {
  if (targets.size === 0) return new Map();
  const resolver = await askResolver(sessionOf, host);
  const tests = [...targets].map(([to, target]) => [to, buildTest(target, resolver)] as const);
  const queries = new Set(tests.flatMap(([, test]) => (test.ok ? test.value.queries : [])));
  const replies = await sendQueries(sessionOf, host, [...queries]);
  const read = (test: Result<DnsTest, NoAnswer>): PairReading => {
    if (!test.ok) return { kind: "not-measured", ...test.error };
    if (!replies.ok) return { kind: "not-measured", ...replies.error };
    const why = test.value.findFault(replies.value);
    return why === null ? { kind: "delivered" } : { kind: "lost", why };
  };
  return new Map(tests.map(([to, test]) => [to, read(test)]));
}

/** Whether each of these servers resolves a name. Never throws. */
export async function askName(
  sessionOf: SessionOf,
  host: HostId,
  name: string,
  servers: readonly string[],
): Promise<ReadonlyMap<string, PairReading>> {
  const replies = await sendQueries(
    sessionOf,
    host,
    servers.map((server) => queryOf(server, name)),
  );
  const read = (server: string): PairReading => {
    if (!replies.ok) return { kind: "not-measured", ...replies.error };
    return isResolved(replies.value, queryOf(server, name))
      ? { kind: "delivered" }
      : { kind: "lost", why: say.noReply };
  };
  return new Map(servers.map((server) => [server, read(server)]));
}

/** What DNS servers have replied. */
export interface DnsRecords {
  readonly answers: (server: string) => boolean;
  /** Whether the server has an IPv4 address for the name. */
  readonly has: (server: string, name: string) => boolean;
}

/** Asks each of these servers for each name, past the host's resolver. Never throws. */
export async function askRecords(
  sessionOf: SessionOf,
  host: HostId,
  servers: readonly string[],
  names: readonly string[],
): Promise<Result<DnsRecords, NoAnswer>> {
  const queries = servers.flatMap((server) => [
    greetingOf(server),
    ...names.map((name) => queryOf(server, name)),
  ]);
  const replies = await sendQueries(sessionOf, host, [...new Set(queries)]);
  if (!replies.ok) return replies;
  return ok({
    answers: (server) => findSilent([server], replies.value).length === 0,
    has: (server, name) => replies.value.get(queryOf(server, name)) === "found",
  });
}

function isResolved(replies: Replies, query: string): boolean {
  return ["found", "resolves"].includes(replies.get(query) ?? "");
}

function buildTest(
  { kind, subject }: NamedTarget,
  resolver: Result<HostResolver, NoAnswer>,
): Result<DnsTest, NoAnswer> {
  if (kind === "dns-server")
    return isDnsAddress(subject) ? ok(testServers([[subject]])) : err({ why: say.noAddress(subject) });
  if (!resolver.ok) return resolver;
  const { asked, servers, search } = resolver.value;
  if (kind === "names") {
    const isGivenUp = subject !== PUBLIC_DOMAIN && !search.includes(subject);
    return ok(isGivenUp ? { queries: [], findFault: () => null } : testNames(asked, subject));
  }
  return ok(testServers([asked, servers, ...(subject === "all" ? servers.map((each) => [each]) : [])]));
}

/** One server of each group must reply. */
function testServers(groups: readonly (readonly string[])[]): DnsTest {
  return {
    queries: groups.flat().map(greetingOf),
    findFault: (replies) => {
      const dead = groups.filter((group) => findSilent(group, replies).length === group.length);
      return dead.length === 0 ? null : say.dnsSilent([...new Set(dead.flat())]);
    },
  };
}

/** A new name each time, so that no cache can answer. */
function testNames(servers: readonly string[], domain: string): DnsTest {
  const queries = servers.map((server) =>
    queryOf(server, `pointsman-${randomBytes(6).toString("hex")}.${domain}`),
  );
  return {
    queries,
    findFault: (replies) => (queries.some((query) => isResolved(replies, query)) ? null : say.noReply),
  };
}

/** A query that only shows whether a server is there. */
function greetingOf(server: string): string {
  return queryOf(server, "localhost");
}

/** An argument of `QUERY_SCRIPT`. */
function queryOf(text: string, name: string): string {
  const server = parseSystemdServer(text);
  const address = server === null ? text : formatDnsServer({ ...server, port: null });
  return `${address}/${server?.port ?? DNS_PORT}/${name}`;
}

function findSilent(servers: readonly string[], replies: Replies): readonly string[] {
  return servers.filter((server) => replies.get(greetingOf(server)) === "silent");
}

async function sendQueries(
  sessionOf: SessionOf,
  host: HostId,
  words: readonly string[],
): Promise<Result<Replies, NoAnswer>> {
  if (words.length === 0) return ok(new Map());
  const timeoutMs = STARTING_MS + DNS_SECONDS * 1000;
  const answer = await askHost(sessionOf, host, { script: QUERY_SCRIPT, words, timeoutMs });
  if (!answer.ok) return answer;
  const lines = [...answer.value.stdout.matchAll(/^(\S+) (found|resolves|fails|silent)$/gm)];
  const replies = new Map(lines.map(([, query = "", reply = ""]) => [query, reply]));
  return words.every((query) => replies.has(query)) ? ok(replies) : err({ why: say.noDnsTool });
}
