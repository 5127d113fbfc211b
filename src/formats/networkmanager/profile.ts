import type { Placed } from "#formats/systemd/index.js";
import type { DnsConfiguration, Issue, LinkAttributes, Route, Rule, Source } from "#model/index.js";
import type { Cidr, Ip, Mac } from "#model/ip/index.js";

/** One profile that NetworkManager accepts, as it has normalised it. */
export interface Profile {
  readonly id: string;
  readonly uuid: Placed<string> | null;
  /** `connection.stable-id` and `ipv6.addr-gen-mode`, as they are written. */
  readonly stableId: string | null;
  readonly addressMode: string | null;
  readonly source: Source;
  /** By its short name: `ethernet`, `wifi`, `bridge`. */
  readonly type: string;
  readonly name: string | null;
  readonly device: ProfileDevice;
  readonly match: ProfileMatch;
  /** Why it is not activated automatically at boot; null if it is. */
  readonly whyNotAtBoot: string | null;
  readonly priority: number;
  readonly isForSeveral: boolean;
  /** It activates all its ports, also those without `autoconnect`. */
  readonly takesPorts: boolean;
  /** The name or UUID of its bridge or bond. */
  readonly controller: Placed<string> | null;
  readonly mtu: Placed<number> | null;
  readonly clonedMac: Placed<Mac> | null;
  /** The options that its link is created with, and those that it has as the port of a bridge. */
  readonly attributes: LinkAttributes;
  readonly portAttributes: LinkAttributes;
  readonly portVlans: readonly Placed<VlanRange>[];
  readonly ipv4: IpSetting;
  readonly ipv6: IpSetting;
  /** The zone of firewalld for its link; null stands for the default zone. */
  readonly zone: Placed<string> | null;
  /** `connection.dns-over-tls` is 2, which allows no plain queries. */
  readonly needsDnsOverTls: boolean;
  /** Whether IPv6 takes one of the automatic metrics; `perhaps` if that depends on a router. */
  readonly ipv6Metric: "counted" | "perhaps" | "none";
  /** Unmodelled settings, which matter only if the profile is active. */
  readonly gaps: readonly Issue[];
}

/** The device that a profile needs or creates. */
export type ProfileDevice =
  | { readonly kind: "ethernet" | "wifi" | "loopback" | "dummy" | "vpn" | "other" }
  | { readonly kind: "dialled"; readonly protocol: "pppoe" | "modem"; readonly parent: string | null }
  | { readonly kind: "bond"; readonly mode: string }
  | { readonly kind: "vlan"; readonly id: number; readonly parent: Placed<string> | null }
  | { readonly kind: "wireguard"; readonly networks: readonly Placed<Cidr>[] }
  | {
      readonly kind: "bridge";
      readonly isVlanAware: boolean;
      readonly defaultVlan: number;
      readonly vlans: readonly Placed<VlanRange>[];
    };

/** Conditions on a NIC other than its name. */
export interface ProfileMatch {
  readonly mac: Mac | null;
  readonly excludedMacs: readonly Mac[];
  /** Patterns with their prefix operators: nm-settings(5), `match`. */
  readonly names: readonly string[];
  readonly drivers: readonly string[];
  /** It matches on something that the fleet does not record: a bus path or the kernel command line. */
  readonly isOpen: boolean;
}

/** VLANs of a bridge or of its port. */
export interface VlanRange {
  readonly vlan: number;
  readonly lastVlan: number;
  readonly isPvid: boolean;
  readonly isUntagged: boolean;
}

/** The setting `ipv4` or `ipv6`. */
export interface IpSetting {
  readonly method: Placed<string>;
  readonly dns: DnsConfiguration;
  readonly addresses: readonly Placed<Cidr>[];
  readonly gateway: Placed<Ip> | null;
  readonly routes: readonly ProfileRoute[];
  readonly rules: readonly Placed<Rule>[];
  readonly metric: number | null;
  readonly table: number | null;
  readonly takesLeasedDefault: boolean;
  readonly forwarding: Placed<number> | null;
}

/** A static route; null fields are inherited from its profile. */
export interface ProfileRoute
  extends Pick<Route, "destination" | "gateway" | "type" | "isOnlink" | "preferredSource"> {
  readonly metric: number | null;
  readonly table: number | null;
  readonly scope: Route["scope"] | null;
  readonly source: Source;
}
