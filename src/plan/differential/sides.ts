import {
  areHostsSame,
  foldOverlays,
  groupBy,
  type Host,
  type HostId,
  indexSockets,
  isIpv6Read,
  isSameValue,
  linkOf,
  linkOfSysctl,
  mapHosts,
  type Snapshot,
  type Sockets,
  tellOwners,
} from "#model/index.js";
import { FAMILIES, type Family, IPV4 } from "#model/ip/index.js";
import {
  type AddressMoves,
  buildWorldIn,
  findAddressMoves,
  type NetworkEnds,
  type PlanIntent,
  settleEnds,
  stageIn,
} from "#plan/planner/index.js";
import type { FlowUse, ListenerUse, MutualUse, Use } from "#plan/uses/index.js";
import type { World } from "#simulate/dataplane/index.js";
import type { BothSides } from "./packet-class.js";
import { withoutPlainFilters } from "./plain-filters.js";
import { readRules } from "./rule-terms.js";
import { withStatedTunnels } from "./stated-tunnels.js";

/** The start or the target of a change, in one family. */
export interface Side {
  readonly world: World;
  /** The same without firewalls. */
  readonly routing: World;
  /** The same without plain filters only. */
  readonly unfiltered: World;
  readonly sockets: Sockets;
}

/** A host on both sides. */
export interface HostPair extends BothSides<Host> {
  readonly index: number;
  readonly id: HostId;
  /** `routes`: it gets other routes or new interfaces, which matter only to the addresses that they lead to. */
  readonly change: "none" | "routes" | "more";
}

/** Both sides of a change in one family. Their hosts have the same indices. */
export interface ComparedSides extends BothSides<Side> {
  readonly family: Family;
  readonly networks: NetworkEnds;
  readonly intent: PlanIntent;
  readonly hosts: readonly HostPair[];
  readonly moves: AddressMoves;
  readonly uses: readonly FlowUse[];
  readonly mutual: readonly MutualUse[];
  readonly listeners: readonly ListenerUse[];
}

/** The sides of each family in which some host changes. */
export function openSides(
  networks: NetworkEnds,
  intent: PlanIntent,
  all: readonly Use[],
): readonly ComparedSides[] {
  const settled = settleEnds({ before: networks.before.snapshot, after: networks.after.snapshot });
  const open = (end: "before" | "after"): Snapshot => {
    const snapshot = tellOwners(foldOverlays(settled[end]), intent.clusters);
    return isCollected(networks.before) ? snapshot : withStatedTunnels(snapshot, networks[end]);
  };
  const [before, told] = [open("before"), open("after")];
  const after = { ...mapHosts(before, (host) => told.hosts.get(host.id) ?? host), segments: told.segments };
  const families = [...before.hosts.values()].some(isIpv6Read) ? FAMILIES : [IPV4];
  const uses = all.filter((use) => use.kind === "flow");
  return families.flatMap((family) => {
    const hosts = pairHosts({ before, after }, family);
    if (hosts.every(({ change }) => change === "none")) return [];
    const moves = findAddressMoves(hosts.map(asStaged));
    return {
      family,
      networks,
      intent,
      hosts,
      moves,
      uses,
      mutual: all.filter((use) => use.kind === "mutual"),
      listeners: all.filter((use) => use.kind === "listener"),
      before: openSide(before, family),
      after: openSide(after, family),
    };
  });
}

/** Whether a network is the state of running hosts, and not derived from config files. */
export function isCollected({ directory }: NetworkEnds["before"]): boolean {
  return directory !== undefined;
}

/** The host of that name, if there is one. */
export function pairOf(
  { hosts, before }: ComparedSides,
  id: HostId | null | undefined,
): HostPair | undefined {
  return id ? hosts[before.world.indexOf.get(id) ?? -1] : undefined;
}

/** A host with its two sides as stages. */
export function asStaged({ id, before, after }: HostPair): { id: HostId; stages: readonly Host[] } {
  return { id, stages: [before, after] };
}

function pairHosts(ends: BothSides<Snapshot>, family: Family): readonly HostPair[] {
  const was = indexCables(ends.before);
  const is = indexCables(ends.after);
  return [...ends.before.hosts.values()].map((host, index) => {
    const { id } = host;
    const before = stageIn(host, family);
    const after = stageIn(ends.after.hosts.get(id) ?? host, family);
    return {
      index,
      id,
      before,
      after,
      change: isSameValue(was.get(id), is.get(id)) ? rateChange(before, after) : "more",
    };
  });
}

function indexCables({ segments }: Snapshot): ReadonlyMap<HostId, unknown> {
  return groupBy(
    segments.flatMap(({ id, ports }) => ports.map((port) => ({ ...port, id }))),
    ({ host }) => host,
  );
}

/** flannel's entries follow the nodes, whose own changes count. */
function rateChange({ overlay: _, ...before }: Host, { overlay: __, ...after }: Host): HostPair["change"] {
  if (readRules(before).text !== readRules(after).text) return "more";
  const isOld = (link: Host["routes"][number]["link"]): boolean =>
    link === null || linkOf(before, link) !== null;
  const rest = {
    ...after,
    routes: before.routes,
    links: after.links.filter(({ name }) => isOld(name)),
    addresses: after.addresses.filter(({ link }) => isOld(link)),
    sysctls: new Map([...after.sysctls].filter(([key]) => isOld(linkOfSysctl(key)))),
  };
  const hasSameOrder = rest.addresses.every(({ ip }, at) => before.addresses[at]?.ip === ip);
  if (!hasSameOrder || !areHostsSame(before, rest)) return "more";
  return areHostsSame(before, after) ? "none" : "routes";
}

function openSide(snapshot: Snapshot, family: Family): Side {
  const world = buildWorldIn({ ...snapshot, bondPorts: undefined }, family);
  const openWith = (change: (host: Host) => Host): World =>
    world.hasRules
      ? buildWorldIn(
          { ...mapHosts(snapshot, (host) => change(stageIn(host, family))), bondPorts: undefined },
          family,
        )
      : world;
  const routing = openWith(({ firewall: _, filter: __, ...bare }) => bare);
  return {
    world,
    routing,
    unfiltered: openWith(withoutPlainFilters),
    sockets: indexSockets(snapshot.segments),
  };
}
