import type { FlowKey } from "#simulate/dataplane/index.js";
import type { Bounds } from "./bounds.js";
import type { Graphs } from "./graphs.js";
import type { OverApproximation } from "./over-approximation.js";

/** Maintains the over-approximations of a list of flows across worlds, recomputing only those that change. */
export class Watch {
  readonly #keys: readonly FlowKey[];
  readonly #bounds: (OverApproximation | null)[] = [];
  #graphs: Graphs | null = null;
  /** How many of the graphs' stale readers have been processed. */
  #heard = 0;
  /** Keyed by trail number; no flow is in the list twice. */
  readonly #places = new Map<number, number>();

  constructor(keys: readonly FlowKey[]) {
    this.#keys = keys;
  }

  /** The over-approximation of the flow at this index in the latest world. */
  at(place: number): OverApproximation | null {
    return this.#bounds[place] ?? null;
  }

  /** Moves to a world, and returns the indices of the flows whose over-approximations may have changed. */
  update(bounds: Bounds | null): readonly number[] {
    const graphs = bounds?.enter() ?? null;
    const isSame = graphs !== null && graphs === this.#graphs;
    const stale = isSame ? graphs.spoilt.slice(this.#heard) : [];
    const changed = isSame ? stale.flatMap((trail) => this.#places.get(trail) ?? []) : [...this.#keys.keys()];
    if (!isSame) this.#places.clear();
    for (const place of changed) {
      const key = this.#keys[place];
      const overApproximation = key === undefined ? null : (bounds?.of(key) ?? null);
      this.#bounds[place] = overApproximation;
      if (overApproximation !== null) this.#places.set(overApproximation.trail.number, place);
    }
    this.#graphs = graphs;
    this.#heard = graphs?.spoilt.length ?? 0;
    return changed;
  }
}
