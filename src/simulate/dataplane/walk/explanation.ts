import type { Hook, HostId, LinkName, ServicePort, Source } from "#model/index.js";
import type { Carrying } from "./asked.js";

/** One step of an explanation: what a host did and by which rule of the kernel. */
export interface Hop {
  readonly host: HostId;
  readonly link: LinkName | null;
  readonly decision: "send" | "resolve" | "receive" | "forward" | "translate" | "accept" | "drop" | "unknown";
  readonly rule: string;
  readonly why: string;
  /** For an unknown path: `lease`, or the code of the responsible issue. Not in JSON output. */
  readonly cause?: string;
  /** The address that the host tried to resolve on its link, if there was no reply. */
  readonly unanswered?: string;
  /** If a firewall rule or policy decided: its location, and the packet as it saw it. */
  readonly filter?: FilterHop;
  /** With `filter`: equal for the same rule or policy on different hosts. Not in JSON output. */
  readonly ruleKey?: string;
}

/** An ICMP redirect: who sends it, and its line among the findings of the flow. */
export interface SentRedirect {
  readonly host: HostId;
  readonly text: string;
}

/** A firewall decision. */
interface FilterHop {
  readonly source: Source;
  readonly hook: Hook;
  readonly carrying: Carrying;
  /** Where the packet was going; missing for ICMP. */
  readonly port?: ServicePort;
  /** The packet was a neighbour solicitation or advertisement. */
  readonly isOfDiscovery?: true;
  /** The packet failed a reverse path test before this decision. */
  readonly failedReversePath?: true;
}

/** A hop over a device's unstated route, without the link and route that exist only in the model. */
export function asUnstated(hop: Omit<Hop, "host">): Omit<Hop, "host"> {
  const isRouted = hop.decision === "send" || hop.decision === "forward";
  return { ...hop, link: null, rule: isRouted ? "no stated route" : hop.rule };
}
