import type { Ip } from "#model/ip/index.js";
import type { ServicePort } from "./firewall.js";

/** What a host's sockets and connection tracking showed when it was read, in both families. */
export interface Traffic {
  readonly connections: readonly UsedConnection[];
  readonly listeners: readonly Listener[];
  /** The connections whose `peer` is a public machine outside the fleet. No snapshot stores them, so only a run has them. */
  readonly withPublic?: readonly (UsedConnection & { readonly peer: Ip })[] | undefined;
  /** How many connections are not listed: those with a public peer or between other machines, and those past the limit, except for pods' within the fleet. */
  readonly unlisted: {
    readonly public: number;
    readonly overLimit: number;
    /** The entries of connection tracking, if the host could not list them. */
    readonly unread?: number | undefined;
  };
}

/** The answered connections from one address to one port of another. */
export interface UsedConnection {
  /** `out`: the host dialled. `in`: it was dialled. `through`: it forwards them, as for a pod or a guest. */
  readonly direction: "out" | "in" | "through";
  /** Before any source NAT. */
  readonly client: Ip;
  /** After any destination NAT, like `port`. */
  readonly server: Ip;
  readonly port: ServicePort;
  /** What a client elsewhere has connected to, if this host translates that. Older snapshots lack it. */
  readonly dialled?: { readonly ip: Ip; readonly port: number } | undefined;
  readonly count: number;
  /** All had ended when the host was read. Older snapshots do not say. */
  readonly hasEnded?: true | undefined;
  /** `login`: Pointsman has logged in this way. `session`: the SSH session in which Pointsman itself runs. */
  readonly wayIn?: "login" | "session" | undefined;
}

/** A socket that waits for other hosts. */
export interface Listener {
  /** null: every address of the host. */
  readonly address: Ip | null;
  readonly port: ServicePort;
}
