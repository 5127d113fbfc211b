import type { Ip } from "#model/ip/index.js";
import type { Source } from "./issue.js";

/** Where a dnsmasq listens, and where it sends its DHCP clients for names. Interfaces are names or patterns. */
export interface StatedDnsmasq {
  /** `interface` and `listen-address`. Without either, it listens everywhere. */
  readonly links: readonly string[];
  readonly addresses: readonly string[];
  readonly exceptLinks: readonly string[];
  readonly noDhcpLinks: readonly string[];
  /** Whether it answers queries on port 53. */
  readonly servesDns: boolean;
  /** The DNS servers of each range whose tags decide them. `0.0.0.0` is the server itself. */
  readonly told: readonly { readonly client: Ip; readonly servers: readonly Ip[]; readonly source: Source }[];
}
