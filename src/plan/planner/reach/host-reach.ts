import {
  type Address,
  diffHosts,
  type Host,
  type HostDifference,
  type HostId,
  isSameValue,
  type Link,
  type LinkName,
  LOCAL_TABLE,
  linkOf,
  linkOfSysctl,
  memoized,
  portsOfLink,
  type StagedHost,
  vlansOfLink,
} from "#model/index.js";
import { defaultPrefix, type Ip, type Prefix } from "#model/ip/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { compileHost } from "#simulate/dataplane/index.js";
import { holdsTheSame } from "./same-host.js";

/** What the stages of one host differ in, by the packets that can tell. */
export interface ReachOfHost {
  readonly id: HostId;
  /** The current state first. */
  readonly stages: readonly [Host, ...Host[]];
  /** Something changes that names no packets, such as a sysctl of the whole host, so any packet through it may tell. */
  readonly isWhole: boolean;
  /** Its Kubernetes service restarts, or its pod network changes. */
  readonly isRestarted: boolean;
  /** The interfaces that it has now and that change, with all that lie on top of them. */
  readonly links: ReadonlySet<LinkName>;
  /** One of them passes the frames of other machines. */
  readonly isBridging: boolean;
  /** The destinations of the routes and rules that change. */
  readonly networks: readonly Prefix[];
  /** The addresses that it has now and lacks in some stage. */
  readonly lost: readonly Address[];
  readonly gained: readonly Address[];
  /** The addresses whose neighbour entries change. */
  readonly neighbours: ReadonlySet<Ip>;
}

/** What changes on each host that changes, in one family. */
export const listChangedHosts = memoized((staged: readonly StagedHost[]): readonly ReachOfHost[] =>
  staged.flatMap((host) => findHostReach(host) ?? []),
);

/** Whether a host keeps everything but its routes, rules and prefix lengths. */
export function changesOnlyRoutes(reach: ReachOfHost): boolean {
  const { isWhole, isBridging, links, lost, gained, neighbours } = reach;
  return !isWhole && !isBridging && links.size + lost.length + gained.length + neighbours.size === 0;
}

function findHostReach({ id, stages: [now, ...others] }: StagedHost): ReachOfHost | null {
  if (now === undefined || others.every((stage) => holdsTheSame(now, stage))) return null;
  const stages = [now, ...others] as const;
  const differences = others.flatMap((stage, at) => diffHosts(stages[at] ?? now, stage, { learnt: true }));
  const changed = withUpperLinks(
    stages,
    differences.flatMap((difference) => listLinks(difference, now)),
  );
  const links = new Set([...changed].filter((name) => linkOf(now, name) !== null));
  const later = [...new Set(others.flatMap(({ addresses }) => addresses))];
  return {
    id,
    stages,
    isWhole: differences.some(isOfWholeHost) || others.some((stage) => hasOtherDoubts(now, stage)),
    isRestarted: differences.some(({ kind }) => kind === "cluster" || kind === "overlay"),
    links,
    isBridging: isWiringHost(id) || [...changed].some((name) => joinsPorts(stages, name)),
    networks: differences.flatMap((difference) => listNetworks(difference, now)),
    lost: now.addresses.filter((address) => !others.every((stage) => holds(stage, address))),
    gained: later.filter((address) => !holds(now, address)),
    neighbours: new Set(differences.flatMap(listNeighbours)),
  };
}

/** These decide how addresses are removed, and what a new interface starts with. No packet reads them. */
const READ_BY_COMMANDS = /^conf\.default\.|\.promote_secondaries$/;

/** These are read only on interfaces that resolve neighbours. */
const READ_ON_WIRES = /^conf\.all\.(?:arp_\w+|\w+_redirects)$/;

function isOfWholeHost(difference: HostDifference): boolean {
  if (difference.kind !== "sysctl") return false;
  const { key } = difference;
  return linkOfSysctl(key) === null && !READ_BY_COMMANDS.test(key) && !READ_ON_WIRES.test(key);
}

/** What is unknown about a host may use whatever it changes. Its first rule or local route changes how it validates all sources. */
function hasOtherDoubts(now: Host, stage: Host): boolean {
  const [old, next] = [compileHost(now), compileHost(stage)];
  return (
    (old.doubt ?? next.doubt) !== null ||
    old.needsFullSourceCheck !== next.needsFullSourceCheck ||
    !isSameValue(old.leases, next.leases)
  );
}

function listLinks(difference: HostDifference, now: Host): readonly LinkName[] {
  switch (difference.kind) {
    case "link":
      return listChangedLinks(difference.before, difference.after, now);
    case "fdb":
      return [difference.before?.link ?? [], difference.after?.link ?? []].flat();
    case "sysctl":
      if (READ_BY_COMMANDS.test(difference.key)) return [];
      if (READ_ON_WIRES.test(difference.key))
        return now.links.flatMap(({ name, type }) => (type.kind === "other" ? [] : name));
      return [linkOfSysctl(difference.key) ?? []].flat();
    default:
      return [];
  }
}

/** A VLAN on a bridge port takes its frames away from the bridge; net/core/dev.c, __netif_receive_skb_core. */
function listChangedLinks(before: Link | null, after: Link | null, now: Host): readonly LinkName[] {
  if (before !== null && after !== null && gainsOnlyTags(before, after)) return [];
  return [before ?? [], after ?? []].flat().flatMap(({ name, type }) => {
    const bridge = type.kind === "vlan" ? linkOf(now, type.lower)?.master : null;
    return bridge ? [name, bridge] : name;
  });
}

function gainsOnlyTags(before: Link, after: Link): boolean {
  const [old, next] = [before.bridgeVlans, after.bridgeVlans];
  if (old === undefined || next === undefined) return false;
  const tags = new Set(next.tagged);
  return (
    old.tagged.every((tag) => tags.has(tag)) &&
    isSameValue({ ...before, bridgeVlans: { ...old, tagged: next.tagged } }, after)
  );
}

function withUpperLinks(stages: readonly Host[], names: readonly LinkName[]): ReadonlySet<LinkName> {
  const found = new Set(names);
  for (const name of found)
    for (const links of new Set(stages.map((stage) => stage.links))) {
      const master = linkOf({ links }, name)?.master;
      if (master) found.add(master);
      for (const vlan of vlansOfLink({ links }, name)) found.add(vlan.name);
    }
  return found;
}

function joinsPorts(stages: readonly Host[], name: LinkName): boolean {
  return stages.some(
    (stage) => linkOf(stage, name)?.type.kind === "bridge" && portsOfLink(stage, name).length > 1,
  );
}

function listNetworks(difference: HostDifference, now: Host): readonly Prefix[] {
  const everything = defaultPrefix(compileHost(now).family);
  switch (difference.kind) {
    case "route":
      return [difference.before ?? [], difference.after ?? []]
        .flat()
        .flatMap(({ table, destination }) => (table === LOCAL_TABLE ? [] : destination));
    case "route-order":
      return [difference.route.destination];
    case "rule":
      return [difference.before ?? [], difference.after ?? []]
        .flat()
        .map(({ to, isInverted }) => (to === null || isInverted ? everything : to));
    // The source of any packet may be another one now.
    case "address":
    case "order":
      return [everything];
    default:
      return [];
  }
}

function listNeighbours(difference: HostDifference): readonly Ip[] {
  if (difference.kind !== "neighbour") return [];
  return [difference.before ?? [], difference.after ?? []].flat().map(({ ip }) => ip);
}

function holds({ addresses }: Host, { link, ip }: Address): boolean {
  return addresses.some((own) => own.ip === ip && own.link === link);
}
