import type { ConfigurationTree, LinkName } from "#model/index.js";
import type { EditObstacle } from "./rewrites.js";
import { addEntries, dropEntry, type Section, type SectionEntry, setEntry } from "./sections.js";
import type { Proposal } from "./text.js";

/** DNS servers and search domains. Null leaves a list as it is, and an empty list removes it. */
export interface DnsSettings {
  readonly servers: readonly string[] | null;
  readonly search: readonly string[] | null;
}

/** The DNS settings of one interface. */
export interface LinkDns extends DnsSettings {
  readonly link: LinkName;
  /** Whether the servers of its lease are used too. Null leaves that as it is. */
  readonly usesLease: boolean | null;
}

/** Writes them in one config format. */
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
