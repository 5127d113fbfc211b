import type { DeclaredAddress, DeclaredRoute, Placed } from "#formats/systemd/index.js";
import type { DynamicLink, Issue, LinkType, Source } from "#model/index.js";
import type { Family, Mac, Prefix } from "#model/ip/index.js";
import type { Fields } from "./fields.js";

/** The kinds of link under `network:`, by netplan's keys; lower links come first. */
export const DEVICE_KINDS = [
  "ethernets",
  "wifis",
  "modems",
  "virtual-ethernets",
  "dummy-devices",
  "bonds",
  "bridges",
  "vlans",
  "vrfs",
  "tunnels",
  "nm-devices",
] as const;
export type DeviceKind = (typeof DEVICE_KINDS)[number];

/** The daemon for which netplan writes a definition. */
export type Renderer = "networkd" | "NetworkManager";

/** All settings under one id, as written. */
export interface Definition {
  readonly kind: DeviceKind;
  readonly id: string;
  /** Where the id first appears. */
  readonly source: Source;
  readonly fields: Fields;
  readonly renderer: Renderer;
  /** It appeared once without `match`; from then on its id is the name to match, unless `match` gives another. */
  readonly isMatchedById: boolean;
}

/** The merged netplan files of one host; positions point into the file of each fact. */
export interface NetplanDocument {
  /** Empty if netplan rejects the files. */
  readonly devices: readonly NetplanDevice[];
  /** The default renderer, for links that no definition assigns to another. */
  readonly renderer: Placed<string> | null;
  readonly issues: readonly Issue[];
}

/** One link definition. */
export interface NetplanDevice extends Definition {
  readonly match: NetplanMatch | null;
  readonly setName: Placed<string> | null;
  readonly activation: "up" | "down" | "untouched";
  readonly mtu: Placed<number> | null;
  readonly mac: Placed<Mac> | null;
  readonly dynamic: readonly NetplanDynamic[];
  readonly addresses: readonly DeclaredAddress[];
  readonly routes: readonly DeclaredRoute[];
  readonly rules: readonly NetplanRule[];
  readonly ports: readonly Placed<string>[];
  readonly own: DeviceOwn;
}

/** Settings specific to one kind of link. */
export type DeviceOwn =
  | { readonly kind: "plain" }
  | { readonly kind: "bond"; readonly mode: string }
  | { readonly kind: "vlan"; readonly id: number; readonly lower: Placed<string> }
  | { readonly kind: "vrf"; readonly table: number }
  | (Omit<Extract<LinkType, { kind: "vxlan" }>, "lower"> & { readonly lower: Placed<string> | null })
  | { readonly kind: "tunnel"; readonly mode: string; readonly ends: string }
  | { readonly kind: "veth"; readonly peer: string };

/** The properties by which hardware is found. */
export interface NetplanMatch {
  readonly name: string | null;
  readonly mac: string | null;
  readonly drivers: readonly string[];
  readonly source: Source;
}

/** DHCP or link-local addressing. */
export type NetplanDynamic = Omit<DynamicLink, "link">;

/** A routing policy rule; null priority leaves the choice to the kernel. */
export interface NetplanRule {
  readonly family: Family;
  readonly from: Prefix | null;
  readonly to: Prefix | null;
  readonly table: number | null;
  readonly priority: number | null;
  readonly mark: number | null;
  readonly typeOfService: number | null;
  readonly source: Source;
}
