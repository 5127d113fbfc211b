import {
  cached,
  everyStage,
  type Host,
  type HostId,
  type LinkName,
  linkOf,
  type Recollection,
  type Segment,
  type Snapshot,
  type StagedHost,
  type WorkMeter,
} from "#model/index.js";
import { type Family, IPV4, IPV6, type Ip } from "#model/ip/index.js";
import { Cabling } from "../cables/cabling.js";
import { isStaticBond } from "../layer2/bond-ends.js";
import { type Layout, layOut } from "../layer2/lay-out.js";
import { variesInLayer2 } from "../layer2/layer2.js";
import { buildMemory, type Memory } from "../memory/memory.js";
import { type CompiledHost, compileHost, type WorldHost } from "../routing/compiled-host.js";
import { findAnycast, indexOwners, mayAnswerForOthers } from "../routing/owners.js";
import { type Traits, traitsOf } from "../routing/traits.js";

/** Hosts with their possible states, by name and by address. */
export interface HostIndex {
  readonly hosts: readonly WorldHost[];
  readonly indexOf: ReadonlyMap<HostId, number>;
  /** Hosts that have the address as a local one in some stage. */
  readonly owners: ReadonlyMap<Ip, readonly number[]>;
}

/** Hosts with their possible states and an index of who may own or answer for what; shared by all walks through it. */
export interface World extends HostIndex {
  readonly family: Family;
  readonly traits: Traits;
  /** The routers that have this as an anycast address in some stage. */
  readonly anycast: (address: Ip) => readonly number[];
  /** Hosts that have local networks (an address range of type local) or may answer ARP for others in some stage. */
  readonly proxies: readonly number[];
  /** Hosts with a module that was not read. */
  readonly partlyRead: readonly number[];
  /** Hosts that have an unknown leased address in some stage. */
  readonly tenants: readonly number[];
  /** Hosts whose stages differ in layer 2. */
  readonly layer2Varying: readonly number[];
  /** The broadcast domains with each varying host in the given stage (by host index). */
  readonly layer2: Layout;
  /** Some host has an unknown firewall that sees bridged frames. */
  readonly hasFilteredBridges: boolean;
  /** Some bond sends on all its ports without asking the other end. */
  readonly hasStaticBonds: boolean;
  /** With it, verdicts depend on the digits of MAC addresses, so the hosts of a class are no longer alike. */
  readonly bondPorts?: Snapshot["bondPorts"];
  /** Indexes the cables of a snapshot, once. */
  readonly indexCables?: () => Cabling;
  /** With it, frames are followed cable by cable instead of through broadcast domains. */
  readonly cabling?: Cabling;
  /** Some host has rules that were read. */
  readonly hasRules: boolean;
  /** Whether the wiring lists a link, and so defines what it connects to. */
  readonly isWired: (host: HostId, link: LinkName) => boolean;
  /** Whether the MTU of a link differs between the stages of its host, including past ones. */
  readonly isResized: (host: number, link: LinkName) => boolean;
  /** Cache entries that hosts may have kept from earlier stages; null if none has a history. */
  readonly memory: Memory | null;
  /** The addresses that a host, by index, announces to the other overlay nodes for its pods. */
  readonly announced: (host: number) => AnnouncedAddresses;
  /** Walks and broadcast domains are paid from it. Whoever enumerates states stops when it runs out. */
  readonly work: WorkMeter;
  readonly stepsPerWalk: number;
  /** Called when a packet goes to all hosts of a segment, so that its fate may depend on any of them. */
  readonly onBroadcast?: () => void;
}

/** The world of one snapshot. */
export function buildSnapshotWorld(snapshot: Snapshot): World {
  const hosts = [...snapshot.hosts.values()].map((host) => ({
    id: host.id,
    stages: [host],
  }));
  const world = buildWorld(hosts, snapshot.segments);
  // Neighbour discovery is multicast, so bonds hash it and switches flood it in other ways than ARP.
  if (world.family === IPV6 || snapshot.bondPorts === undefined) return world;
  let cabling: Cabling | undefined;
  const indexCables = (): Cabling => {
    cabling ??= new Cabling(
      world.hosts.flatMap(({ stages }) => stages),
      snapshot,
    );
    return cabling;
  };
  return { ...world, bondPorts: snapshot.bondPorts, indexCables };
}

