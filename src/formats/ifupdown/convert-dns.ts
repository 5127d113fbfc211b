import { parsePlainServer } from "#model/dns/index.js";
import {
  buildDns,
  type DnsConfiguration,
  type DnsWord,
  distinctBy,
  dnsOnLinks,
  formatSource,
  linkName,
  readDnsServers,
} from "#model/index.js";
import type { Boot } from "./boot-state.js";
import type { InterfaceOption } from "./document.js";
import { canonicalName, type Interface, linesOf } from "./interfaces.js";
import { say } from "./messages.js";

/** The settings that an interface hands to resolvconf or systemd-resolved; none if it has no `dns-` option. */
export function convertDns({ done, draft }: Boot, iface: Interface): readonly DnsConfiguration[] {
  const options = iface.options.filter((option) => canonicalName(option).startsWith("dns-"));
  const [first] = options;
  if (first === undefined) return [];
  const lists = options.filter((option) => /^dns-nameservers?$/.test(canonicalName(option)));
  const dns = buildDns(first.name.source, {
    ...readDnsServers(lists.flatMap(wordsOf), parsePlainServer),
    search: linesOf({ options }, "dns-search")
      .flatMap(wordsOf)
      .map(({ value }) => value),
  });
  if (!done.has(iface.name.text)) return dnsOnLinks(dns, []);
  for (const { value, source } of distinctBy(dns.unread, (word) => formatSource(word.source)))
    draft.issues.push(say.badDnsServer(source, value));
  return dnsOnLinks(dns, [linkName(iface.link)]);
}

/** ifupdown has no comments after a value, but one does no harm in resolv.conf. */
function wordsOf({ value: { text, source } }: InterfaceOption): readonly DnsWord[] {
  const [list = ""] = text.split("#", 1);
  return (list.match(/\S+/g) ?? []).map((value) => ({ value, source }));
}
