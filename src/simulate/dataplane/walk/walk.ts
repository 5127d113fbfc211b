import { cached, isUnstatedWay, type LinkName, type Recollection, type WireguardPeer } from "#model/index.js";
import type { Ip, Mac } from "#model/ip/index.js";
import { PING_BYTES } from "../layer2/domain-graph.js";
import { findIsolation } from "../layer2/isolation.js";
import type { Domain, Layer2 } from "../layer2/layer2.js";
import type { Leg } from "../layer2/leg.js";
import { findSpreadLoss, type SpreadFrame, type SpreadLoss } from "../layer2/spread-frames.js";
import type { AskedNeighbour, AskedNextHop, Recalled } from "../memory/recollection.js";
import { type CompiledHost, type CompiledLink, neighbourKey } from "../routing/compiled-host.js";
import type { Carrying, Question, Translation } from "./asked.js";
import type { Chooser } from "./chooser.js";
import { asUnstated, type Hop, type SentRedirect } from "./explanation.js";
import type { TrackedConnection } from "./held.js";
import type { Packet, PacketWay, Sending, Transfer } from "./packet.js";
import type { World } from "./world.js";

/** A walk in progress: the stages met so far, what hosts have learnt within the flow, and the explanation. */
export interface Walk {
  readonly world: World;
  readonly chooser: Chooser;
  /** Chosen stage by host index; -1 if the host has not been queried. */
  readonly stageOf: number[];
  /** Hosts with several stages, in the order in which they were queried. */
  readonly support: number[];
  readonly learnt: Map<string, Mac>;
  /** The leg that last sent a frame from this address into a domain. The switch has learnt that port. */
  readonly lastSpeaker: Map<Domain, Map<Mac, Leg>>;
  /** The ports that switches and bridges have learnt for addresses whose frames may be misdirected, by place and address. */
  readonly learntPorts: Map<string, string | Leg>;
  /** A frame was sent to such an address, so its path depends on all earlier frames. */
  hasMetStrayAddress: boolean;
  /** Length of the current IP packet, or of its largest fragment. A tunnel packet is longer than its payload. */
  packetBytes: number;
  /** The current packet may be fragmented: `DF` is not set. */
  mayFragment: boolean;
  /** The packet size being checked; null for a packet that fits every link. */
  measured: Measured | null;
  /** The path MTU that the sender has learnt in this flow, in bytes; null if none. */
  pathMtu: number | null;
  /** The same for the sender of an IPv6 reply or tunnel packet, until it has reacted. */
  tooBig: number | null;
  /** The choice made for each old entry that a host may still have, by host and subject; null means no entry. */
  readonly recalled: Map<string, Recollection | null>;
  /** Some host had such a choice. */
  hasHadMemories: boolean;
  /** An entry that the world has been told to remember cannot be there in this state. */
  isImpossible: boolean;
  readonly announcements: ArpAnnouncement[];
  /** Announcements from here on were made while the current packet waits for its neighbour. */
  concurrentFrom: number;
  /** Each host's last choice among default routes of equal metric, by host index. */
  readonly lastDefault: Map<number, number>;
  /** What bridges have learnt from the frames that were followed cable by cable. */
  taught: readonly string[];
  /** The IPv6 neighbours that pods and their nodes have resolved. */
  readonly podNeighbours: string[];
  /** The role of the current packet. */
  carrying: Carrying;
  /** The questions put to unknown firewalls. */
  readonly questions: Question[];
  /** Explores, as a choice, what such firewalls may do to a request's source. Otherwise they are assumed to pass packets unchanged. */
  followsFilters: boolean;
  readonly translations: Translation[];
  /** Some host on the path has rules. */
  hasMetRules: boolean;
  /** One of them dropped a packet of the flow. */
  isDroppedByRule: boolean;
  /** The number of ways in which rules could have let the flow get this far. */
  ways: number;
  /** What conntrack has learnt of the flow, on all hosts. */
  readonly connections: TrackedConnection[];
  /** The current packet is fragmented. */
  isCut: boolean;
  /** The overhead of each tunnel that the packet is in, in bytes. */
  readonly tunnels: number[];
  /** WireGuard replies to the endpoint from which it received a peer's packet. */
  readonly heardPeers: { readonly host: number; readonly peer: WireguardPeer; readonly outer: Packet }[];
  /** Which of its sets the flow has changed on each host. */
  writtenSets: ReadonlyMap<number, number> | null;
  /** Choices that hold for all packets of the flow. */
  chosen: Map<string, number> | null;
  /** How many firewall rules were evaluated, as a measure of work. */
  rulesTried: number;
  /** null if no explanation was requested. */
  hops: Hop[] | null;
  /** Only for an exchange: its hops so far, and the pod that its node masquerades without a rule. */
  exchange?: { readonly transfers: Transfer[]; readonly masqueraded: Ip | undefined };
  readonly findings: Set<string>;
  readonly redirects: SentRedirect[];
  layer2: Layer2 | null;
  /** How the outcome depends on the cables that bonds choose. */
  bondDoubt?: string;
  /** Grows with each thing learnt: two equal positions of a packet are a loop only if nothing was learnt between them. */
  version: number;
}

