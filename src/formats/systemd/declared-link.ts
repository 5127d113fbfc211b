import type {
  Address,
  LinkAttributes,
  LinkName,
  LinkType,
  Operation,
  PortVlans,
  Route,
  Rule,
  Scope,
  Source,
} from "#model/index.js";
import type { Family, Ip, Mac, Prefix } from "#model/ip/index.js";

/** A value and its source location. */
export interface Placed<T> {
  readonly value: T;
  readonly source: Source;
}

/** One link as declared in any config format: what systemd-networkd would do to it. */
export interface DeclaredLink {
  readonly name: LinkName;
  /** The name of the unit that configures this link at boot, for `BootStep.unit`. */
  readonly unit: string;
  readonly source: Source;
  /** The type of a link that the boot creates, or null for hardware that is there already. */
  readonly created: LinkType | null;
  /** Bytes of payload, or null where it is not set. */
  readonly mtu: Placed<number> | null;
  readonly mac: Placed<Mac> | null;
  /** The bridge, bond or VRF that it becomes a port of. */
  readonly master: Placed<LinkName> | null;
  readonly activation: "up" | "down" | "untouched";
  /** Whether networkd configures it: a .network file matches it and does not leave it unmanaged. */
  readonly isManaged: boolean;
  readonly sysctls: readonly DeclaredSysctl[];
  readonly addresses: readonly Address[];
  readonly routes: readonly Route[];
  /** networkd treats every gateway as on-link, and the config format cannot override that. */
  readonly hasGatewaysOnLink?: boolean;
  /** The initial VLANs of a VLAN-aware bridge; missing if the VLANs of its ports are unknown. */
  readonly bridgeVlans?: PortVlans;
  /** The options that it is created with. */
  readonly attributes?: LinkAttributes;
  /** Its options and VLANs as a port, its neighbours and its forwarding entries. */
  readonly entries?: readonly Placed<Operation>[];
}

/** All that the configuration of one host declares. */
export interface DeclaredHost {
  readonly links: readonly DeclaredLink[];
  readonly rules: readonly DeclaredRule[];
  readonly sysctls: DeclaredLink["sysctls"];
}

/** An address of a link; networkd fills in missing fields. */
export interface DeclaredAddress
  extends Pick<Address, "ip" | "length">,
    Partial<Pick<Address, "peer" | "hasNoPrefixRoute" | "isDeprecated">> {
  /** `none` stands for `Broadcast=no`. */
  readonly broadcast?: Ip | "default" | "none";
  readonly scope?: Scope | null;
  readonly source: Source;
}

/** A route of a link; networkd fills in missing or null fields. */
export interface DeclaredRoute
  extends Partial<
    Pick<Route, "gateway" | "isOnlink" | "metric" | "type" | "preferredSource" | "protocol" | "nextHops">
  > {
  readonly destination: Prefix;
  /** A link other than its own: the first next hop of a multipath route may name one. */
  readonly viaLink?: string | null;
  readonly table?: number | null;
  readonly scope?: Scope | null;
  readonly source: Source;
}

/** A rule with its family. */
export type DeclaredRule<Value = Rule> = Placed<Value> & {
  readonly family: Family;
  /** networkd chooses its priority. */
  readonly isUnranked?: true;
};

/** A sysctl; without a family it is one of IPv4. */
export interface DeclaredSysctl extends Placed<{ readonly key: string; readonly value: number }> {
  readonly family?: Family;
  /** No line names it. */
  readonly isHabit?: true;
}
