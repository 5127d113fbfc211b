import type { HostId, Segment } from "#model/index.js";
import { formatIp, type Ip, ipv4 } from "#model/ip/index.js";
import {
  buildChooser,
  carryPacket,
  departPacket,
  evaluateFlow,
  type FlowKey,
  type FlowResult,
  type Hop,
  MAX_HOPS,
  receivePacket,
  startWalk,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { openBounds } from "./bounds.js";
import type { Graph, Graphs } from "./graphs.js";
import type { Crossing, Edge, GraphPort, Router } from "./router.js";
import { LEAST_MTU } from "./spread.js";

/**
 * Evaluates small pings in one state like `evaluateFlow`, but reads those with a single forward and return path from the graphs. Their
 * results have no findings, and include only the hop that drops the packet.
 */
export function buildStraightEvaluator(
  world: World,
  segments: readonly Segment[],
): (key: FlowKey) => FlowResult {
  const bounds = openBounds({ world, hosts: [] }, segments);
  const expiries = new Map<GraphPort, Hop | undefined>();
  const texts = new Map<Ip, string>();
  return (key) => {
    const straight = bounds && followPing(bounds.enter(), key);
    const from = world.hosts[key.host]?.id;
    if (straight == null || from === undefined) return evaluateFlow(world, key, true);
    const { verdict, path, back, last } = straight;
    const drop = last.end === "accepted" ? null : findDrop(world, key, last, expiries);
    if (drop === undefined) return evaluateFlow(world, key, true);
    const to = texts.get(key.to) ?? formatIp(key.to);
    texts.set(key.to, to);
    const hops = drop === null ? [] : [drop];
    return {
      from,
      to,
      verdict,
      verdicts: [verdict],
      path,
      back,
      paths: [path],
      backs: [back],
      hops,
      findings: [],
    };
  };
}

interface Straight {
  readonly verdict: Verdict;
  readonly path: readonly HostId[];
  readonly back: readonly HostId[];
  /** The reply, or the request if that is lost. */
  readonly last: Run;
}

/** A packet's only path. */
interface Run {
  readonly source: Ip;
  readonly destination: Ip;
  readonly path: HostId[];
  end: "accepted" | "lost" | "expired";
  /** The last host that has it, and where it came in; null at its sender. */
  router: Router;
  port: GraphPort | null;
}

function followPing(graphs: Graphs, { host, to, size, port, pod }: FlowKey): Straight | null {
  const from = graphs.routers[host];
  if (from === undefined || (size ?? port ?? pod) !== undefined) return null;
  const request = follow(graphs, from, { source: null, destination: to });
  if (request?.end !== "accepted")
    return request && { verdict: "lost", path: request.path, back: [], last: request };
  if (request.router.stages[0]?.ignoresEcho !== false) return null;
  const reply = follow(graphs, request.router, { source: to, destination: request.source });
  if (reply === null || (reply.end === "accepted" && reply.router !== from)) return null;
  const verdict = reply.end === "accepted" ? "delivered" : "lost-reply";
  return { verdict, path: request.path, back: reply.path, last: reply };
}

/**
 * null if the packet stays in its sender, has several paths, is sent back out of its incoming link, or meets something that the graphs
 * do not model.
 */
function follow(
  graphs: Graphs,
  router: Router,
  sent: { readonly source: Ip | null; readonly destination: Ip },
): Run | null {
  const { destination } = sent;
  const to = graphs.graphOf(destination);
  const { edges, mayDrop, isOdd } = graphs.cellAt(to, router);
  const [edge] = edges;
  const source = sent.source ?? edge?.source ?? ipv4(0);
  const run: Run = { source, destination, path: [], end: "lost", router, port: null };
  if (edge === undefined || edges.length > 1) return mayDrop && !isOdd ? run : null;
  const along = { graphs, to, from: graphs.graphOf(source), number: graphs.takeNumber() };
  router.mark = along.number;
  let next: Step = arrive(along, run, edge, graphs.ownCrossingOf(edge, source));
  while (typeof next !== "string") {
    next.crossing ??= graphs.crossingOf(run.router, next, ipv4(0));
    next = arrive(along, run, next, next.crossing);
  }
  if (next === "odd") return null;
  run.end = next;
  return run;
}

interface Along {
  readonly graphs: Graphs;
  readonly to: Graph;
  readonly from: Graph;
  /** Marks the routers that the packet has met. */
  readonly number: number;
}

type Step = Edge | Run["end"] | "odd";

/** One hop, and what the next host does. */
function arrive(along: Along, run: Run, { out }: Edge, { crossed, ports: [port] }: Crossing): Step {
  if (crossed.isOdd || crossed.isDecidedBy !== null || out.leastMtu < LEAST_MTU) return "odd";
  if (port === undefined) return "lost";
  const id = along.graphs.world.hosts[port.router.host]?.id;
  const isNarrow = Math.min(port.leastMtu, crossed.landings[0]?.narrowest ?? 0) < LEAST_MTU;
  if (id === undefined || isNarrow || port.router.mark === along.number) return "odd";
  port.router.mark = along.number;
  run.path.push(id);
  run.router = port.router;
  run.port = port;
  return decide(along, port, run.path.length);
}

function decide({ graphs, to, from }: Along, port: GraphPort, hops: number): Step {
  const [cell, ofSource] = [graphs.cellAt(to, port.router), graphs.cellAt(from, port.router)];
  if (cell.isOdd || ofSource.isOdd || cell.edges.length > 1) return "odd";
  if (ofSource.refusing?.has(port.link) === true) return "lost";
  if (cell.mayBeOwn) return "accepted";
  const [edge] = cell.edges;
  if (edge === undefined || !port.mayForward) return "lost";
  if (edge.out === port) return "odd";
  return hops < MAX_HOPS ? edge : "expired";
}

/** Walks the last hop on its own. Only a full walk shows TTL expiry, and its message is the same for all packets that end at one port. */
function findDrop(
  world: World,
  key: FlowKey,
  run: Run,
  expiries: Map<GraphPort, Hop | undefined>,
): Hop | undefined {
  const { router, port, source, destination, end } = run;
  if (end === "expired" && port !== null) {
    if (!expiries.has(port)) expiries.set(port, evaluateFlow(world, key, true).hops.findLast(isDrop));
    return expiries.get(port);
  }
  const walk = startWalk(world, buildChooser(), true);
  const { host } = router;
  const left =
    port === null
      ? departPacket(walk, { host, source: destination === key.to ? null : source, destination })
      : receivePacket(walk, { host, link: port.link }, { source, destination, isError: false });
  if ("egress" in left) carryPacket(walk, left.egress, left.packet);
  return walk.hops?.findLast(isDrop);
}

function isDrop({ decision }: Hop): boolean {
  return decision === "drop";
}