/** Sends an ICMP error; `walkPacket` passes itself in. */
export type Send = (walk: Walk, sending: Sending) => PacketWay;

/** A packet whose size is being checked, and its sender. */
export interface Measured {
  readonly sender: number;
  /** Length of the IP packet. */
  readonly bytes: number;
  readonly replyBytes: number;
  /** Whether routers may fragment the request. */
  readonly mayFragment: boolean;
}

/** An ARP request that a domain received, except behind isolated ports. */
export interface ArpAnnouncement {
  /** There was no reply, so the request is repeated. */
  isRepeated: boolean;
  readonly domain: Domain;
  readonly ip: Ip;
  readonly from: Leg;
  /** Legs whose host owns the target address but does not reply. It learns nothing from the request either. */
  readonly withheldBy: readonly Leg[];
}

/** Starts a walk with nothing learnt. */
export function startWalk(world: World, chooser: Chooser, isTraced: boolean): Walk {
  world.work.left -= world.stepsPerWalk;
  return {
    world,
    chooser,
    stageOf: new Array<number>(world.hosts.length).fill(-1),
    support: [],
    learnt: new Map(),
    lastSpeaker: new Map(),
    learntPorts: new Map(),
    hasMetStrayAddress: false,
    packetBytes: PING_BYTES,
    recalled: new Map(),
    hasHadMemories: false,
    isImpossible: false,
    mayFragment: true,
    measured: null,
    pathMtu: null,
    tooBig: null,
    announcements: [],
    concurrentFrom: Number.POSITIVE_INFINITY,
    lastDefault: new Map(),
    taught: [],
    podNeighbours: [],
    carrying: "request",
    questions: [],
    followsFilters: false,
    translations: [],
    hasMetRules: false,
    isDroppedByRule: false,
    ways: 1,
    rulesTried: 0,
    connections: [],
    isCut: false,
    tunnels: [],
    heardPeers: [],
    writtenSets: null,
    chosen: null,
    hops: isTraced ? [] : null,
    findings: new Set(),
    redirects: [],
    layer2: null,
    version: 0,
  };
}

/** A host's state during this walk. The first query chooses it among the host's stages. */
export function stateOf(walk: Walk, host: number): CompiledHost {
  const chosen = walk.world.hosts[host]?.stages[stageIndex(walk, host)];
  if (chosen === undefined) throw new RangeError(`host ${host} has no stage`);
  return chosen;
}

/** Chooses among this many options, and returns the same choice for this name throughout the flow. */
export function chooseOnce(walk: Walk, name: string, options: number): number {
  walk.chosen ??= new Map();
  return cached(walk.chosen, name, () => walk.chooser.choose(options));
}

/** The domain that a link sends into; asks for the stage of every host on which layer 2 depends. */
export function domainOf(walk: Walk, host: number, link: LinkName): Domain | null {
  walk.layer2 ??= walk.world.layer2((index) => stageIndex(walk, index));
  return walk.layer2.domainOf(host, link);
}

/** A host's cache entry for an address: learnt in this walk, received since, or from the snapshot. */
export function cachedMac(walk: Walk, host: number, link: CompiledLink, ip: Ip): Mac | null {
  const key = neighbourKey(link.name, ip);
  const entry = stateOf(walk, host).neighbours.get(key);
  if (entry?.isPermanent === true) return entry.mac;
  const learnt = walk.learnt.get(`${host} ${key}`);
  if (learnt !== undefined) return learnt;
  const old = recallNeighbour(walk, { host, link: link.name, ip });
  const kept = old?.entry.kind === "neighbour" ? old.entry.mac : entry?.mac;
  return kept === undefined ? null : (received(walk, host, link, ip) ?? kept);
}

/** The entry that the host still has for a neighbour from an earlier stage, or null. The result is a choice. */
export function recallNeighbour(walk: Walk, place: Omit<AskedNeighbour, "domain">): Recollection | null {
  const { host, link, ip } = place;
  const { memory } = walk.world;
  if (memory === null) return null;
  const asked = { host, link, ip, domain: () => domainOf(walk, host, link) };
  return remember(walk, `${host} ${link} ${ip}`, () => memory.neighbours(asked, (of) => ageOf(walk, of)));
}

