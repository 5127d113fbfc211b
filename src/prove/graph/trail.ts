import type { IPv4 } from "#ip/index.js";
import type { Graph, Graphs, Reader } from "./graphs.js";
import type { Cell, Crossing, Router } from "./router.js";

/** All that the packets of one flow have read of the graphs. */
export class Trail implements Reader {
  readonly graphs: Graphs;
  readonly hosts: number[] = [];
  readonly read: Graph[] = [];
  /** Crossings with several outcomes. */
  readonly unsteady: Crossing[] = [];
  isStale = false;
  /** A packet met something that graphs do not follow. */
  isOdd = false;
  /** An old redirect may choose a next hop. */
  isRecalled = false;
  /** A packet may leave a host by the link that it came in by: a redirect then takes a way of its own. */
  isHandedBack = false;
  readonly number: number;

  constructor(graphs: Graphs) {
    this.graphs = graphs;
    this.number = graphs.takeNumber();
  }

  graphOf(address: IPv4): Graph {
    const graph = this.graphs.graphOf(address);
    if (!this.read.includes(graph)) {
      this.read.push(graph);
      graph.readers.push(this);
    }
    return graph;
  }

  cellAt(graph: Graph, router: Router): Cell {
    if (router.trail !== this.number) this.hosts.push(router.host);
    router.trail = this.number;
    const cell = graph.cells[router.host] ?? this.graphs.cellAt(graph, router);
    this.isOdd ||= cell.isOdd;
    return cell;
  }
}
