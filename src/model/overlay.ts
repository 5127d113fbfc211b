import type { Ip, Mac, Prefix } from "#model/ip/index.js";
import type { HostId, LinkName } from "./identifiers.js";
import type { Source } from "./issue.js";

/** What flannel tells all nodes of a cluster. They share this one value, in place of entries for each pair of them. */
export interface OverlayTable {
  readonly backend: "vxlan" | "host-gw";
  /** By their pod networks, the lowest first. */
  readonly nodes: readonly OverlayNode[];
}

/** One row of the table. */
export interface OverlayNode {
  readonly host: HostId;
  readonly subnet: Prefix;
  /** Of its VXLAN link; null under `host-gw`. */
  readonly mac: Mac | null;
  /** What it announced when the table was made. While a change runs, what its stage announces counts. */
  readonly address: Ip;
}

/** A host's part in a table: it holds flannel's route, neighbour and forwarding entry for each other node, though its lists do not. */
export interface Overlay {
  readonly table: OverlayTable;
  /** Where the entries are: on the VXLAN link, under `host-gw` on the link to the other nodes. */
  readonly link: LinkName;
  /** Nodes for which an entry is missing or wrong: the host's entries for them are in its lists. */
  readonly apart: readonly HostId[];
  readonly source: Source | null;
}
