import { parseResolvedConf, readResolvedDns, type UnitEntry, withTransport } from "#formats/systemd/index.js";
import { isDnsmasqForward, parseDnsmasqServer, parseSystemdServer } from "#model/dns/index.js";
import {
  buildDns,
  type DnsConfiguration,
  type DnsWord,
  formatSource,
  readDnsServers,
  statesDns,
} from "#model/index.js";
import {
  child,
  children,
  type NixFact,
  oneOrMore,
  optionOf,
  readBoolean,
  readText,
  report,
  withoutReports,
} from "./fact.js";
import { say } from "./messages.js";
import { entryAt } from "./unit-sections.js";

/** The line of dhcpcd.conf(5) that keeps a lease's servers from resolvconf. */
export const NO_DNS_HOOK = "nohook resolv.conf";

/**
 * The DNS settings of a host, including those that networkd's reader has found in its units. A value that only nix can evaluate is
 * kept as unread and is no issue, because it leaves the path of every packet known.
 */
export function convertDns(root: NixFact, ofUnits: readonly DnsConfiguration[]): readonly DnsConfiguration[] {
  const quiet = withoutReports(root);
  const resolved = renderResolved(enabledService(quiet, "resolved"));
  const all = [
    readHostWide(root),
    ...ofUnits,
    readOtherUnits(quiet, ofUnits),
    ...readResolvedDns(resolved),
    readDnsmasq(quiet),
  ];
  return all.filter(statesDns).map((dns) => withTransport(dns, resolved));
}

/** NixOS copies `nameservers` to resolv.conf or to systemd-resolved, which accepts more forms and several in one string. */
function readHostWide(root: NixFact): DnsConfiguration {
  const networking = child(withoutReports(root), "networking");
  const nameservers = child(networking, "nameservers");
  const { servers, unread } = readDnsServers(knownWords(nameservers), parseSystemdServer);
  for (const { value, source } of unread) report(root, say.badDnsServer(source, value));
  const dhcpcd = child(networking, "dhcpcd", "extraConfig")?.value;
  return buildDns((nameservers ?? root).source, {
    servers,
    unread: [...unread, ...unknownWords(nameservers)],
    search: knownWords(child(networking, "search")).map(({ value }) => value),
    usesLease: dhcpcd?.kind !== "string" || !dhcpcd.text.includes(NO_DNS_HOOK),
  });
}

/** What networkd's reader does not get: unknown values, and units that are disabled or name no interface. */
function readOtherUnits(root: NixFact, ofUnits: readonly DnsConfiguration[]): DnsConfiguration {
  const lists = children(child(root, "systemd", "network", "networks")).flatMap(([, unit]) => [
    child(unit, "dns"),
    child(unit, "networkConfig", "DNS"),
  ]);
  const seen = new Set(ofUnits.flatMap(({ servers }) => servers.map(({ source }) => formatSource(source))));
  const others = lists.flatMap(knownWords).filter(({ source }) => !seen.has(formatSource(source)));
  const { servers } = readDnsServers(others, parseSystemdServer);
  return buildDns(root.source, { role: "inactive", servers, unread: lists.flatMap(unknownWords) });
}

/** The lines that `services.resolved` adds to resolved.conf. Newer releases have `settings` in the place of the other options. */
function renderResolved(service: NixFact | null): readonly UnitEntry[] {
  const options = [
    ["FallbackDNS", child(service, "fallbackDns")],
    ["DNSOverTLS", child(service, "dnsovertls")],
    ...children(child(service, "settings", "Resolve")),
  ] as const;
  const entries = options.flatMap(([key, fact]) =>
    wordsOf(fact).map(({ value, source }) => entryAt(source, key, value)),
  );
  const extra = child(service, "extraConfig");
  if (extra === null) return entries;
  // An unknown text may name servers.
  const text = readText(extra) ?? `DNS=${optionOf(extra)}`;
  const lines = parseResolvedConf(`[Resolve]\n${text}`, extra.source.file);
  return [...entries, ...lines.map(({ key, value }) => entryAt(extra.source, key, value))];
}

function readDnsmasq(root: NixFact): DnsConfiguration {
  const service = enabledService(root, "dnsmasq");
  const words = [child(service, "settings", "server"), child(service, "servers")].flatMap(wordsOf);
  const forwards = words.filter(({ value }) => isDnsmasqForward(value));
  return buildDns((service ?? root).source, {
    role: "upstream",
    ...readDnsServers(forwards, parseDnsmasqServer),
  });
}

/** Another module may enable a service, as networkd does with resolved. */
function enabledService(root: NixFact, name: string): NixFact | null {
  const service = child(root, "services", name);
  return readBoolean(child(service, "enable")) === false ? null : service;
}

function wordsOf(fact: NixFact | null): readonly DnsWord[] {
  return [...knownWords(fact), ...unknownWords(fact)];
}

function knownWords(fact: NixFact | null): readonly DnsWord[] {
  return oneOrMore(fact).flatMap((item) =>
    (textOf(item)?.match(/\S+/g) ?? []).map((value) => ({ value, source: item.source })),
  );
}

/** The name of the option stands in for all that is unknown of its value. */
function unknownWords(fact: NixFact | null): readonly DnsWord[] {
  if (fact === null) return [];
  const hasMore = fact.value.kind === "list" && fact.value.rest !== null;
  const isKnown = !hasMore && oneOrMore(fact).every((item) => textOf(item) !== null);
  return isKnown ? [] : [{ value: optionOf(fact), source: fact.source }];
}

function textOf(fact: NixFact): string | null {
  return fact.value.kind === "boolean" ? String(fact.value.value) : readText(fact);
}
