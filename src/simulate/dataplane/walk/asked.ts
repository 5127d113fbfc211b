import type { LinkName } from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";

/** What the packet in hand is to those who look at it; `tunnel`: it carries another one, `error`: it speaks of one. */
export type Carrying = "request" | "reply" | "tunnel" | "error";

/**
 * One packet at one host whose packet filters nobody knows. `own`: from the host to itself; `out`: its own packet leaves; `in`: for the host,
 * or dropped there; `forward`: handed on; `bridge`: a frame goes through ports of the host's bridges.
 */
export interface Question {
  readonly host: number;
  /** The state in which it was asked. */
  readonly state: CompiledHost;
  readonly hook: "own" | "out" | "in" | "forward" | "bridge";
  readonly carrying: Carrying;
  readonly source: IPv4;
  readonly destination: IPv4;
  readonly incoming: CompiledLink | null;
  readonly outgoing: CompiledLink | null;
  /** Whom it is handed to, where it leaves. */
  readonly nextHop: IPv4 | null;
  /** Ports of bridges, in the order of the frame's way. */
  readonly ports: readonly LinkName[];
  /** The source that `MASQUERADE` would give the packet; null where it would change nothing, or is not followed. */
  readonly offered: IPv4 | null;
  /** The filters are taken to do so. */
  readonly isTranslated: boolean;
  /** The rule that is not understood, or the file that is missing. */
  readonly reason: string;
  /** What more a rule that was read can see of the packet. */
  readonly seen?: string;
  /** Where all that may come of it is known and followed: which of that it is, 0 being one that lets the packet pass. */
  readonly answer?: number;
}

/** Whether anything may come of it. */
export function isOpen({ answer }: Question): boolean {
  return answer === undefined;
}

/** A request whose source a host has changed. */
export interface Translation {
  readonly host: number;
  readonly source: IPv4;
  readonly masquerade: IPv4;
  readonly destination: IPv4;
}
