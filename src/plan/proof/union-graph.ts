import { type Ip, isIPv6 } from "#model/ip/index.js";
import {
  buildChooser,
  carryPacket,
  departPacket,
  type FlowKey,
  MAX_HOPS,
  type Packet,
  type Place,
  receivePacket,
  startWalk,
  type Walk,
  type World,
} from "#simulate/dataplane/index.js";
import type { ProofBudget } from "./enumerate.js";
import { hasCompetingDefaults } from "./graph/treatment.js";

/**
 * Shows that a flow is delivered in every state, without enumerating states. The graph has a node for each host, incoming link and
 * stage, and an edge wherever some stage may forward the packet. If the graph, folded to hosts, is acyclic, every path visits each host
 * once, so success on all paths implies success in all states. Linear in the number of edges.
 *
 * `false` is inconclusive: the graph has more paths than there are states. The worst case is assumed for what hosts learn from each
 * other on the path. If that is not simple (possibly stale cached, remembered or forwarding entries, a duplicate MAC address, tunnels,
 * redirects, several default routes with the same metric), the result is `false`.
 */
export function isDeliveredByUnion(world: World, key: FlowKey, budget: ProofBudget): boolean {
  if (isIPv6(key.to)) return false;
  const hasCompetitors = world.hosts.some(({ stages }) => stages.some(hasCompetingDefaults));
  if (hasStaleCaches(world) || hasSharedMac(world) || hasCompetitors) return false;
  const learnable: Learnable = new Map();
  for (;;) {
    const size = countEntries(learnable);
    const isGood = exploreBothWays(world, key, { learnable, budget });
    if (!isGood) return false;
    if (countEntries(learnable) === size) return true;
  }
}

/** The entries that a host may have cached from the flow's packets, keyed as in `Walk.learnt`. */
type Learnable = Map<string, Set<Walk["learnt"] extends Map<string, infer M> ? M : never>>;

interface Exploring {
  readonly learnable: Learnable;
  readonly budget: ProofBudget;
}

function exploreBothWays(world: World, key: FlowKey, exploring: Exploring): boolean {
  const request = explore(world, { host: key.host, source: null, destination: key.to }, exploring);
  if (request === null) return false;
  for (const responder of request.accepted) {
    if (world.hosts[responder]?.stages.some((stage) => stage.ignoresEcho) !== false) return false;
    for (const source of request.sources) {
      const reply = explore(world, { host: responder, source: key.to, destination: source }, exploring);
      if (reply === null || [...reply.accepted].some((host) => host !== key.host)) return false;
    }
  }
  return true;
}

interface Sending {
  readonly host: number;
  readonly source: Ip | null;
  readonly destination: Ip;
}

/** A place, with the stage in which the host was consulted on the path; -1 if it was not. */
interface Node extends Place {
  readonly stage: number;
}

interface Explored {
  readonly accepted: ReadonlySet<number>;
  readonly sources: ReadonlySet<Ip>;
}

/** All paths of one packet over all stages; null if any path fails or the folded graph is not short and acyclic. */
function explore(world: World, sending: Sending, exploring: Exploring): Explored | null {
  const accepted = new Set<number>();
  const sources = new Set<Ip>();
  const edges: Edges = new Map();
  const open: { readonly node: Node; readonly packet: Packet }[] = [];
  const seen = new Set<string>();
  const arrive = (from: number, node: Node, packet: Packet): void => {
    edges.set(from, (edges.get(from) ?? new Set()).add(node.host));
    const name = `${node.host} ${node.link} ${node.stage} ${packet.source}`;
    if (seen.has(name)) return;
    seen.add(name);
    open.push({ node, packet });
  };
  const isDeparted = eachWalk(world, sending.host, exploring, (walk) => {
    const departure = departPacket(walk, sending);
    if (departure.kind === "ended") {
      accepted.add(sending.host);
      sources.add(departure.way.source);
      return departure.way.end === "accepted";
    }
    sources.add(departure.packet.source);
    const next = carryOn(walk, departure.egress, departure.packet);
    if (next !== null) arrive(sending.host, next, departure.packet);
    return next !== null;
  });
  if (!isDeparted) return null;
  for (let at = open.pop(); at !== undefined; at = open.pop()) {
    const { node, packet } = at;
    const isGood = eachWalk(world, node.host, exploring, (walk) => {
      if (node.stage >= 0 && walk.stageOf[node.host] === -1) walk.stageOf[node.host] = node.stage;
      const received = receivePacket(walk, node, packet);
      if (received.kind === "end") {
        accepted.add(node.host);
        return received.end === "accepted" && !isInVrf(world, node);
      }
      const next = received.isRedirecting ? null : carryOn(walk, received.egress, packet);
      if (next !== null) arrive(node.host, next, packet);
      return next !== null;
    });
    if (!isGood) return null;
  }
  return isShortAndAcyclic(edges, sending.host) ? { accepted, sources } : null;
}

