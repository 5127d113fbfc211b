import type { LinkName } from "#model/index.js";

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

/** DNS settings, and each interface's share of them. */
export interface DesiredDns extends DnsSettings {
  /** What they replace: the settings of the whole host, of some interfaces, or those that come or go with a lease. */
  readonly scope: "host" | "links" | "lease";
  readonly links: readonly LinkDns[];
}
