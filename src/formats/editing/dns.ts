import {
  type ConfigurationTree,
  type DnsConfiguration,
  distinctBy,
  formatSource,
  grouped,
} from "#model/index.js";
import { findIps, formatIp, type Ip } from "#model/ip/index.js";
import type { LinkDns } from "./desired-dns.js";
import type { EditObstacle } from "./rewrites.js";
import { addEntries, dropEntry, type Section, type SectionEntry, setEntry } from "./sections.js";
import { offsetOf, type Proposal, type Splice } from "./text.js";

/** Writes the DNS settings of one interface in one config format. */
export type DnsWriter = (tree: ConfigurationTree, path: string, dns: LinkDns) => Proposal | EditObstacle;

/** Replaces the `old` entries with one, or with none if the value is empty. Does nothing if the value is undefined. */
export function replaceEntries(
  section: Section,
  old: readonly SectionEntry[],
  key: string,
  value: string | undefined,
): Proposal {
  if (value === undefined) return [];
  if (value === "") return old.flatMap(dropEntry);
  const kept = old.findLast((entry) => entry.key === key && entry.valueSource !== null);
  return [
    ...old.filter((entry) => entry !== kept).flatMap(dropEntry),
    ...(kept === undefined ? addEntries(section, { [key]: value }) : setEntry(kept, value)),
  ];
}

/** Gives renumbered servers their new addresses, in any config format. Ports, interfaces and names stay. */
export function renumberDnsServers(
  tree: ConfigurationTree,
  dns: readonly DnsConfiguration[],
  moves: ReadonlyMap<Ip, Ip>,
): readonly Splice[] {
  const lists = dns.flatMap(({ servers }) => grouped(servers, ({ source }) => formatSource(source)));
  const splices = lists
    .filter((servers) => servers.some(({ ip }) => moves.has(ip)))
    .flatMap((servers) => {
      const { source } = servers[0];
      const text = tree.read(source.file) ?? "";
      const offset = offsetOf(text, source) ?? text.length;
      const written = findIps(text.slice(offset));
      return servers.flatMap(({ ip }, index) => {
        const to = moves.get(ip);
        const match = written[index];
        // The addresses of a list are the next ones in its file, unless it is computed.
        if (to === undefined || match?.ip !== ip) return [];
        const start = offset + match.start;
        return { path: source.file, start, end: start + match.text.length, text: formatIp(to) };
      });
    });
  // One line may configure several interfaces.
  return distinctBy(splices, ({ path, start }) => `${start} ${path}`);
}
