import type { HostId } from "../identifiers.js";

/** One directed pair of the connectivity matrix, and what is expected of it. */
export interface Cell {
  readonly from: HostId;
  /**
   * An IPv4 or IPv6 address of a host or of one of its peers. With a port, as in `10.0.0.1:6443`, it is a TCP connection; as in `10.0.0.1
   * with 9000 bytes`, a ping that must not be fragmented. Gates also have the forms of `nameTarget`.
   */
  readonly to: string;
  /** `any`: the kernel is free to choose, or something on the path is not modelled; it is measured but never disagrees. */
  readonly expected: "delivered" | "lost" | "any";
  /** For pods and Services: the servers of their cluster, and the path that worked before the run. */
  readonly servers?: readonly HostId[];
  readonly path?: ProbePath;
  /** For a peer in use: hosts that reached it before the run, over a path that has not changed by this gate. */
  readonly controls?: readonly HostId[];
  /** For an address that moves: the hosts that are asked who answers for it. */
  readonly asked?: readonly HostId[];
}

/** A key for sets and maps of cells. Journals store it. */
export function nameOfCell({ from, to }: Pick<Cell, "from" | "to">): string {
  return `${from} ${to}`;
}

/** The ends that were looked up for a cell of pods or Services. */
export interface ProbePath {
  /** The sending pod's name in /run/netns; missing if the host sends. */
  readonly namespace?: string;
  readonly address: string;
  readonly port?: number;
  readonly bytes?: number;
}

/** What was seen of a cell. */
export interface CellReading {
  readonly cell: Cell;
  readonly observed: "delivered" | "lost" | "not-measured";
  /** Why it was not measured, which DNS servers were silent, or who answers for an address that moves; empty otherwise. */
  readonly why: string;
  /** Where it was delivered, if its ends were looked up. */
  readonly path?: ProbePath;
  /** It was not measured because its pods, its Service, its peer or its host are gone, which says nothing about the network. */
  readonly isGone?: true;
}
