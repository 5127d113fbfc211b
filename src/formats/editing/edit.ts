import type { ConfigurationTree, LinkName, Result, Route, Source } from "#model/index.js";
import type { Cidr, IPv4, Prefix } from "#model/ip/index.js";
import type { EditedFile } from "./text.js";

/** One value that a host's files should have in place of another, in any dialect. `from` is null for an addition, `to` for a removal. */
export type Edit = ValueEdit | GatewayEdit | FlagEdit;

/** What a dialect is asked to write. A gateway is turned into routes first. */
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

/** The default route, with the host route that makes its gateway on-link. */
export type GatewayEdit = EditOf<
  "gateway",
  { readonly link: LinkName; readonly gateway: IPv4; readonly isOnlink: boolean } | null
>;

/** A flag of k3s, with its values as they are written. For the `ADDRESS_FLAGS` they are one item of the list. */
export type FlagEdit = EditOf<"node-ip" | "flannel-backend" | "server" | AddressFlag, string, null>;

/** The flags of k3s beside `node-ip` and `server` that name addresses of nodes; each may hold several. */
export const ADDRESS_FLAGS = ["advertise-address", "bind-address", "node-external-ip", "tls-san"] as const;

/** One of them. */
export type AddressFlag = (typeof ADDRESS_FLAGS)[number];

/** A static route as configuration files write it. */
export interface EditedRoute {
  /** Of a route that leads to no link, such as `blackhole`; missing for `unicast`. Such a route is only removed, and its `link` is `lo`. */
  readonly type?: Route["type"];
  readonly destination: Prefix;
  /** null for a network that is on the link itself. */
  readonly gateway: IPv4 | null;
  readonly link: LinkName;
  /** null where the file names none. */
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
 * Makes edits in the files that a dialect's reader would read at `path`, and in nothing else of their text: comments, order and
 * indentation stay. Never throws; edits of kinds that the dialect does not have (flannel in a network file) are refused.
 * Only files that are changed, created or deleted are returned. An edit that is there already changes nothing.
 */
export type ConfigurationEditor = (
  tree: ConfigurationTree,
  path: string,
  edits: readonly Edit[],
) => Result<readonly EditedFile[], EditRefusal>;

/** Whether an edit is one of the flags of k3s. */
export function isFlagEdit(edit: Edit): edit is FlagEdit {
  return edit.link === null;
}

/** Whether an edit is about an item of a link's addresses or routes. */
export function isItemEdit(edit: Edit): edit is AddressEdit | RouteEdit {
  return edit.subject === "address" || edit.subject === "route";
}

/** Whether an address stays and gets another prefix length. */
export function isLengthEdit(edit: Edit): boolean {
  return edit.subject === "address" && edit.from?.address === edit.to?.address;
}

/** A route as an edit names it; `link` is used if the route names none. */
export function editedRoute(route: Route, link: LinkName): EditedRoute {
  const { destination, gateway, metric, isOnlink } = route;
  return { destination, gateway, link: route.link ?? link, metric, isOnlink };
}