/** Indexes hosts, each with its possible states. If `only` is given, they remember exactly these entries. */
export function buildWorld(
  staged: readonly StagedHost[],
  segments: readonly Segment[],
  only: readonly Recollection[] | null = null,
  work: WorkMeter = { left: Number.POSITIVE_INFINITY },
): World {
  const { hosts, indexOf, owners } = indexHosts(staged);
  const layer2Varying = hosts.flatMap((host, index) => (variesInLayer2(host.stages) ? [index] : []));
  const longest = staged.reduce(
    (most, { way, stages }) => Math.max(most, (way?.left.length ?? 0) + stages.length),
    1,
  );
  const family = hosts[0]?.stages[0]?.family ?? IPV4;
  return {
    family,
    traits: traitsOf(family),
    anycast: findAnycast(hosts.map(({ stages }) => stages)),
    hosts,
    indexOf,
    owners,
    proxies: hosts.flatMap((host, index) => (host.stages.some(mayAnswerForOthers) ? [index] : [])),
    partlyRead: hosts.flatMap(({ stages }, index) =>
      stages.some((stage) => stage.isPartlyRead) ? [index] : [],
    ),
    tenants: hosts.flatMap((host, index) =>
      host.stages.some(({ leases }) => leases.length > 0) ? [index] : [],
    ),
    layer2Varying,
    layer2: layOut(hosts, segments, layer2Varying, { work }),
    hasFilteredBridges: hosts.some(({ stages }) => stages.some(filtersBridges)),
    hasStaticBonds: staged.some(({ stages }) => stages.some(({ links }) => links.some(isStaticBond))),
    hasRules: staged.some(({ stages }) => stages.some(({ firewall }) => firewall !== undefined)),
    isWired: indexWired(segments),
    isResized: (host, link) =>
      new Set(staged[host] && everyStage(staged[host]).map((stage) => linkOf(stage, link)?.mtu)).size > 1,
    memory: buildMemory(staged, segments, only),
    announced: indexAnnounced(staged),
    work,
    stepsPerWalk: Math.ceil(longest / STAGES_PER_STEP),
  };
}

/** A walk searches the earlier stages of its hosts for what their caches may hold. */
const STAGES_PER_STEP = 4;

/** The part of a world that lists its flows. */
export function indexHosts(staged: readonly StagedHost[]): HostIndex {
  const hosts = staged.map(({ id, stages }) => ({ id, stages: stages.map(compileHost) }));
  return {
    hosts,
    indexOf: new Map(hosts.map((host, index) => [host.id, index])),
    owners: indexOwners(hosts.map(({ stages }) => stages)),
  };
}

function indexWired(segments: readonly Segment[]): World["isWired"] {
  let wired: ReadonlySet<string> | null = null;
  return (host, link) => {
    wired ??= new Set(segments.flatMap(({ ports }) => ports.map((port) => `${port.host} ${port.link}`)));
    return wired.has(`${host} ${link}`);
  };
}

function filtersBridges({ host: { filter, links } }: CompiledHost): boolean {
  return filter?.seesBridged === true && links.some(({ master }) => master !== null);
}

/** The addresses that other nodes may have for reaching one host's pods. */
interface AnnouncedAddresses {
  /** Its announcement differs between its stages, including past ones. */
  readonly isMoving: boolean;
  /** For each possible stage: its current announcement, and its others in this phase, since peers receive them with a delay. */
  readonly byStage: ReadonlyMap<Host, readonly Ip[]>;
}

/** Returns a lookup by host index. Each host is inspected when a walk first needs it. */
function indexAnnounced(staged: readonly StagedHost[]): (host: number) => AnnouncedAddresses {
  const known = new Map<number, AnnouncedAddresses>();
  return (host) => cached(known, host, () => readAnnounced(staged[host]));
}

function readAnnounced(host: StagedHost | undefined): AnnouncedAddresses {
  if (host === undefined) return { isMoving: false, byStage: new Map() };
  const { stages, way } = host;
  const all = everyStage(host).map(announcedIn);
  const base = all.length - stages.length;
  const byStage = stages.map((state, stage) => {
    const since =
      way?.isHeardAtOnce === true ? base + stage : Math.min(way?.starts.at(-1) ?? 0, base + stage);
    const told = all.slice(since, base + stage + 1).reverse();
    return [state, [...new Set(told.filter((address) => address !== null))]] as const;
  });
  return { isMoving: all.some((address) => address !== all[0]), byStage: new Map(byStage) };
}

function announcedIn({ owners }: Host): Ip | null {
  return owners?.announced?.ip ?? null;
}
