import { readFirewall } from "#formats/netfilter/index.js";
import { cached, type Host, iptablesOf, type LinkName, linkName } from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import { type FolderReading, readText } from "./reading.js";
import type { RawLink } from "./schema.js";

/** What is known about a host's firewalls, from its files and its links. `ipv6` is returned with its own. */
export function readPacketFilter(
  reading: FolderReading,
  folder: string,
  links: readonly RawLink[],
  ipv6: Host["ipv6"],
): Pick<Host, "firewall" | "filter" | "ipv6"> {
  const namesOf = (has: (details: NonNullable<RawLink["linkinfo"]>) => boolean): readonly LinkName[] =>
    links.flatMap(({ ifname, linkinfo }) => (has(linkinfo ?? {}) ? [linkName(ifname)] : []));
  const texts = new Map<string, string | null>();
  const readOnce = (name: string): string | null => {
    const text = readText(reading, `${folder}/${name}`, { hasComments: true });
    return text === "missing" ? null : text;
  };
  const shared = {
    folder,
    read: (name: string) => cached(texts, name, readOnce),
    links: namesOf(() => true),
    hairpinPorts: namesOf(({ info_slave_data: port }) => port?.hairpin === true),
    cache: reading.rules,
  };
  const readFor = (family: Family): Pick<Host, "firewall" | "filter"> => {
    const filteredBridges = namesOf(
      ({ info_data: bridge }) => bridge?.[`nf_call_${iptablesOf(family)}`] === 1,
    );
    return readFirewall({ ...shared, filteredBridges }, family);
  };
  const found = readFor(IPV4);
  if (found.filter !== undefined) reading.notes.push(found.filter.issue);
  return { ...found, ...(ipv6 && { ipv6: { ...ipv6, ...readFor(IPV6) } }) };
}
