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
  /** `domain`, in which it knows its DHCP clients. */
  readonly domains: readonly string[];
  /** Whether it answers from `/etc/hosts`, and also with its domain after a short name there. */
  readonly hostsFile: "none" | "plain" | "expanded";
  /** It has names from other files, or forwards some domains. */
  readonly hasMoreNames: boolean;
  /** The options of each range whose tags decide its DNS servers. */
  readonly told: readonly RangeOptions[];
}

/** What any client of a range gets. `0.0.0.0` is the server itself. */
interface RangeOptions {
  readonly client: Ip;
  readonly servers: readonly Ip[];
  /** Missing if the tags do not decide them, or if classless routes replace them. */
  readonly routers?: readonly Ip[];
  /** The default gateways among those routes. */
  readonly gateways?: readonly Ip[];
  readonly search: readonly string[];
  readonly source: Source;
}
