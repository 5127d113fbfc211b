import type { Ip, Mac, OfIpv6 } from "#model/ip/index.js";
import type { NoSession } from "../host-session.js";
import type { HostId } from "../identifiers.js";

/** How a host probes an address: with a small ping, a ping of a given size that must not be fragmented, or a TCP connection. */
export type Probe =
  | { readonly kind: "echo" }
  /** `bytes` is the length of the IP packet. */
  | { readonly kind: "full-size"; readonly bytes: number }
  | { readonly kind: "tcp"; readonly port: number };

/** A probe without its size. */
export type ProbeKind = Exclude<Probe, { readonly kind: "full-size" }> | { readonly kind: "full-size" };

/** The name of a probe. Events, diagnoses and the state of a watch store it, so it does not change. */
export function formatProbe(probe: ProbeKind): string {
  if (probe.kind === "tcp") return `TCP ${probe.port}`;
  return probe.kind === "echo" ? "ping" : "full-size ping";
}

/** Starts the stored name of a probe that was not sent. @verbatim */
export const SIMULATED = "simulated ";

/** Reads a stored name of a probe; an unknown one counts as a ping. */
export function parseProbe(name: string): ProbeKind {
  const port = /^TCP (\d+)$/.exec(name)?.[1];
  if (port !== undefined) return { kind: "tcp", port: Number(port) };
  return { kind: name.startsWith("full-size") ? "full-size" : "echo" };
}

/** One probe from one host to one address. */
export interface ProbedPair<To extends Ip = Ip> {
  readonly from: HostId;
  readonly to: To;
  readonly probe: Probe;
}

/** The probe's result, as seen by the sender. */
export interface MeasuredPair<To extends Ip = Ip> extends ProbedPair<To> {
  readonly observed: "delivered" | "lost" | "not-measured";
  /** What is known of a loss, or why it was not measured; empty where it was delivered. */
  readonly why: string;
  /** The ICMP error that came instead of a reply, as ping names it. Not stored. */
  readonly icmpError?: string;
  /** Set if a connection was refused. Not stored. */
  readonly isRefused?: true;
  /** Set if the sender had no session. Not stored. */
  readonly noSession?: NoSession;
}

/** What worked between hosts at one time. */
export interface Measurement {
  /** UTC, as `2026-11-23T03:15:00Z`. */
  readonly at: string;
  readonly pairs: readonly MeasuredPair[];
  /** Missing if there are none. */
  readonly ipv6?: OfIpv6<readonly MeasuredPair[]>;
}

/** A measurement without the pairs to some addresses, in both families. */
export function withoutTargets(measurement: Measurement, isLeftOut: (to: Ip) => boolean): Measurement {
  const keep = (pairs: readonly MeasuredPair[]) => pairs.filter(({ to }) => !isLeftOut(to));
  const { pairs, ipv6 } = measurement;
  return { ...measurement, pairs: keep(pairs), ...(ipv6 && { ipv6: keep(ipv6) }) };
}

/** Who answered ARP requests, and which programs on the hosts may have. */
export interface ArpAnswers {
  readonly heard: readonly ArpReplies[];
  /** The same for the addresses of LoadBalancer Services. Missing if none were asked for. */
  readonly ofServices?: readonly ArpReplies[] | undefined;
  readonly programs: readonly ArpProgram[];
  /** Read only if a virtual IP has no holder. */
  readonly kubeVips?: readonly KubeVipManifest[];
}

/** What one host has received for one address. */
export interface ArpReplies {
  readonly observer: HostId;
  readonly ip: Ip;
  readonly macs: readonly Mac[];
}

/** A file from which a host runs kube-vip. */
export interface KubeVipManifest {
  readonly host: HostId;
  readonly file: string;
  /** Its `vip_interface`; empty if it states none. */
  readonly link: string;
}

/** A process that may answer ARP. */
export interface ArpProgram {
  readonly host: HostId;
  readonly name: string;
  /** What its packet socket receives; missing if it is known only by its name. */
  readonly socket?: "arp" | "all";
  readonly isInPod?: true;
  /** The systemd service that runs it. `dependents` would stop with it. */
  readonly unit?: {
    readonly name: string;
    readonly startsAtBoot: boolean;
    readonly dependents: readonly string[];
  };
}
