import { type Ip, isIPv6, type Mac } from "#model/ip/index.js";
import type { LinkName } from "./identifiers.js";
import type { Source } from "./issue.js";
import { consecutiveRuns } from "./lists.js";
import { memoized } from "./memoized.js";

/** The MTU that Ethernet interfaces, bridges and bonds start with; include/uapi/linux/if_ether.h, ETH_DATA_LEN. */
export const DEFAULT_MTU = 1500;

/** What VXLAN adds: Ethernet, IPv4, UDP and VXLAN headers; RFC 7348, section 5. */
export const VXLAN_BYTES = 50;

/** The same for one tunnel: an outer IPv6 header has 20 bytes more. */
export function vxlanBytesOf(type: LinkType): number {
  return type.kind === "vxlan" && type.local !== null && isIPv6(type.local) ? VXLAN_BYTES + 20 : VXLAN_BYTES;
}

/** A network device. */
export interface Link {
  readonly name: LinkName;
  readonly type: LinkType;
  /** null if the link has no MAC address (loopback, tunnels). */
  readonly mac: Mac | null;
  /** The NIC's own MAC address, if the kernel reports it separately: under a bond, or if a setting has changed `mac`. */
  readonly permanentMac?: Mac;
  /** Bytes of payload. */
  readonly mtu: number;
  /** The largest MTU that a NIC's driver accepts. Only a collected snapshot shows it, and no comparison looks at it. */
  readonly maxMtu?: number;
  /** IFF_UP. */
  readonly isUp: boolean;
  /** IFF_LOWER_UP: frames can pass. */
  readonly hasCarrier: boolean;
  /** The bridge, bond or VRF that this link is a port of. */
  readonly master: LinkName | null;
  /** Whether this is an active port of its bond. Only a snapshot shows that, and it holds until a command makes the bond choose again. */
  readonly bondState?: "active" | "backup";
  /** IFF_NOARP: the link resolves no neighbours. */
  readonly isNoArp: boolean;
  /**
   * The VLANs of a port of a VLAN-aware bridge, or of such a bridge itself; missing where they are not known. Under another bridge they wait for
   * `vlan_filtering`, and are missing while they are the default ones.
   */
  readonly bridgeVlans?: PortVlans;
  /** Missing where all have the kernel's default. */
  readonly attributes?: LinkAttributes;
  /** A bridge or bond whose options were not printed: they are not compared. */
  readonly hasUnreadAttributes?: true;
  readonly source: Source | null;
}

/**
 * What else `ip -d -j link` prints of a link and is not the kernel's default, known to the model or not: `bond.miimon`, `bridge.stp_state`,
 * `bridge_slave.cost`, `link.txqlen`. Values are as commands spell them.
 */
export type LinkAttributes = Readonly<Record<string, string>>;

/** The VLANs that a bridge takes from and gives to one of its ports; bridge(8), `bridge vlan`. */
export interface PortVlans {
  /** The VLAN of frames that come in without a tag, or null: they are dropped. */
  readonly pvid: number | null;
  /** VLANs whose frames leave without a tag. */
  readonly untagged: readonly number[];
  readonly tagged: readonly number[];
}

export type LinkType =
  | { readonly kind: "loopback" }
  /** A physical port, veth, tap, or macvlan in bridge mode: a plain leg on a segment. */
  | { readonly kind: "ethernet" }
  | { readonly kind: "bridge"; readonly isVlanAware: boolean }
  | { readonly kind: "vlan"; readonly id: number; readonly lower: LinkName }
  | { readonly kind: "bond"; readonly mode: string }
  | { readonly kind: "dummy" }
  | {
      readonly kind: "vxlan";
      readonly id: number;
      readonly local: Ip | null;
      readonly lower: LinkName | null;
      /** UDP destination port; 8472 for flannel. */
      readonly port: number;
      readonly isLearning: boolean;
    }
  /** Its own routes and those of its ports are in this table. */
  | { readonly kind: "vrf"; readonly table: number }
  /** Known to be there, not modelled (`wireguard`, `tun`, a `vrf` of unknown table, ...): its traffic is `unknown`. */
  | { readonly kind: "other"; readonly name: string };

const keyOfVlans = memoized(
  ({ pvid, untagged, tagged }: PortVlans): string =>
    `${pvid}/${consecutiveRuns(untagged)}/${consecutiveRuns(tagged)}`,
);

/** A short key for the VLANs of a port, which are sets, and may be thousands. */
export function vlansKey(vlans: PortVlans | undefined): string {
  if (vlans === undefined) return "";
  return keyOfVlans(vlans);
}
