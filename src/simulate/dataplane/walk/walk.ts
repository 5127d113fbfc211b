import { cached, isUnstatedWay, type LinkName, type Recollection, type WireguardPeer } from "#model/index.js";
import type { IPv4, Mac } from "#model/ip/index.js";
import { ECHO_BYTES } from "../layer2/domain-graph.js";
import type { Domain, Layer2 } from "../layer2/layer2.js";
import type { Leg } from "../layer2/leg.js";
import type { AskedNeighbour, AskedNextHop, Recalled } from "../memory/recollection.js";
import { type CompiledHost, type CompiledLink, neighbourKey } from "../routing/compiled-host.js";
import type { Carrying, Question, Translation } from "./asked.js";
import type { Chooser } from "./chooser.js";
import { asUnstated, type Hop, type SentRedirect } from "./explanation.js";
import type { TrackedConnection } from "./held.js";
import type { Packet, PacketWay, Sending } from "./packet.js";
import type { World } from "./world.js";

/** One walk in the making: the stages met so far, what hosts have learnt within the flow, and the explanation. */
export interface Walk {
  readonly world: World;
  readonly chooser: Chooser;
  /** Chosen stage by host index, -1 where the host has not been asked. */
  readonly stageOf: Int32Array;
  /** Hosts of several stages in the order in which they were asked. */
  readonly support: number[];
  readonly learnt: Map<string, Mac>;
  /** Who last sent a frame with this address into a domain: the switch knows that port. */
  readonly lastSpeaker: Map<Domain, Map<Mac, Leg>>;
  /** Where switches and bridges have learnt an address to be whose frames may go astray, by place and address. */
  readonly learntPorts: Map<string, string | Leg>;
  /** A frame was sent to such an address: its way depends on all frames before it. */
  hasMetStrayAddress: boolean;
  /** Length of the IP packet in hand, or of its largest fragment: a tunnel's is longer than what it carries. */
  packetBytes: number;
  /** The packet in hand may be cut: it does not say `DF`. */
  mayFragment: boolean;
  /** The size that the flow is asked about; null for a packet that fits every link. */
  measured: Measured | null;
  /** What the sender has learnt in this flow of the path MTU, in bytes; null: nothing. */
  pathMtu: number | null;
  /** What was chosen where a host may still have an old entry, by host and what it is about; null: it has none. */
  readonly recalled: Map<string, Recollection | null>;
  /** Some host had such a choice. */
  hasHadMemories: boolean;
  /** An entry that the world has been told to remember cannot be there in this state. */
  isImpossible: boolean;
  readonly announcements: ArpAnnouncement[];
  /** Announcements from here on were made while the packet in hand waits for its neighbour. */
  concurrentFrom: number;
  /** What a host last took among default routes of one metric, by host index. */
  readonly lastDefault: Map<number, number>;
  /** What the packet in hand is. */
  carrying: Carrying;
  /** What packet filters were asked that nobody knows. */
  readonly questions: Question[];
  /** Follows what such filters may do to the source of a request, as a choice; else they are taken to let packets pass as they are. */
  followsFilters: boolean;
  readonly translations: Translation[];
  /** Some host on the way has rules. */
  hasMetRules: boolean;
  /** One of them dropped a packet of the flow. */
  isDroppedByRule: boolean;
  /** In how many ways rules could have let the flow come so far. */
  ways: number;
  /** What conntrack has learnt of the flow, on all hosts. */
  readonly connections: TrackedConnection[];
  /** The packet in hand is in fragments. */
  isCut: boolean;
  /** What each tunnel that the packet is in has added to it, in bytes. */
  readonly tunnels: number[];
  /** WireGuard answers to where it heard a peer from. */
  readonly heardPeers: { readonly host: number; readonly peer: WireguardPeer; readonly outer: Packet }[];
  /** Which of its sets the flow has changed on each host. */
  writtenSets: ReadonlyMap<number, number> | null;
  /** Choices that hold for all packets of the flow. */
  chosen: Map<string, number> | null;
  /** null where no explanation is wanted. */
  hops: Hop[] | null;
  readonly findings: Set<string>;
  readonly redirects: SentRedirect[];
  layer2: Layer2 | null;
  /** Grows with each thing learnt: two equal positions of a packet are a loop only if nothing was learnt between them. */
  version: number;
}

/** How an ICMP error travels: `walkPacket` gives itself. */
export type Send = (walk: Walk, sending: Sending) => PacketWay;

/** A packet whose size is the question, and who sends it. */
export interface Measured {
  readonly sender: number;
  /** Length of the IP packet. */
  readonly bytes: number;
  readonly replyBytes: number;
  /** Whether routers may cut the request. */
  readonly mayFragment: boolean;
}

/** An ARP request that a whole domain heard. */
export interface ArpAnnouncement {
  /** Nobody answered: the request is made again and again. */
  isRepeated: boolean;
  readonly domain: Domain;
  readonly ip: IPv4;
  readonly mac: Mac;
  /** Legs whose host owns the address asked for and keeps silent: it takes nothing from the request either. */
  readonly withheldBy: readonly Leg[];
}

