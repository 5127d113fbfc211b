import { isSameList, type StagedHost } from "#model/index.js";
import { type Ip, UNSPECIFIED } from "#model/ip/index.js";
import { compileHost, type World } from "#simulate/dataplane/index.js";
import { cross, type Handing } from "./crossing.js";
import { buildRecall, type RecallExits } from "./old-redirects.js";
import {
  buildRouter,
  type Crossing,
  cellOf,
  differInRoutesAlone,
  type Edge,
  type GraphCell,
  portOf,
  type Router,
  restage,
} from "./router.js";
import { treatmentOf } from "./treatment.js";

/** A world with the hosts that it was built from, whose `way` records their history. No hosts if there is no history. */
export interface View {
  readonly world: World;
  readonly hosts: readonly StagedHost[];
}

/** The graph of one address: a cell for each host that a packet to it or from it has met. */
export interface Graph {
  readonly address: Ip;
  readonly cells: (GraphCell | undefined)[];
  /** The readers for packets to the address, and for packets from it. */
  readers: Reader[];
  senders: Reader[];
}

/** A result read from the graphs at these hosts, valid until one of them changes its treatment. */
export interface Reader {
  readonly trail: { readonly number: number; isStale: boolean };
  readonly hosts: readonly number[];
}

/**
 * The graphs of all addresses in a fleet, for one world at a time. Moving to the next world recomputes only what depends on the changed
 * hosts, and invalidates only the readers of results that differ.
 */
export class Graphs {
  readonly routers: readonly Router[];
  /** The numbers of all trails that have become stale, in that order. */
  readonly spoilt: number[] = [];
  readonly #graphs = new Map<Ip, Graph>();
  #view: View;
  #numbers = 0;
  #recall: RecallExits = () => null;

  constructor(view: View) {
    this.routers = view.world.hosts.map((_, host) => buildRouter(host));
    this.#view = view;
    this.#take(view);
  }

  get world(): World {
    return this.#view.world;
  }

  /** Whether these graphs can be reused for that world: it has the same hosts, and has rules where this one does. */
  fits({ world }: View): boolean {
    const { hosts, hasRules, hasFilteredBridges } = this.world;
    const isSame =
      hosts.length === world.hosts.length && hosts.every(({ id }, at) => id === world.hosts[at]?.id);
    return isSame && hasRules === world.hasRules && hasFilteredBridges === world.hasFilteredBridges;
  }

  /** Moves to a compatible world. */
  enter(view: View): void {
    if (view !== this.#view) this.#take(view);
  }

  /** A number that marks routers and ports as visited by one reading. */
  takeNumber(): number {
    this.#numbers += 1;
    return this.#numbers;
  }

  graphOf(address: Ip): Graph {
    const known = this.#graphs.get(address);
    if (known !== undefined) return known;
    const graph = { address, cells: new Array<undefined>(this.routers.length), readers: [], senders: [] };
    this.#graphs.set(address, graph);
    return graph;
  }

  cellAt(graph: Graph, router: Router): GraphCell {
    const known = graph.cells[router.host];
    if (known !== undefined) return known;
    const cell = this.#findCell(router, graph.address);
    graph.cells[router.host] = cell;
    return cell;
  }

  crossingOf(router: Router, { link, nextHop }: Pick<Handing, "link" | "nextHop">, source: Ip): Crossing {
    const name = `${link} ${nextHop} ${source}`;
    const crossing = router.crossings.get(name) ?? this.#cross({ host: router.host, link, nextHop, source });
    router.crossings.set(name, crossing);
    return crossing;
  }

  /** The crossing of a host's own packet by an edge. */
  ownCrossingOf(edge: Edge, source: Ip): Crossing {
    const known = edge.own.get(source);
    if (known !== undefined) return known;
    const crossing = this.crossingOf(edge.out.router, edge, source);
    edge.own.set(source, crossing);
    return crossing;
  }

  #findCell(router: Router, address: Ip): GraphCell {
    const treatments = router.stages.map((stage) => treatmentOf(stage, address));
    const cell = cellOf(router, treatments, null);
    const recalled = router.isLearner && !cell.isOdd ? this.#recall(router, address, cell.edges) : null;
    return recalled === null ? cell : cellOf(router, treatments, recalled);
  }

