import type { Hook, HostId, LinkName, ServicePort, Source } from "#model/index.js";
import type { Carrying } from "./asked.js";

/** One step of an explanation: what a host did and by which rule of the kernel. */
export interface Hop {
  readonly host: HostId;
  readonly link: LinkName | null;
  readonly decision: "send" | "resolve" | "receive" | "forward" | "translate" | "accept" | "drop" | "unknown";
  readonly rule: string;
  readonly why: string;
  /** Of an unknown way: `lease`, or the code of the issue that is to blame. Not in JSON output. */
  readonly cause?: string;
  /** The address that the host asked for on its link, where nobody answered. */
  readonly unanswered?: string;
  /** Where a rule or policy of a packet filter decided: its place, and the packet as it saw it. */
  readonly filter?: FilterHop;
}

/** An ICMP redirect: who sends it, and its line among the findings of the flow. */
export interface SentRedirect {
  readonly host: HostId;
  readonly text: string;
}

/** A decision of a packet filter. */
interface FilterHop {
  readonly source: Source;
  readonly hook: Hook;
  readonly carrying: Carrying;
  /** Where the packet was going; missing for ICMP. */
  readonly port?: ServicePort;
  /** On its way to this decision the packet failed a test of its reverse path. */
  readonly failedReversePath?: true;
}

/** A hop on the way of a device that nobody has stated, without the link and the route that only the model has. */
export function asUnstated(hop: Omit<Hop, "host">): Omit<Hop, "host"> {
  const isRouted = hop.decision === "send" || hop.decision === "forward";
  return { ...hop, link: null, rule: isRouted ? "no stated route" : hop.rule };
}
