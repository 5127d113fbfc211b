import type { BootStep, DhcpRange, DynamicLink, Ipv6Daemon, Issue } from "#model/index.js";

/** A configuration under construction; owned by one call of a reader. */
export interface ConfigurationDraft {
  readonly steps: BootStep[];
  readonly dynamicLinks: DynamicLink[];
  readonly ipv6Daemons: Ipv6Daemon[];
  readonly dhcpRanges: DhcpRange[];
  readonly issues: Issue[];
}

/** An empty draft that starts with the issues of a parser. */
export function newDraft(issues: readonly Issue[]): ConfigurationDraft {
  return { steps: [], dynamicLinks: [], ipv6Daemons: [], dhcpRanges: [], issues: [...issues] };
}