/** The next hop that an earlier redirect gave the host for a destination, or null. The result is a choice. */
export function recallNextHop(walk: Walk, asked: AskedNextHop): Recollection | null {
  const { memory } = walk.world;
  if (memory === null) return null;
  const { host, link, gateway, destination } = asked;
  return remember(walk, `${host} ${link} ${gateway} ${destination}`, () =>
    memory.redirects(asked, (other) => ageOf(walk, other)),
  );
}

/** Chooses once for the flow. */
function remember(walk: Walk, key: string, recall: () => Recalled): Recollection | null {
  const known = walk.recalled.get(key);
  if (known !== undefined) return known;
  const recalled = recall();
  if (recalled === "impossible") walk.isImpossible = true;
  const options = recalled === "impossible" ? [] : recalled;
  if (options.length > 0) walk.hasHadMemories = true;
  const choice = walk.world.memory?.isGiven === true ? 1 : walk.chooser.choose(options.length + 1);
  return cached(walk.recalled, key, () => options[choice - 1] ?? null);
}

/** The stage of a host, numbered over the whole change. */
function ageOf(walk: Walk, host: number): number {
  return (walk.world.memory?.base[host] ?? 0) + stageIndex(walk, host);
}

/** Adds an address to a host's cache; a permanent entry is unchanged. */
export function learn(
  walk: Walk,
  host: number,
  link: LinkName,
  entry: { readonly ip: Ip; readonly mac: Mac },
): void {
  const key = `${host} ${neighbourKey(link, entry.ip)}`;
  if (walk.learnt.get(key) === entry.mac) return;
  walk.learnt.set(key, entry.mac);
  walk.version += 1;
}

/** Adds a line to the explanation. */
export function note(walk: Walk, host: number, hop: Omit<Hop, "host">): void {
  const at = walk.world.hosts[host];
  if (walk.hops === null || at === undefined) return;
  const link = hop.link === null ? undefined : at.stages[0]?.linkByName.get(hop.link)?.link;
  walk.hops.push({ host: at.id, ...(link !== undefined && isUnstatedWay(link) ? asUnstated(hop) : hop) });
}

/** Whether the host's frames may also reach domains that are not fully known. */
export function isInFog(walk: Walk, host: number): boolean {
  return walk.layer2?.isInFog(host) === true;
}

/** A broadcast request corrects the entries that others already have for its sender; net/ipv4/arp.c, "Update our ARP tables". */
function received(walk: Walk, host: number, link: CompiledLink, ip: Ip): Mac | null {
  if (walk.announcements.length === 0) return null;
  const domain = domainOf(walk, host, link.name);
  const isOwn = (leg: Leg): boolean => leg.host === host && leg.link === link.name;
  const isDeaf = ({ withheldBy, from }: ArpAnnouncement): boolean =>
    withheldBy.some(isOwn) ||
    domain?.byHost.get(host)?.some((leg) => isOwn(leg) && !mayHear(walk, domain, from, leg)) === true;
  return (
    walk.announcements.findLast((said) => said.ip === ip && said.domain === domain && !isDeaf(said))?.from
      .mac ?? null
  );
}

/** The address of an awaited neighbour that meanwhile sends its own ARP request, which ends the wait. */
export function overheard(walk: Walk, domain: Domain, own: Leg, ip: Ip): Mac | null {
  const said = walk.announcements.findLast(
    (announcement, index) =>
      announcement.ip === ip &&
      announcement.domain === domain &&
      (announcement.isRepeated || index >= walk.concurrentFrom) &&
      mayHear(walk, domain, announcement.from, own),
  );
  return said?.from.mac ?? null;
}

/** Whether a broadcast may get from one leg to the other. */
export function mayHear(walk: Walk, domain: Domain, from: Leg, to: Leg): boolean {
  if (findIsolation(domain, from, to, true) !== null) return false;
  return askBonds(walk, domain, { kind: "arp-request", from, to })?.kind !== "lost";
}

/** Whether a bond sends the frame on a cable that the other end ignores. */
export function askBonds(walk: Walk, domain: Domain, frame: SpreadFrame): SpreadLoss | null {
  if (!walk.world.hasStaticBonds) return null;
  const hosts = { bondPorts: walk.world.bondPorts, hostAt: (index: number) => stateOf(walk, index).host };
  return findSpreadLoss(hosts, domain.portsBetween(frame.from, frame.to), frame);
}

function stageIndex(walk: Walk, host: number): number {
  const known = walk.stageOf[host] ?? 0;
  if (known >= 0) return known;
  const count = walk.world.hosts[host]?.stages.length ?? 0;
  const only = walk.world.hosts[host]?.only;
  const chosen =
    only === undefined ? walk.chooser.choose(count) : (only[walk.chooser.choose(only.length)] ?? 0);
  walk.stageOf[host] = chosen;
  if (count > 1) walk.support.push(host);
  return chosen;
}
