import {
  type Host,
  isSameList,
  type LinkName,
  LOCAL_TABLE,
  memoized,
  memoizedSlot,
  type Route,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { CompiledHost } from "#simulate/dataplane/index.js";
import type { Crossed, Handing } from "./crossing.js";
import { type Exit, nameExit, type Treatment } from "./treatment.js";

/** A host in the graphs: the union of its stages' behaviour. Its ports and crossings remain the same objects across worlds. */
export interface Router {
  readonly host: number;
  stages: readonly CompiledHost[];
  /** Its past stages, followed by those that it may be in. */
  life: readonly CompiledHost[];
  /** A key for everything in its stages except routes and addresses. */
  profile: string;
  /** All stages in `life` differ only in routes. */
  isSettled: boolean;
  /** Some link accepts redirects in some stage in `life`. */
  isLearner: boolean;
  /** In some stage in `life`, it consults its routes before answering ARP. */
  isValidating: boolean;
  /** Its cached redirects have been queried. */
  hasRecalled: boolean;
  readonly ports: Map<LinkName, GraphPort>;
  readonly cells: Map<string, GraphCell>;
  readonly crossings: Map<string, Crossing>;
  /** The number of the last packet that visited it. */
  mark: number;
}

/** A link of a router, over all stages. */
export interface GraphPort {
  readonly router: Router;
  readonly link: LinkName;
  mayForward: boolean;
  mayNotForward: boolean;
  leastMtu: number;
  mostMtu: number;
  /** The last packet that came in by it. */
  last: Arrival | null;
}

/** Packets in a range of lengths that arrive on a port after a given number of hops in one spread. */
export interface Arrival {
  readonly port: GraphPort;
  /** The first arrival that led to it. */
  readonly before: Arrival | null;
  readonly spreading: number;
  readonly hops: number;
  leastBytes: number;
  mostBytes: number;
}

/** A node of the graph of one address: the treatments of all stages of a router together. */
export interface GraphCell {
  readonly isOdd: boolean;
  readonly mayBeOwn: boolean;
  readonly mayDrop: boolean;
  /** An old redirect may choose its next hop. */
  readonly isRecalled: boolean;
  readonly edges: readonly Edge[];
  readonly sources: readonly Ip[];
  /** The links that refuse packets from the address, and whether they do so in all stages; null if there are none. */
  readonly refusing: ReadonlyMap<LinkName, boolean> | null;
}

/** An exit of some stage. */
export interface Edge extends Exit {
  readonly out: GraphPort;
  /** For forwarded packets; computed on first use. */
  crossing: Crossing | null;
  /** For the host's own packets, by source. */
  readonly own: Map<Ip, Crossing>;
}

/** One hop over a segment, and the ports of its landings in their order. */
export interface Crossing {
  readonly handing: Handing;
  crossed: Crossed;
  ports: readonly GraphPort[];
  /** The hosts that have the next hop in some stage. */
  owners: readonly number[];
}

/** A router without stages. */
export function buildRouter(host: number): Router {
  return {
    host,
    stages: [],
    life: [],
    profile: "",
    isSettled: true,
    isLearner: false,
    isValidating: false,
    hasRecalled: false,
    ports: new Map(),
    cells: new Map(),
    crossings: new Map(),
    mark: 0,
  };
}

/** Replaces a router's stages; returns true if that changes more than its treatments. */
export function restage(router: Router, stages: readonly CompiledHost[]): boolean {
  const before = router.profile;
  router.stages = stages;
  router.profile = [...new Set(stages.map(profileOf))].sort().join("\n");
  for (const port of router.ports.values()) Object.assign(port, measurePort(router, port.link));
  return router.profile !== before;
}

/** Everything in a stage that affects a packet, other than its treatment. */
export const profileOf = memoized(
  (stage: CompiledHost): string =>
    `${stage.ignoresEcho} ${stage.links.map(({ name, forwards, link }) => `${name} ${forwards} ${link.mtu}`)}`,
);

/** The port of a link, made when it is first asked for. */
export function portOf(router: Router, link: LinkName): GraphPort {
  const port = router.ports.get(link) ?? { router, link, last: null, ...measurePort(router, link) };
  router.ports.set(link, port);
  return port;
}

function measurePort({ stages }: Router, name: LinkName): Omit<GraphPort, "router" | "link" | "last"> {
  const links = stages.flatMap((stage) => stage.linkByName.get(name) ?? []);
  const mtus = links.map(({ link }) => link.mtu);
  return {
    mayForward: links.some(({ forwards }) => forwards),
    mayNotForward: links.some(({ forwards }) => !forwards),
    leastMtu: Math.min(...mtus),
    mostMtu: Math.max(...mtus),
  };
}

/** The shared cell for these treatments, with the exits that old redirects add (null if none is cached). */
export function cellOf(
  router: Router,
  treatments: readonly Treatment[],
  recalled: readonly Exit[] | null,
): GraphCell {
  const [only] = treatments;
  const own = treatments.length === 1 && only !== undefined ? only.name : nameAll(treatments);
  const name = recalled === null ? own : `${own}\nrecalled ${recalled.map(nameExit)}`;
  const known = router.cells.get(name);
  if (known !== undefined) return known;
  const exits = [...treatments.flatMap((treatment) => treatment.exits), ...(recalled ?? [])];
  const distinct = [...new Map(exits.map((exit) => [nameExit(exit), exit])).values()];
  const cell: GraphCell = {
    isOdd: treatments.some(({ kind }) => kind === "odd"),
    mayBeOwn: treatments.some(({ kind }) => kind === "own"),
    mayDrop: treatments.some(({ kind }) => kind === "drop"),
    isRecalled: recalled !== null,
    edges: distinct.map(({ link, nextHop, source }) => {
      return { link, nextHop, source, out: portOf(router, link), crossing: null, own: new Map() };
    }),
    sources: [...new Set(treatments.flatMap(({ sources }) => sources))],
    refusing: refusingOf(treatments.map(({ refusing }) => refusing)),
  };
  router.cells.set(name, cell);
  return cell;
}

type Refusers = readonly (readonly LinkName[])[];

/** Keyed by the first list. All of a host's own addresses have the same lists, and a host may have thousands of addresses and links. */
const lastRefusing = memoizedSlot<
  object,
  { readonly lists: Refusers; readonly refusing: GraphCell["refusing"] }
>();

function refusingOf(lists: Refusers): GraphCell["refusing"] {
  const [first] = lists;
  if (first === undefined || lists.every(({ length }) => length === 0)) return null;
  const known = lastRefusing(first).value;
  if (known !== undefined && isSameList(known.lists, lists)) return known.refusing;
  const sets = lists.map((list) => new Set(list));
  const refusing = new Map(lists.flat().map((link) => [link, sets.every((set) => set.has(link))]));
  lastRefusing(first).value = { lists, refusing };
  return refusing;
}

function nameAll(treatments: readonly Treatment[]): string {
  return [...new Set(treatments.map(({ name }) => name))].sort().join("\n");
}

/** Whether stages are identical except for routes to other hosts. If so, they use the same addresses for ARP and share one layer 2. */
export function differInRoutesAlone(stages: readonly CompiledHost[]): boolean {
  const [first, ...others] = stages.map(({ host }) => host);
  return first === undefined || others.every((other) => other === first || isSameButRoutes(first, other));
}

function isSameButRoutes(one: Host, other: Host): boolean {
  const values = new Map(Object.entries(other));
  const entries = Object.entries(one);
  return (
    entries.length === values.size &&
    entries.every(([key, value]) => key === "routes" || values.get(key) === value) &&
    isSameList(one.routes.filter(isLocal), other.routes.filter(isLocal))
  );
}

function isLocal({ table, type }: Route): boolean {
  return table === LOCAL_TABLE || type === "local";
}
