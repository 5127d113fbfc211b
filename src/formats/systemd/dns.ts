import { type DnsEndpoint, parseSystemdServer } from "#model/dns/index.js";
import { buildDns, type DnsConfiguration, readDnsServers, type Source, statesDns } from "#model/index.js";
import { sinceReset, wordsOf } from "./entry-words.js";
import { parseUnitFile, type UnitEntry } from "./unit-file.js";
import { readBoolean } from "./values.js";

/** Reads `DNS=`, `Domains=` and `DNSOverTLS=`, which mean the same in systemd.network(5) and resolved.conf(5). */
export function readUnitDns(entries: readonly UnitEntry[], source: Source): DnsConfiguration {
  const search = listOf(entries, "Domains").map(({ value }) => value);
  return buildDns(source, { ...readServers(entries, "DNS"), search });
}

/** The assignments that count in a resolved.conf or one of its drop-ins. */
export function parseResolvedConf(text: string, file: string): readonly UnitEntry[] {
  return parseUnitFile(text, file).sections.flatMap(({ name, entries }) =>
    name === "Resolve" ? entries : [],
  );
}

/** The global settings of systemd-resolved, from the assignments of all its files in their order. */
export function readResolvedDns(entries: readonly UnitEntry[]): readonly DnsConfiguration[] {
  const source = entries[0]?.source;
  if (source === undefined) return [];
  return [
    buildDns(source, { ...readUnitDns(entries, source), role: isSplitDns(entries) ? "upstream" : "client" }),
    buildDns(source, { ...readServers(entries, "FallbackDNS"), role: "upstream" }),
  ].filter(statesDns);
}

/** Whether the assignments only send some domains to a server of their own, as `Domains=~consul` does. */
export function isSplitDns(entries: readonly UnitEntry[]): boolean {
  const domains = listOf(entries, "Domains");
  return domains.length > 0 && domains.every(({ value }) => /^~[^.]/.test(value));
}

/** Gives the transport that `DNSOverTLS=` sets in these assignments to each server that has none of its own. */
export function withTransport<T extends Pick<DnsConfiguration, "servers">>(
  dns: T,
  entries: readonly UnitEntry[],
): T {
  const transport = transportOf(entries);
  return {
    ...dns,
    servers: dns.servers.map((server) => ({ ...server, transport: server.transport ?? transport })),
  };
}

/** `opportunistic` falls back to plain queries. */
function transportOf(entries: readonly UnitEntry[]): DnsEndpoint["transport"] {
  const mode = listOf(entries, "DNSOverTLS").at(-1);
  if (mode === undefined) return null;
  return readBoolean(mode.value) === true ? "tls" : "udp";
}

function readServers(entries: readonly UnitEntry[], key: string): ReturnType<typeof readDnsServers> {
  return withTransport(readDnsServers(listOf(entries, key), parseSystemdServer), entries);
}

function listOf(entries: readonly UnitEntry[], key: string): ReturnType<typeof wordsOf> {
  return sinceReset(entries.filter((entry) => entry.key === key)).flatMap(wordsOf);
}
