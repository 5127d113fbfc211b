import type { LinkName } from "./identifiers.js";

/**
 * One IPv6 value that a platform's tool sets in the kernel for a link. Addresses are in RFC 5952 form, so equal addresses have equal
 * text.
 */
type Ipv6Value = Ipv6Address | Ipv6Route | Ipv6Sysctl;

/** A value with its link. */
export type Ipv6Setting = Ipv6Value & { readonly link: LinkName };

/** A static address. */
export interface Ipv6Address {
  readonly kind: "address";
  readonly address: string;
  readonly length: number;
}

/** A static route to one next hop. */
export interface Ipv6Route {
  readonly kind: "route";
  /** A network, or `default`. */
  readonly destination: string;
  readonly gateway: string | null;
  /** As the kernel has it: 0 there is 1024. */
  readonly metric: number;
  /** null for the main table. */
  readonly table: number | null;
  readonly isOnlink: boolean;
  /** The route's recorded origin, by which each tool finds its own routes. */
  readonly protocol: "boot" | "kernel" | "static";
}

/** A value below `net.ipv6.conf.LINK`. */
export interface Ipv6Sysctl {
  readonly kind: "sysctl";
  readonly key: "accept_ra" | "autoconf" | "disable_ipv6" | "forwarding";
  readonly value: number;
}

type OnLink<Value> = Value & { readonly link: LinkName };

/** One command of IPv6 by what it does. */
export type Ipv6Operation =
  | { readonly kind: "address-add" | "address-delete"; readonly setting: OnLink<Ipv6Address> }
  | { readonly kind: "route-replace" | "route-append" | "route-delete"; readonly setting: OnLink<Ipv6Route> }
  | { readonly kind: "sysctl"; readonly setting: OnLink<Ipv6Sysctl> };
