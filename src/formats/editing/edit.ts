import type { ConfigurationTree, FlannelBackend, LinkName, Result, Route, Source } from "#model/index.js";
import type { IPv4, Prefix } from "#model/ip/index.js";
import type { TextFile } from "./text.js";

/** What one host's configuration should say from now on, in terms that every dialect has. */
export type ConfigurationEdit =
  /** The prefix length of an address that the file gives to a link. */
  | {
      readonly kind: "address-length";
      readonly link: LinkName;
      readonly ip: IPv4;
      /** As the file has it today; an address may stand there with two lengths. */
      readonly from: number;
      readonly to: number;
    }
  | { readonly kind: "address-add"; readonly link: LinkName; readonly ip: IPv4; readonly length: number }
  | { readonly kind: "address-remove"; readonly link: LinkName; readonly ip: IPv4; readonly length: number }
  /** The default gateway; null takes the default route away. */
  | {
      readonly kind: "gateway";
      readonly gateway: IPv4 | null;
      readonly link: LinkName;
      readonly isOnlink: boolean;
    }
  | { readonly kind: "route-add"; readonly route: EditedRoute }
  | { readonly kind: "route-remove"; readonly route: EditedRoute }
  | { readonly kind: "mtu"; readonly link: LinkName; readonly mtu: number }
  | { readonly kind: "flannel-backend"; readonly backend: FlannelBackend }
  /** The address that k3s gives its node (`--node-ip`). */
  | { readonly kind: "node-ip"; readonly ip: IPv4 }
  /** The URL by which a node of k3s joins its cluster (`--server`). */
  | { readonly kind: "k3s-server"; readonly url: string }
  /** Another address in the place of one that a further flag of k3s names. */
  | { readonly kind: "k3s-address"; readonly flag: AddressFlag; readonly from: IPv4; readonly to: IPv4 }
  /** One more name in the certificate of a server (`--tls-san`). */
  | { readonly kind: "tls-san"; readonly name: string };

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
  readonly edit: ConfigurationEdit;
  /** What was expected and what was found, in sentence case. */
  readonly message: string;
  /** What to do next. */
  readonly hint: string;
  readonly source: Source | null;
}

/**
 * Makes edits in the files that a dialect's reader would read at `path`, and in nothing else of their text: comments, order and
 * indentation stay. Never throws; edits of kinds that the dialect does not have (flannel in a network file) are refused.
 * Only files whose text differs are returned. An edit that is there already changes nothing.
 */
export type ConfigurationEditor = (
  tree: ConfigurationTree,
  path: string,
  edits: readonly ConfigurationEdit[],
) => Result<readonly TextFile[], EditRefusal>;
