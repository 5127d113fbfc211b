import type { Lease } from "./lease.js";
import type { KeyEntry } from "./topic.js";

/** Where a fact is written; line and column count from 1. A live snapshot's file has line 1 if no better position is known. */
export interface Source {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** `unmodelled` is input that was read but whose effect is not known: verdicts that depend on it are `unknown`. */
export type Severity = "error" | "warning" | "unmodelled";

/** Something to tell the operator about input, as data. */
export interface Issue {
  /** Stable kebab-case name, such as `uci/unknown-protocol`; the config format or rule comes before the slash. */
  readonly code: string;
  readonly severity: Severity;
  /** What was expected and what was found, in sentence case, values in backticks. */
  readonly message: string;
  readonly source: Source | null;
  /** What to do next. */
  readonly hint: string;
  /**
   * Which behaviour of a host it makes uncertain; missing: all of it. `packet-filter`: the outcome of packets that meet its rules.
   * `sizes`: how large a packet may be, but not where it goes. `route`: the outcome of packets that take one route. `rule`: of those
   * that depend on one rule, which reports that itself. `lease`: of those that take a route of `lease`. `forwarding`: of those that
   * arrive for other hosts on a link not known to forward. `input`: none; see `notRead`.
   */
  readonly concerns?: "packet-filter" | "route" | "rule" | "sizes" | "lease" | "forwarding" | "input";
  /** The input of another program that was not read. Not in JSON output. */
  readonly notRead?: NotRead;
  readonly lease?: Lease;
  /** The routes of the files that depend on `lease`, so that the host lacks them. Not in JSON output. */
  readonly routesOnLease?: readonly string[];
  /** It leaves IPv4 known, so a boot puts it into the IPv6 stack. Not in JSON output. */
  readonly isOfIpv6?: true;
  /** The values that code decides by, such as an option, a flag, a path or the kind of a refusal. Not in JSON output. */
  readonly about?: readonly string[];
  /** For a mistake in a change file or fleet file. Not in JSON output. */
  readonly entry?: KeyEntry;
  /** The input or module that was not read, as `noNetworkSettings` in the fleet file would name it. Not in JSON output. */
  readonly unread?: string;
  /** What is `unread` is known to have network settings. */
  readonly setsNetwork?: true;
}

/** An input that was not read, other than a host's network files and firewall. */
export interface NotRead {
  readonly input: "tunnel" | "pools" | "pod-network" | "vrrp" | "quorum" | "connections" | "scan";
  /** The hosts that it belongs to; missing: all. */
  readonly hosts?: readonly string[];
  /** A better source for the same facts was read, so no verdict depends on it. */
  readonly isSuperseded?: true;
  /** It is never modelled, or only a snapshot that was made by hand lacks it. So it stops nothing. */
  readonly isNote?: true;
}

/** Writes `file:line:column`. */
export function formatSource(source: Source): string {
  return `${source.file}:${source.line}:${source.column}`;
}

/** The issue that readers report for an MTU set on a single route: ip-route(8), `mtu`. */
export function routeMtuIssue(configFormat: string, mtu: string, source: Source): Issue {
  return {
    code: `${configFormat}/route-mtu`,
    severity: "unmodelled",
    concerns: "sizes",
    source,
    message: `The per-route MTU \`${mtu}\` is not modelled. It limits packet size, but does not affect routing.`,
    hint: "No action is needed. Full-size packets are checked against interface MTUs only.",
  };
}
