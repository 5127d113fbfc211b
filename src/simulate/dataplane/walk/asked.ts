import type { LinkName } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";

/** The role of the current packet: a `tunnel` packet carries another one, and an `error` reports on one. */
export type Carrying = "request" | "reply" | "tunnel" | "error";

/**
 * One packet at a host whose firewall is unknown. `own`: from the host to itself; `out`: locally generated and leaving; `in`: for the
 * host, or dropped there; `forward`: forwarded; `bridge`: a frame that crosses the host's bridge ports.
 */
export interface Question {
  readonly host: number;
  /** The state in which it was asked. */
  readonly state: CompiledHost;
  readonly hook: "own" | "out" | "in" | "forward" | "bridge";
  readonly carrying: Carrying;
  readonly source: Ip;
  readonly destination: Ip;
  readonly incoming: CompiledLink | null;
  readonly outgoing: CompiledLink | null;
  /** The next hop, if the packet leaves. */
  readonly nextHop: Ip | null;
  /** Bridge ports, in path order. */
  readonly ports: readonly LinkName[];
  /** The source that `MASQUERADE` would give the packet; null if it would change nothing, or is not explored. */
  readonly offered: Ip | null;
  /** The firewall is assumed to masquerade it. */
  readonly isTranslated: boolean;
  /** The rule that is not understood, or the file that is missing. */
  readonly reason: string;
  /** Further packet details that a rule that was read can see. */
  readonly seen?: string;
  /** If all possible outcomes are known and explored, the index of this one. 0 lets the packet pass. */
  readonly answer?: number;
}

/** Whether any outcome is possible. */
export function isOpen({ answer }: Question): boolean {
  return answer === undefined;
}

/** A request whose source a host has changed. */
export interface Translation {
  readonly host: number;
  readonly source: Ip;
  readonly masquerade: Ip;
  readonly destination: Ip;
}
