import { memoizedSlot, type Segment } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { FlowKey } from "#simulate/dataplane/index.js";
import { Graphs, type View } from "./graphs.js";
import { findOverApproximation, type OverApproximation } from "./over-approximation.js";

/** The graphs' over-approximations for the flows of one world. */
export interface Bounds {
  /** Returns the same object until a host on the path treats the flow differently; null for ports, pods and kept MTUs. */
  readonly of: (key: FlowKey) => OverApproximation | null;
  /** The graphs, set to this world until another is queried. */
  readonly enter: () => Graphs;
}

/**
 * Opens the graphs of a world; null if they cannot model it, as for IPv6, layer 2 that differs between stages, or proxy ARP.
 * Worlds with the same segments share their graphs, so a phase costs only as much as its hosts' behaviour changes. No result depends on
 * earlier queries.
 */
export function openBounds(view: View, segments: readonly Segment[]): Bounds | null {
  if (view.world.hosts[0]?.stages[0]?.host.isIpv6View) return null;
  const { proxies, partlyRead, layer2Varying } = view.world;
  if (proxies.length + partlyRead.length + layer2Varying.length > 0) return null;
  const last = shared(segments).value;
  const kept: Kept =
    last?.graphs.fits(view) === true ? last : { graphs: new Graphs(view), bounds: new Map() };
  shared(segments).value = kept;
  const enter = (): Graphs => {
    kept.graphs.enter(view);
    return kept.graphs;
  };
  return {
    enter,
    of: (key) => ((key.port ?? key.pod ?? key.keptMtus) === undefined ? recall(enter(), kept, key) : null),
  };
}

interface Kept {
  readonly graphs: Graphs;
  /** By destination, then the small and the full-size flow of each host. */
  readonly bounds: Map<Ip, (OverApproximation | undefined)[]>;
}

const shared = memoizedSlot<readonly Segment[], Kept>();

function recall(graphs: Graphs, { bounds }: Kept, { host, to, size }: FlowKey): OverApproximation | null {
  const from = graphs.routers[host];
  if (from === undefined || typeof size === "number") return null;
  let own = bounds.get(to);
  if (own === undefined) {
    own = new Array<undefined>(2 * graphs.routers.length);
    bounds.set(to, own);
  }
  const isFullSize = size === "full";
  const place = 2 * host + Number(isFullSize);
  const known = own[place];
  if (known !== undefined && !known.trail.isStale) return known;
  const overApproximation = findOverApproximation(graphs, { from, to, isFullSize });
  own[place] = overApproximation;
  return overApproximation;
}
