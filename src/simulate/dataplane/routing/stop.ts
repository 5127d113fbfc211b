import type { Issue } from "#model/index.js";

/** The values of a hop's `rule` that code depends on. They appear in JSON output, so they must not change. @verbatim */
export const HOP_RULE = {
  notModelled: "not modelled",
  unreadFilter: "packet filter",
  noRoute: "no route",
  noNeighbour: "no neighbour",
  isolated: "isolated port",
  notLocal: "not local",
  neighbourCache: "neighbour cache",
  vxlan: "vxlan fdb",
  wireguard: "wireguard peer",
} as const;

/** The kernel drops the packet. */
export interface Dropped {
  readonly kind: "drop";
  readonly rule: string;
  readonly why: string;
}

/** The packet cannot be followed any further. */
export interface UnknownWay {
  readonly kind: "unknown";
  readonly why: string;
  /** `lease`, or the code of the issue that is to blame. */
  readonly cause?: string;
}

/** Stops at something that a reader could not model. */
export function stopAtIssue({ message, code }: Issue): UnknownWay {
  return { kind: "unknown", why: message, cause: code };
}

/** Stops at a rule of the kernel. */
export function drop(rule: string, why: string): Dropped {
  return { kind: "drop", rule, why };
}

/** Stops at a route or policy rule that discards the packet. */
export function dropRefused(type: string): Dropped {
  return drop(type, `a route or rule of type ${type} matches the destination`);
}

/** Stops where no route matches. */
export const NO_ROUTE = drop(HOP_RULE.noRoute, "no route to the destination");