  #cross(handing: Handing): Crossing {
    const crossed = cross(this.world, handing);
    const ports = crossed.landings.flatMap(({ host, link }) => {
      const router = this.routers[host];
      return router === undefined ? [] : [portOf(router, link)];
    });
    return { handing, crossed, ports, owners: this.world.owners.get(handing.nextHop) ?? [] };
  }

  #take(view: View): void {
    const hasOtherMemory = (view.world.memory === null) !== (this.world.memory === null);
    this.#view = view;
    const { aged, isCalm } = this.#age(view);
    const moved = this.#move(view.world);
    this.#recall = buildRecall(view.world, this.routers);
    const taught = isCalm && !hasOtherMemory ? this.#findNeighbours(aged) : null;
    for (const router of this.routers) {
      const mayRecall = router.hasRecalled || (router.isLearner && taught?.has(router.host) !== false);
      if (mayRecall || moved.has(router.host)) this.#checkCells(router);
      this.#checkCrossings(router, isCalm ? moved : null);
    }
  }

  /** Calm: all current and past stages of every host, in the previous world and this one, differ only in routes. */
  #age({ world, hosts }: View): { readonly aged: readonly Router[]; readonly isCalm: boolean } {
    const aged: Router[] = [];
    let isCalm = true;
    for (const router of this.routers) {
      const left = hosts[router.host]?.way?.left.map(compileHost) ?? [];
      const life = [...left, ...(world.hosts[router.host]?.stages ?? [])];
      isCalm &&= router.isSettled;
      if (isSameList(life, router.life)) continue;
      router.isSettled = differInRoutesAlone(life);
      isCalm &&= router.isSettled && differInRoutesAlone([...router.life.slice(0, 1), ...life.slice(0, 1)]);
      router.isLearner = life.some(({ links }) => links.some((link) => link.acceptsRedirects));
      router.isValidating = life.some(({ links }) =>
        links.some((link) => link.rpFilter !== 0 || link.filtersArp),
      );
      router.life = life;
      aged.push(router);
    }
    return { aged, isCalm };
  }

  #move(world: World): ReadonlySet<number> {
    const moved = new Set<number>();
    const changed = new Set<number>();
    for (const router of this.routers) {
      const stages = world.hosts[router.host]?.stages ?? [];
      if (isSameList(stages, router.stages)) continue;
      moved.add(router.host);
      if (restage(router, stages)) changed.add(router.host);
    }
    if (changed.size > 0) this.#spoilAll((host) => changed.has(host));
    return moved;
  }

  /** These hosts, and all hosts that share a segment with one of them. */
  #findNeighbours(routers: readonly Router[]): ReadonlySet<number> {
    const layer2 = this.world.layer2(() => 0);
    const domains = new Set(
      routers.flatMap(({ host, stages }) =>
        (stages[0]?.links ?? []).map(({ name }) => layer2.domainOf(host, name)),
      ),
    );
    return new Set(
      [...routers, ...[...domains].flatMap((domain) => domain?.legs ?? [])].map(({ host }) => host),
    );
  }

  #checkCells(router: Router): void {
    const isHere = (host: number): boolean => host === router.host;
    router.hasRecalled = false;
    for (const graph of this.#graphs.values()) {
      const known = graph.cells[router.host];
      const cell = known && this.#findCell(router, graph.address);
      if (cell === known) continue;
      graph.cells[router.host] = cell;
      graph.readers = this.#spoil(graph.readers, isHere);
      if (!isSameAsSource(cell, known)) graph.senders = this.#spoil(graph.senders, isHere);
    }
  }

  /**
   * In a calm world only routes have changed: those that the next hop uses to validate the requester, or those that lead to a pod.
   * null: anything may have changed.
   */
  #checkCrossings(router: Router, moved: ReadonlySet<number> | null): void {
    const isMoved = (host: number): boolean => moved?.has(host) !== false;
    const mayAnswerOtherwise = (host: number): boolean =>
      isMoved(host) && this.routers[host]?.isValidating === true;
    for (const crossing of router.crossings.values()) {
      const { handing, crossed, owners } = crossing;
      const isAsked = owners.length === 0 ? isMoved(router.host) : owners.some(mayAnswerOtherwise);
      if (moved !== null && !isAsked) continue;
      Object.assign(crossing, this.#cross(handing));
      if (crossing.crossed.name === crossed.name) continue;
      const isHere = (host: number): boolean => host === router.host;
      const graph = handing.source === UNSPECIFIED ? null : this.graphOf(handing.source);
      if (graph === null) this.#spoilAll(isHere);
      else graph.senders = this.#spoil(graph.senders, isHere);
    }
  }

  #spoilAll(isChanged: (host: number) => boolean): void {
    for (const graph of this.#graphs.values()) {
      graph.readers = this.#spoil(graph.readers, isChanged);
      graph.senders = graph.senders.filter(({ trail }) => !trail.isStale);
    }
  }

  /** Returns the readers that are still valid. */
  #spoil(readers: readonly Reader[], isChanged: (host: number) => boolean): Reader[] {
    for (const { trail, hosts } of readers) {
      if (trail.isStale || !hosts.some(isChanged)) continue;
      trail.isStale = true;
      this.spoilt.push(trail.number);
    }
    return readers.filter(({ trail }) => !trail.isStale);
  }
}

/** Whether two cells do the same with packets from their address. */
function isSameAsSource(one: GraphCell | undefined, other: GraphCell | undefined): boolean {
  if (one?.isOdd !== other?.isOdd) return false;
  return (
    one?.refusing === other?.refusing ||
    [...(one?.refusing ?? [])].join() === [...(other?.refusing ?? [])].join()
  );
}
