import { readFirewall } from "#formats/netfilter/index.js";
import { type Host, iptablesOf, type LinkName, linkName } from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { type FolderReading, readText } from "./reading.js";
import type { RawLink } from "./schema.js";

/** What is known about a host's firewall for one family, from its files and from the host's links. */
export function readPacketFilter(
  reading: FolderReading,
  folder: string,
  links: readonly RawLink[],
  family: Family = IPV4,
): Pick<Host, "firewall" | "filter"> {
  const namesOf = (has: (details: NonNullable<RawLink["linkinfo"]>) => boolean): readonly LinkName[] =>
    links.flatMap(({ ifname, linkinfo }) => (has(linkinfo ?? {}) ? [linkName(ifname)] : []));
  const found = readFirewall(
    {
      folder,
      read: (name) => {
        const text = readText(reading, `${folder}/${name}`, { hasComments: true });
        return text === "missing" ? null : text;
      },
      links: namesOf(() => true),
      filteredBridges: namesOf(({ info_data: bridge }) => bridge?.[`nf_call_${iptablesOf(family)}`] === 1),
      hairpinPorts: namesOf(({ info_slave_data: port }) => port?.hairpin === true),
      cache: reading.rules,
    },
    family,
  );
  if (found.filter !== undefined && family === IPV4) reading.notes.push(found.filter.issue);
  return found;
}
