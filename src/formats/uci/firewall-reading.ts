import type { RuleDraft } from "#formats/netfilter/index.js";
import type { Cidr, Family } from "#model/ip/index.js";
import type { UciSection } from "./document.js";

/** One reading of /etc/config/firewall, for one family. */
export interface Fw4 {
  readonly draft: RuleDraft;
  readonly family: Family;
  readonly networks: ReadonlyMap<string, NetworkFacts>;
  readonly zones: ReadonlyMap<string, FirewallZone>;
  /** The side of each dimension; null for a set whose members the file does not give. */
  readonly sets: ReadonlyMap<string, readonly string[] | null>;
}

/** What netifd tells fw4 of an interface. */
export interface NetworkFacts {
  readonly link: string;
  readonly addresses: readonly Cidr[];
  /** Its own `option zone`, or empty. */
  readonly zone: string;
}

/** A zone with the tests for packets from and to it; one without members has none. */
export interface FirewallZone {
  readonly name: string;
  readonly section: UciSection;
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly addresses: readonly Cidr[];
}
