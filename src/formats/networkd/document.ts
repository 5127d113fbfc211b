import type {
  DeclaredAddress,
  DeclaredIpv6,
  DeclaredRoute,
  Placed,
  UnrankedRule,
} from "#formats/systemd/index.js";
import type { IPv4, Mac } from "#ip/index.js";
import type { LinkType, Source } from "#model/index.js";

/** What the files of one host say, each kind in the order of the file names. */
export interface Documents {
  readonly networks: readonly NetworkDocument[];
  readonly netdevs: readonly NetdevDocument[];
  readonly links: readonly LinkDocument[];
}

/** What is known of a host beside the files that are read. */
export interface Surroundings {
  /** Whether all files of the host are there, so that a missing one is worth a word. */
  readonly isFolder: boolean;
  /** Links that something else configures. */
  readonly otherLinks: readonly string[];
}

/** What a `.link` file sets on the one link that it names. */
export interface LinkDocument {
  readonly name: Placed<string>;
  readonly isRenamed: boolean;
  readonly mtu: Placed<number> | null;
  readonly mac: Placed<Mac> | null;
}

/** What one `.network` file with its drop-ins says; it may be for several links. */
export interface NetworkDocument {
  /** The file's own name. */
  readonly name: string;
  readonly source: Source;
  readonly match: NetworkMatch;
  readonly isUnmanaged: boolean;
  readonly activation: "up" | "down" | "untouched";
  readonly mtu: Placed<number> | null;
  readonly mac: Placed<Mac> | null;
  readonly master: Placed<string> | null;
  /** Links that stand on this one: VLAN, VXLAN, MACVLAN. */
  readonly stacked: readonly Placed<string>[];
  readonly addresses: readonly DeclaredAddress[];
  readonly routes: readonly DeclaredRoute[];
  readonly rules: readonly Placed<UnrankedRule>[];
  readonly dynamic: readonly Placed<string>[];
  /** The metric of the routes that DHCP gives, or null where networkd chooses. */
  readonly dhcpMetric: number | null;
  /** `conf.LINK.KEY` values, with the key alone. */
  readonly linkSysctls: readonly Placed<{ readonly key: string; readonly value: number }>[];
  readonly isForwarding: Placed<boolean> | null;
  readonly pool: DhcpPool | null;
  readonly ipv6: readonly DeclaredIpv6[];
}

/** Which links a file is for. */
export interface NetworkMatch {
  /** Shell globs; empty where `Name=` is not set. */
  readonly names: readonly Placed<string>[];
  readonly isInverted: boolean;
  /** What else must hold, as text for a message; empty where only names are matched. */
  readonly others: readonly Placed<string>[];
  readonly source: Source;
}

/** The pool of a link's DHCP server; 0 stands for networkd's own choice. */
export interface DhcpPool {
  readonly offset: number;
  readonly size: number;
  readonly server: { readonly ip: IPv4; readonly length: number } | null;
  readonly source: Source;
}

/** What one `.netdev` file says. */
export interface NetdevDocument {
  readonly name: string;
  readonly kind: string;
  readonly source: Source;
  readonly mtu: Placed<number> | null;
  readonly mac: Placed<Mac> | null;
  readonly own: NetdevOwn;
}

/** What a kind of link has of its own. */
export type NetdevOwn =
  | { readonly kind: "ready"; readonly type: LinkType }
  /** Created only when a `.network` file names it on its lower link. */
  | { readonly kind: "vlan"; readonly id: number }
  | { readonly kind: "macvlan" }
  | {
      readonly kind: "vxlan";
      readonly type: Extract<LinkType, { kind: "vxlan" }>;
      readonly isIndependent: boolean;
    }
  | { readonly kind: "vrf"; readonly table: number }
  | { readonly kind: "veth"; readonly peer: string }
  | { readonly kind: "incomplete" };
