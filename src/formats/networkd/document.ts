import type {
  DeclaredAddress,
  DeclaredRoute,
  DeclaredRule,
  DeclaredSysctl,
  Placed,
  UnrankedRule,
} from "#formats/systemd/index.js";
import type {
  DnsConfiguration,
  DynamicLink,
  HostFacts,
  Ipv6Daemon,
  Ipv6Switch,
  LinkAttributes,
  LinkType,
  Source,
} from "#model/index.js";
import type { Family, Ip, Mac } from "#model/ip/index.js";

/** One host's parsed files, each kind in file name order. */
export interface Documents {
  readonly networks: readonly NetworkDocument[];
  readonly netdevs: readonly NetdevDocument[];
  readonly links: readonly LinkDocument[];
  /** `IPv4Forwarding=` and `IPv6Forwarding=` of networkd.conf(5). */
  readonly forwarding: Readonly<Record<Family["name"], Placed<boolean> | null>>;
}

/** What is known about a host apart from the files being read. */
export interface UnitSurroundings {
  /** Whether all the host's files are present, so that a link that none of them creates does not exist. */
  readonly isFolder: boolean;
  /** Links that something else configures. */
  readonly otherLinks: readonly string[];
  /** Its ports and versions; absent if the files are read without a host. */
  readonly host?: HostFacts | undefined;
}

/** One shell glob of a list in `[Match]`. */
export interface MatchPattern extends Placed<string> {
  readonly isInverted: boolean;
}

/** Which links a file applies to; every non-empty list must match. */
export interface UnitMatch {
  /** `Name=`, or `OriginalName=` of a `.link` file. */
  readonly names: readonly MatchPattern[];
  /** The literal names, and the patterns. */
  readonly exactNames: ReadonlySet<string>;
  readonly globs: readonly MatchPattern[];
  readonly drivers: readonly MatchPattern[];
  readonly types: readonly MatchPattern[];
  readonly kinds: readonly MatchPattern[];
  readonly macs: readonly Placed<Mac>[];
  readonly permanentMacs: readonly Placed<Mac>[];
  /** Other conditions, which the fleet file cannot answer, as text for a message. */
  readonly others: readonly Placed<string>[];
  readonly isForWireless: boolean;
  readonly isForHardware: boolean;
  readonly source: Source;
}

/** The settings that a `.link` file applies to matching links. */
export interface LinkDocument {
  readonly source: Source;
  readonly match: UnitMatch;
  readonly name: Placed<string> | null;
  /** Whether `NamePolicy=` comes before `Name=`. */
  readonly hasNamePolicy: boolean;
  readonly alternativeNames: readonly string[];
  readonly mtu: Placed<number> | null;
  readonly mac: Placed<Mac> | null;
}

/** A link that a `.network` file names, with the key that names it. */
export interface NamedLink extends Placed<string> {
  readonly key: string;
}

/** An address with the metric of its prefix route. */
export interface NetworkAddress extends DeclaredAddress {
  readonly metric?: number;
}

/** The settings of one `.network` file and its drop-ins; it may match several links. */
export interface NetworkDocument {
  /** The file's own name. */
  readonly name: string;
  readonly source: Source;
  readonly match: UnitMatch;
  readonly isUnmanaged: boolean;
  readonly activation: "up" | "down" | "untouched";
  readonly needsCarrier: boolean;
  readonly mtu: Placed<number> | null;
  readonly mac: Placed<Mac> | null;
  readonly ipv6Switches: readonly Omit<Ipv6Switch, "link">[];
  readonly master: NamedLink | null;
  /** Its options as the port of a bridge. */
  readonly portAttributes: LinkAttributes;
  /** `PrimarySlave=`. */
  readonly isPrimaryPort: boolean;
  /** Links stacked on this one. */
  readonly stacked: readonly NamedLink[];
  readonly addresses: readonly NetworkAddress[];
  readonly routes: readonly DeclaredRoute[];
  /** Routes via a lease's router, `Gateway=_dhcp4`. */
  readonly leasedRoutes: readonly DeclaredRoute[];
  readonly rules: readonly DeclaredRule<UnrankedRule>[];
  readonly dynamic: readonly Omit<DynamicLink, "link">[];
  /** `conf.LINK.KEY` values, with the key alone. */
  readonly linkSysctls: readonly DeclaredSysctl[];
  readonly forwarding: Readonly<Record<Family["name"], Forwarding>>;
  readonly server: DhcpServer | null;
  readonly vlans: BridgeVlans | null;
  /** One without a MAC address is a proxy entry. */
  readonly neighbours: readonly Placed<{ readonly ip: Ip; readonly mac: Mac | null }>[];
  /** Where a VXLAN link sends frames. */
  readonly remotes: readonly Remote[];
  readonly dns: readonly DnsConfiguration[];
  /** With one that `listens`, whether or not the link does. */
  readonly ipv6Daemons: readonly Omit<Ipv6Daemon, "link">[];
}

/** The remote end of a VXLAN link for one MAC address, or for all if the address is zero. */
export type Remote = Placed<{ readonly ip: Ip; readonly mac: Mac }>;

/** The forwarding settings of a `.network` file for one family. */
export interface Forwarding {
  /** Where `IPForward=` is on. */
  readonly ofHost: Source | null;
  /** `IPv4Forwarding=` or `IPv6Forwarding=`. */
  readonly ofLink: Placed<boolean> | null;
  /** Where `IPMasquerade=` is on. */
  readonly masquerade: Source | null;
}

/** `[BridgeVLAN]`; ranges are first and last. */
export interface BridgeVlans {
  readonly tagged: readonly (readonly [number, number])[];
  readonly untagged: readonly (readonly [number, number])[];
  readonly pvid: number | "none" | "kept";
  readonly source: Source;
}

/** The DHCP server of a link; in its pool 0 stands for networkd's own choice. */
export interface DhcpServer {
  readonly offset: number;
  readonly size: number;
  readonly address: DeclaredAddress | null;
  /** The router that it advertises. */
  readonly router: Ip | "itself" | "none";
  readonly sendsRoutes: boolean;
  readonly leases: readonly Placed<{ readonly ip: Ip; readonly mac: Mac }>[];
  readonly source: Source;
}

/** The settings of one `.netdev` file. */
export interface NetdevDocument {
  readonly name: string;
  readonly kind: string;
  readonly source: Source;
  readonly mtu: Placed<number> | null;
  readonly mac: Placed<Mac> | null;
  /** The key with which the lower link's `.network` file must name it; null if it is created independently. */
  readonly stackedBy: string | null;
  readonly own: NetdevOwn;
  readonly attributes: LinkAttributes;
}

/** Settings specific to one kind of link. */
export type NetdevOwn =
  | { readonly kind: "ready"; readonly type: LinkType }
  | { readonly kind: "bridge"; readonly isVlanAware: boolean; readonly defaultPvid: number | null }
  | { readonly kind: "vlan"; readonly id: number }
  | {
      readonly kind: "vxlan";
      readonly type: Extract<LinkType, { kind: "vxlan" }>;
      readonly remote: Remote | null;
    }
  | { readonly kind: "wireguard"; readonly routes: readonly DeclaredRoute[] }
  | { readonly kind: "vrf"; readonly table: number }
  | { readonly kind: "veth"; readonly peer: string }
  | { readonly kind: "incomplete" };
