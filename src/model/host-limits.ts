/** How much of one host is read; docs/limits.md#size-of-the-input. */
export interface HostLimits {
  /** Virtual links, and as many others. */
  readonly links: number;
  /** IPv4 routes of routing daemons, and as many others. */
  readonly routes: number;
  /** Policy rules, neighbours or forwarding entries in one file. */
  readonly entries: number;
}

/** Within these, a host takes seconds and less than 1 GiB. */
export const HOST_LIMITS: HostLimits = { links: 10_000, routes: 250_000, entries: 1_000_000 };
