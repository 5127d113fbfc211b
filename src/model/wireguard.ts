import type { Ip, Prefix } from "#model/ip/index.js";
import type { LinkName } from "./identifiers.js";

/** A link of WireGuard, without its secrets. */
export interface WireguardLink {
  readonly name: LinkName;
  /** The public key. */
  readonly key: string;
  readonly port: number;
  /** The mark of its outer packets. */
  readonly mark: number;
  readonly peers: readonly WireguardPeer[];
}

export interface WireguardPeer {
  readonly key: string;
  /** Older snapshots show one for every peer. */
  readonly hasPresharedKey: boolean;
  /** Where its last packet came from; null: it has to send first. */
  readonly endpoint: { readonly address: Ip; readonly port: number } | "ipv6" | null;
  /** `PersistentKeepalive`: packets go to it all the time. */
  readonly isKeptAlive: boolean;
  /** The destinations routed to it, and the sources accepted from it. */
  readonly allowed: readonly Prefix[];
}
