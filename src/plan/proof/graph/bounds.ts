import type { Segment } from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import type { FlowKey } from "#simulate/dataplane/index.js";
import { type Bound, findBound } from "./bound.js";
import { Graphs, type View } from "./graphs.js";

/** What graphs say of the flows of one world. */
export interface Bounds {
  /** The same object for as long as no host on its way treats the flow otherwise; null for ports, pods and kept MTUs. */
  readonly of: (key: FlowKey) => Bound | null;
  /** The graphs, in this world until another one is asked. */
  readonly enter: () => Graphs;
}

/**
 * Opens the graphs of a world; null where they follow nothing: layer 2 differs between stages, or somebody answers ARP for others. Worlds of
 * the same segments share their graphs, so that a phase costs what its hosts treat otherwise. No answer depends on what was asked before.
 */
export function openBounds(view: View, segments: readonly Segment[]): Bounds | null {
  if (view.world.proxies.length > 0 || view.world.layer2Varying.length > 0) return null;
  const last = shared.get(segments);
  const kept: Kept =
    last?.graphs.fits(view) === true ? last : { graphs: new Graphs(view), bounds: new Map() };
  shared.set(segments, kept);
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
  /** By destination, and there the small and the full-size flow of each host. */
  readonly bounds: Map<IPv4, (Bound | undefined)[]>;
}

const shared = new WeakMap<readonly Segment[], Kept>();

function recall(graphs: Graphs, { bounds }: Kept, { host, to, size }: FlowKey): Bound | null {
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
  const bound = findBound(graphs, { from, to, isFullSize });
  own[place] = bound;
  return bound;
}
