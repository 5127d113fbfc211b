import type { ConfigurationDraft } from "#formats/reading/index.js";
import {
  type DnsEndpoint,
  isDnsmasqForward,
  parseDnsmasqServer,
  parsePlainServer,
} from "#model/dns/index.js";
import {
  buildDns,
  type DnsConfiguration,
  type DnsWord,
  dnsOnLinks,
  type LinkName,
  parseServedOption,
  parseServedRecords,
  readDnsServers,
  type ServedAnswer,
  type Source,
  statesDns,
} from "#model/index.js";
import { isFalse, optionValues, optionWords, type UciDocument, type UciSection } from "./document.js";
import { say } from "./messages.js";
import { protocolOf } from "./protocols.js";

/** The DNS settings of the interfaces in a `network` file. `links` has those that a boot starts. */
export function convertInterfaceDns(
  { sections }: UciDocument,
  links: ReadonlyMap<UciSection, LinkName>,
  draft: ConfigurationDraft,
): readonly DnsConfiguration[] {
  return sections
    .filter(({ type }) => type === "interface")
    .flatMap((section) => {
      const dns = buildDns(section.source, {
        ...readDnsServers(valuesOf(section, "dns"), parseNetifdServer),
        search: optionWords(section, "dns_search"),
        usesLease: protocolOf(section).name === "dhcpv6" || !isFalse(section, "peerdns"),
      });
      const link = links.get(section);
      if (link === undefined) return dnsOnLinks(dns, []);
      for (const { value, source } of dns.unread)
        draft.issues.push(say.ignoredValue(section, "dns", { text: value, source }, "an IP address"));
      return dnsOnLinks(dns, [link]);
    })
    .filter(statesDns);
}

/** netifd drops what inet_pton(3) refuses (interface-ip.c, interface_add_dns_server). */
function parseNetifdServer(word: string): DnsEndpoint | null {
  return word.includes("%") ? null : parsePlainServer(word);
}

/** The servers in a `dhcp` file: those that dnsmasq forwards to, and those that its pools announce. */
export function convertDnsmasqDns({ sections }: UciDocument): readonly DnsConfiguration[] {
  return sections
    .flatMap((section) => {
      if (section.type === "dhcp") return readAnnounced(section);
      if (section.type !== "dnsmasq") return [];
      const forwards = valuesOf(section, "server").filter(({ value }) => isDnsmasqForward(value));
      return buildDns(section.source, { role: "upstream", ...readDnsServers(forwards, parseDnsmasqServer) });
    })
    .filter(statesDns);
}

/** The routers, DNS servers and records that a `dhcp` file hands out. */
export function listAnswers({ sections }: UciDocument): readonly ServedAnswer[] {
  return sections.flatMap((section) => {
    const readAll = (option: string, parse: (value: string, source: Source) => readonly ServedAnswer[]) =>
      valuesOf(section, option).flatMap(({ value, source }) => parse(value, source));
    const names = optionWords(section, "name");
    if (section.type === "domain")
      return readAll("ip", (ip, source) => parseServedRecords([...names, ip], source));
    return [
      ...readAll("address", (value, source) => parseServedRecords(value.split("/"), source)),
      ...["dhcp_option", "dhcp_option_force"].flatMap((option) =>
        readAll(option, (value, source) => parseServedOption(value.split(/[, ]+/), source)),
      ),
    ];
  });
}

/** DHCP option 6; RFC 2132, 3.8. */
function readAnnounced(section: UciSection): DnsConfiguration {
  const words = valuesOf(section, "dhcp_option").flatMap(({ value, source }) => {
    const [option, ...servers] = value.split(/[, ]+/);
    return option === "6" || option === "option:dns-server"
      ? servers.map((server) => ({ value: server, source }))
      : [];
  });
  return buildDns(section.source, { role: "announced", ...readDnsServers(words, parsePlainServer) });
}

function valuesOf(section: UciSection, option: string): readonly DnsWord[] {
  return optionValues(section, option).flatMap(({ text, source }) =>
    text === "" ? [] : { value: text, source },
  );
}