/** Starts a walk with nothing learnt. */
export function startWalk(world: World, chooser: Chooser, isTraced: boolean): Walk {
  return {
    world,
    chooser,
    stageOf: new Int32Array(world.hosts.length).fill(-1),
    support: [],
    learnt: new Map(),
    lastSpeaker: new Map(),
    learntPorts: new Map(),
    hasMetStrayAddress: false,
    packetBytes: ECHO_BYTES,
    recalled: new Map(),
    hasHadMemories: false,
    isImpossible: false,
    mayFragment: true,
    measured: null,
    pathMtu: null,
    announcements: [],
    concurrentFrom: Number.POSITIVE_INFINITY,
    lastDefault: new Map(),
    carrying: "request",
    questions: [],
    followsFilters: false,
    translations: [],
    hasMetRules: false,
    isDroppedByRule: false,
    ways: 1,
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

/** The state that a host is in during this walk; the first question chooses it among the host's stages. */
export function stateOf(walk: Walk, host: number): CompiledHost {
  const chosen = walk.world.hosts[host]?.stages[stageIndex(walk, host)];
  if (chosen === undefined) throw new RangeError(`host ${host} has no stage`);
  return chosen;
}

/** Chooses among so many options, and the same whenever the flow asks by this name again. */
export function chooseOnce(walk: Walk, name: string, options: number): number {
  walk.chosen ??= new Map();
  return cached(walk.chosen, name, () => walk.chooser.choose(options));
}

/** The domain that a link sends into; asks for the stage of every host on which layer 2 depends. */
export function domainOf(walk: Walk, host: number, link: LinkName): Domain | null {
  walk.layer2 ??= walk.world.layer2((index) => stageIndex(walk, index));
  return walk.layer2.domainOf(host, link);
}

/** What a host has in its cache for an address: what it learnt in this walk, what it heard since, or what the snapshot says. */
export function cachedMac(walk: Walk, host: number, link: CompiledLink, ip: IPv4): Mac | null {
  const key = neighbourKey(link.name, ip);
  const entry = stateOf(walk, host).neighbours.get(key);
  if (entry?.isPermanent === true) return entry.mac;
  const learnt = walk.learnt.get(`${host} ${key}`);
  if (learnt !== undefined) return learnt;
  const old = recallNeighbour(walk, { host, link: link.name, ip });
  const kept = old?.entry.kind === "neighbour" ? old.entry.mac : entry?.mac;
  return kept === undefined ? null : (heard(walk, host, link, ip) ?? kept);
}

/** The entry of an earlier stage that the host still has for a neighbour, or null; which one, and whether, is a choice. */
export function recallNeighbour(walk: Walk, place: Omit<AskedNeighbour, "domain">): Recollection | null {
  const { host, link, ip } = place;
  const { memory } = walk.world;
  if (memory === null) return null;
  return remember(walk, `${host} ${neighbourKey(link, ip)}`, () =>
    memory.neighbours({ ...place, domain: () => domainOf(walk, host, link) }, (other) => ageOf(walk, other)),
  );
}

/** The next hop that an earlier redirect gave the host for a destination, or null; which one, and whether, is a choice. */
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
  const chosen = options[choice - 1] ?? null;
  walk.recalled.set(key, chosen);
  return chosen;
}

/** The stage of a host, numbered over the whole change. */
function ageOf(walk: Walk, host: number): number {
  return (walk.world.memory?.base[host] ?? 0) + stageIndex(walk, host);
}

/** A host takes an address into its cache; a permanent entry stays as it is. */
export function learn(
  walk: Walk,
  host: number,
  link: LinkName,
  entry: { readonly ip: IPv4; readonly mac: Mac },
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

/** Whether the host may also be heard in domains of which not everything is known. */
export function isInFog(walk: Walk, host: number): boolean {
  return walk.layer2?.isInFog(host) === true;
}

/** A broadcast request corrects the entries that others already have for its sender; net/ipv4/arp.c, "Update our ARP tables". */
function heard(walk: Walk, host: number, link: CompiledLink, ip: IPv4): Mac | null {
  if (walk.announcements.length === 0) return null;
  const domain = domainOf(walk, host, link.name);
  const isDeaf = ({ withheldBy }: ArpAnnouncement): boolean =>
    withheldBy.some((leg) => leg.host === host && leg.link === link.name);
  return (
    walk.announcements.findLast((said) => said.ip === ip && said.domain === domain && !isDeaf(said))?.mac ??
    null
  );
}

/** The address of a waited-for neighbour that asks for somebody itself meanwhile: its request answers the wait. */
export function overheard(walk: Walk, domain: Domain, ip: IPv4): Mac | null {
  const said = walk.announcements.findLast(
    (announcement, index) =>
      announcement.ip === ip &&
      announcement.domain === domain &&
      (announcement.isRepeated || index >= walk.concurrentFrom),
  );
  return said?.mac ?? null;
}

function stageIndex(walk: Walk, host: number): number {
  const known = walk.stageOf[host] ?? 0;
  if (known >= 0) return known;
  const count = walk.world.hosts[host]?.stages.length ?? 0;
  const chosen = walk.chooser.choose(count);
  walk.stageOf[host] = chosen;
  if (count > 1) walk.support.push(host);
  return chosen;
}
