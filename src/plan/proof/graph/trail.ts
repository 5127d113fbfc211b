import type { Ip } from "#model/ip/index.js";
import type { Graph, Graphs, Reader } from "./graphs.js";
import { type Crossing, cellOf, type GraphCell, type Router } from "./router.js";
import { treatmentOf } from "./treatment.js";

/** Everything that one flow's packets have read from the graphs. */
export class Trail {
  readonly graphs: Graphs;
  readonly number: number;
  /** The one stage that all hosts are read in; null: all stages. */
  readonly stage: "first" | "last" | null;
  readonly readings: Reading[] = [];
  /** Crossings with several outcomes. */
  readonly unsteady: Crossing[] = [];
  isStale = false;
  /** A packet met something that graphs do not follow. */
  isOdd = false;
  /** An old redirect may choose a next hop. */
  isRecalled = false;
  /** A packet may leave a host by its incoming link; the resulting redirect then takes its own path. */
  isHandedBack = false;

  constructor(graphs: Graphs, stage: Trail["stage"]) {
    this.stage = stage;
    this.graphs = graphs;
    this.number = graphs.takeNumber();
  }
}

/** What one packet reads at each host on its path: its destination's cell, and whether its source is refused. */
export class Reading implements Reader {
  readonly trail: Trail;
  readonly hosts: number[] = [];
  readonly to: Graph;
  /** null as long as the sender has not chosen one. */
  readonly source: Graph | null;
  readonly number: number;

  constructor(trail: Trail, to: Ip, source: Ip | null) {
    const { graphs } = trail;
    this.trail = trail;
    this.to = graphs.graphOf(to);
    this.source = source === null ? null : graphs.graphOf(source);
    this.number = graphs.takeNumber();
    trail.readings.push(this);
    if (trail.stage !== null) return;
    this.to.readers.push(this);
    this.source?.senders.push(this);
  }

  cellAt(router: Router): GraphCell {
    if (router.mark !== this.number) this.hosts.push(router.host);
    router.mark = this.number;
    return this.#read(this.to, router);
  }

  /** Only for a host whose cell has been read. */
  refusingAt(router: Router): GraphCell["refusing"] {
    return this.source === null ? null : this.#read(this.source, router).refusing;
  }

  #read(graph: Graph, router: Router): GraphCell {
    const { stage, graphs } = this.trail;
    const only =
      stage === null || router.stages.length === 1 ? undefined : router.stages.at(stage === "first" ? 0 : -1);
    const cell =
      only === undefined
        ? graphs.cellAt(graph, router)
        : cellOf(router, [treatmentOf(only, graph.address)], null);
    if (cell.isOdd) this.trail.isOdd = true;
    return cell;
  }
}