/** Only a reply outside all VRFs is explored. */
function isInVrf(world: World, { host, link }: Place): boolean {
  return world.hosts[host]?.stages.some((stage) => stage.linkByName.get(link)?.vrf) === true;
}

/** null if the hop fails, or is of a kind that the graph does not follow: tunnels and broadcast frames. */
function carryOn(walk: Walk, egress: Parameters<typeof carryPacket>[1], packet: Packet): Node | null {
  if (egress.link.link.type.kind === "vxlan" || egress.link.link.type.kind === "other") return null;
  const carried = carryPacket(walk, egress, packet);
  if (carried.kind !== "arrived" || walk.hasMetStrayAddress || walk.hasHadMemories) return null;
  return { host: carried.host, link: carried.link, stage: walk.stageOf[carried.host] ?? -1 };
}

/** Runs one hop of one host with nothing learnt, and with each entry that it may have learnt. Returns false as soon as `work` does. */
function eachWalk(world: World, host: number, exploring: Exploring, work: (walk: Walk) => boolean): boolean {
  const own = [...exploring.learnable].filter(([key]) => key.startsWith(`${host} `));
  const presets = own.flatMap(([key, macs]) => [...macs].map((mac) => [key, mac] as const));
  return [null, ...presets].every((preset) =>
    eachChoice(world, exploring, (walk) => {
      if (preset !== null) walk.learnt.set(...preset);
      return work(walk);
    }),
  );
}

/** Every choice of stages and of the kernel. */
function eachChoice(world: World, { learnable, budget }: Exploring, work: (walk: Walk) => boolean): boolean {
  const chooser = buildChooser();
  do {
    if (budget.left <= 0 || world.work.left <= 0) return false;
    budget.left -= 1;
    const walk = startWalk(world, chooser, false);
    // Firewall queries are compared during flow enumeration.
    if (!work(walk) || walk.questions.length > 0 || walk.hasMetRules) return false;
    for (const [key, mac] of walk.learnt) learnable.set(key, (learnable.get(key) ?? new Set()).add(mac));
  } while (chooser.advance());
  return true;
}

type Edges = Map<number, Set<number>>;

/** Measures the graph's depth from one host, and detects a cycle or a path longer than the TTL. */
function isShortAndAcyclic(edges: Edges, start: number): boolean {
  const depths = new Map<number, number>();
  const isOpen = new Set<number>();
  const stack = [{ host: start, next: [...(edges.get(start) ?? [])] }];
  isOpen.add(start);
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    const host = top.next.pop();
    if (host === undefined) {
      const below = [...(edges.get(top.host) ?? [])].map((each) => depths.get(each) ?? 0);
      depths.set(top.host, 1 + Math.max(0, ...below));
      isOpen.delete(top.host);
      stack.pop();
    } else if (isOpen.has(host)) {
      return false;
    } else if (!depths.has(host)) {
      isOpen.add(host);
      stack.push({ host, next: [...(edges.get(host) ?? [])] });
    }
  }
  return (depths.get(start) ?? 0) <= MAX_HOPS;
}

function hasStaleCaches(world: World): boolean {
  return world.hosts.some(({ stages }) =>
    stages.some((stage) => [...stage.neighbours.values()].some((entry) => !entry.isPermanent)),
  );
}

function hasSharedMac(world: World): boolean {
  const owners = new Map<string, string>();
  for (const [index, { stages }] of world.hosts.entries()) {
    for (const { link } of stages.flatMap((stage) => stage.links)) {
      const place = `${index} ${link.name}`;
      if (link.mac === null) continue;
      if ((owners.get(link.mac) ?? place) !== place && link.master === null && link.type.kind !== "bridge")
        return true;
      owners.set(link.mac, place);
    }
  }
  return false;
}

function countEntries(learnable: Learnable): number {
  return [...learnable.values()].reduce((sum, macs) => sum + macs.size, 0);
}
