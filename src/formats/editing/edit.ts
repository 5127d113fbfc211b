import type { ConfigurationTree, LinkName, Result, Route, Source } from "#model/index.js";
import type { Cidr, Ip, Prefix } from "#model/ip/index.js";
import type { DesiredDns } from "./desired-dns.js";
import type { EditedFile } from "./text.js";

/** The replacement of one value in a host's files, in any config format. `from` is null for an addition, `to` for a removal. */
export type Edit = ValueEdit | GatewayEdit | DhcpEdit | FlagEdit | SettingEdit;

/** What a format's editor is asked to write. A gateway is converted to routes first. */
export type ValueEdit = AddressEdit | RouteEdit | MtuEdit;

interface EditOf<Subject, Value, Link = LinkName> {
  readonly subject: Subject;
  readonly link: Link;
  readonly from: Value | null;
  readonly to: Value;
}

export type AddressEdit = EditOf<"address", Cidr | null>;

/** A static route of table main. If it moves to another link, `link` is the new one. */
export type RouteEdit = EditOf<"route", EditedRoute | null>;

export type MtuEdit = EditOf<"mtu", number>;

/** Whether a link asks for an IPv4 lease. Its static addresses and routes are edits of their own. */
export type DhcpEdit = EditOf<"dhcp", boolean>;

/** The default route, with the host route that makes its gateway on-link. */
export type GatewayEdit = EditOf<
  "gateway",
  { readonly link: LinkName; readonly gateway: Ip; readonly isOnlink: boolean } | null
>;

/** A flag of k3s, with its values as they are written. For `node-ip` and the `ADDRESS_FLAGS` they are one item of the list. */
export type FlagEdit = EditOf<
  "node-ip" | "flannel-backend" | "flannel-iface" | "server" | AddressFlag,
  string,
  null
>;

/** A setting of the whole host. The new value replaces whatever the files have, so `from` is null. */
export type SettingEdit = DnsEdit | DnsRenumberEdit | SysctlEdit;

type DnsEdit = EditOf<"dns", DesiredDns, null>;

/** The new address of each DNS server that moves. A value that is computed may keep the old one. */
type DnsRenumberEdit = EditOf<"dns-renumber", ReadonlyMap<Ip, Ip>, null>;

export type SysctlEdit = EditOf<"sysctl", string, null> & { readonly key: string };

/** The flags that k3s passes on to its components. Each editable address in them is one item, even if it is repeated. */
export const ARGUMENT_FLAGS = [
  "etcd-arg",
  "kube-apiserver-arg",
  "kube-cloud-controller-manager-arg",
  "kube-controller-manager-arg",
  "kube-proxy-arg",
  "kube-scheduler-arg",
  "kubelet-arg",
] as const;

/** The k3s flags other than `node-ip` and `server` that contain node addresses; each may hold several. */
export const ADDRESS_FLAGS = [
  "advertise-address",
  "bind-address",
  "node-external-ip",
  "tls-san",
  ...ARGUMENT_FLAGS,
] as const;

/** One of them. */
export type AddressFlag = (typeof ADDRESS_FLAGS)[number];

/** A static route as configuration files write it. */
export interface EditedRoute {
  /**
   * Set for a route without a link, such as `blackhole`; absent for `unicast`. Such a route can only be removed, and its `link` is
   * `lo`.
   */
  readonly type?: Route["type"];
  readonly destination: Prefix;
  /** null for a network that is on the link itself. */
  readonly gateway: Ip | null;
  readonly link: LinkName;
  /** null if the file sets none. */
  readonly metric: number | null;
  readonly isOnlink: boolean;
}

/** Why an edit cannot be made in these files: the operator has to make it by hand. */
export interface EditRefusal {
  /** What was expected and what was found, in sentence case. */
  readonly message: string;
  /** What to do next. */
  readonly hint: string;
  readonly source: Source | null;
}

/**
 * Edits the files that the format's reader would read at `path`, preserving all other text: comments, order and indentation. Never
 * throws; edits that the format does not support (flannel in a network file) are refused. Returns only changed, created or deleted
 * files. An edit that is already applied changes nothing.
 */
export type ConfigurationEditor = (
  tree: ConfigurationTree,
  path: string,
  edits: readonly Edit[],
) => Result<readonly EditedFile[], EditRefusal>;

/** Whether an edit is one of the flags of k3s. */
export function isFlagEdit(edit: Edit): edit is FlagEdit {
  return edit.link === null && !isSettingEdit(edit);
}

/** Whether an edit is about DNS or a sysctl. */
export function isSettingEdit(edit: Edit): edit is SettingEdit {
  return edit.subject === "dns" || edit.subject === "dns-renumber" || edit.subject === "sysctl";
}

/** Whether an edit is about an item of a link's addresses or routes. */
export function isItemEdit(edit: Edit): edit is AddressEdit | RouteEdit {
  return edit.subject === "address" || edit.subject === "route";
}

/** Whether an edit changes only the prefix length of an address. */
export function isLengthEdit(edit: Edit): boolean {
  return edit.subject === "address" && edit.from?.address === edit.to?.address;
}

/** A route as an edit names it; `link` is used if the route names none. */
export function editedRoute(route: Route, link: LinkName): EditedRoute {
  const { destination, gateway, metric, isOnlink } = route;
  return { destination, gateway, link: route.link ?? link, metric, isOnlink };
}
