import { type Cluster, groupBy, type HostId, memoized, roleOf, type Segment } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import {
  describeComponent,
  findNeededComponents,
  isFailed,
  membersWithComponents,
} from "#monitor/verify/index.js";
import type { Baseline } from "./baseline.js";
import { ALERT_KINDS } from "./event.js";
import { type Facts, findAllDifferences, findDifferences } from "./facts.js";
import { mentions, textOf, type WatchFinding } from "./finding.js";
import { say } from "./messages.js";
import { findSharedMacs } from "./shared-macs.js";
import type { Heard, HostSight, Sight } from "./sight.js";
import { isOfIpv6 } from "./watched-views.js";

/** The current state of the hosts, and their baseline. */
export interface StateQuestion {
  readonly wanted: Baseline;
  readonly clusters: readonly Cluster[];
  readonly segments: readonly Segment[];
  readonly heard: ReadonlyMap<HostId, Heard>;
  /** Links, addresses and settings that are not compared. */
  readonly ignored: readonly string[];
  /** The keys of open alerts. */
  readonly open: ReadonlySet<string>;
}

/** The same threshold as `conntrack-near-limit` in `check`. An alert lasts until the table is well below it. */
const TABLE_FULL = 0.8;
const TABLE_FREE = 0.7;

/** All problems in the state that hosts reported. For a silent host, the only finding is its silence. */
export function findInState(question: StateQuestion): readonly WatchFinding[] {
  const heard = [...question.heard];
  const seen = heard.flatMap(([host, last]) =>
    last.kind === "seen" ? [{ ...last.sight, host, round: last.round }] : [],
  );
  return [
    ...heard.flatMap(([host, last]) =>
      last.kind === "silent" ? [about("host", { host, round: null }, say.silent(host, last.why))] : [],
    ),
    ...findDrift(question),
    ...findEditedFiles(question),
    ...findWrongVteps(seen),
    ...findSharedMacs(seen, question),
    ...findDuplicates(seen, question),
    ...question.clusters.flatMap((cluster) => [
      ...findHolders(cluster, seen, question),
      ...findIllMembers(cluster, seen, question.wanted),
      ...findFailed(cluster, seen, question),
    ]),
    ...seen.flatMap((one) => findFullTable(one, question.open)),
  ];
}

/** A cluster's etcd members in the baseline. */
export function membersOf({ servers }: Cluster, { hosts }: Baseline): readonly HostId[] {
  return hosts.flatMap(({ id, hasEtcd }) => (hasEtcd && servers.some(({ host }) => host === id) ? [id] : []));
}

function about(
  kind: WatchFinding["kind"],
  { host, round }: { host: HostId; round: number | null },
  text: string,
): WatchFinding {
  return { key: `${kind}:${host}`, kind, id: kind, hosts: [host], text, round };
}

/** Most hosts report the same facts every round, in which case the object is identical. */
const compareFacts = memoized((wanted: Facts) => memoized((found: Facts) => findDifferences(wanted, found)));

function findDrift({ wanted, heard, ignored }: StateQuestion): readonly WatchFinding[] {
  return wanted.hosts.flatMap(({ id: host, facts, isIpv6Read }) => {
    const last = heard.get(host);
    if (last?.kind !== "seen") return [];
    return compareFacts(facts)(last.sight.network.facts)
      .filter(({ subject }) => isIpv6Read || !isOfIpv6(subject))
      .filter((difference) => !mentions(textOf(difference), ignored))
      .map((difference) => {
        const { subject } = difference;
        const kind = ALERT_KINDS.find((one) => subject.startsWith(`${one} `)) ?? "link";
        const finding = about(kind, { host, round: last.round }, say.differs(host, difference));
        return { ...finding, id: subject, difference };
      });
  });
}

function findEditedFiles({ wanted, heard, ignored }: StateQuestion): readonly WatchFinding[] {
  return wanted.hosts.flatMap(({ id: host, files }) => {
    const last = heard.get(host);
    if (files === undefined || last?.kind !== "seen" || last.sight.files === undefined) return [];
    return findAllDifferences(files, last.sight.files)
      .filter(({ subject }) => !mentions(subject, ignored))
      .map((each) => ({
        ...about("file", { host, round: last.round }, say.edited(host, each)),
        id: each.subject,
      }));
  });
}

/** A single peer with a wrong entry is itself at fault. If several have one, the owner has changed. */
function findWrongVteps(seen: readonly HostSight[]): readonly WatchFinding[] {
  const ends = groupBy(
    seen.flatMap((owner) => [...owner.network.tunnelEnds].map(([address, mac]) => ({ owner, address, mac }))),
    ({ address }) => address,
  );
  const wrong = seen.flatMap((peer) =>
    [...peer.network.tunnelPeers].flatMap(([address, held]) => {
      const owners = ends.get(address);
      // Two clusters may have the same pod network.
      return owners === undefined || owners.some(({ mac }) => mac === held)
        ? []
        : [{ ...owners[0], peer, held }];
    }),
  );
  return [...groupBy(wrong, ({ address }) => address).values()].flatMap((entries) =>
    entries.map(({ owner, peer, address, held, mac }) => ({
      key: `vtep:${address}`,
      kind: "vtep" as const,
      id: peer.host,
      hosts: entries.length > 1 ? [owner.host, peer.host] : [peer.host, owner.host],
      text: say.wrongVtep({ peer: peer.host, owner: owner.host, address }, held, mac),
      round: Math.min(owner.round, peer.round),
    })),
  );
}

function held(
  kind: "vip" | "duplicate",
  address: string,
  among: readonly HostSight[],
  text: string,
): WatchFinding {
  const hosts = among.map(({ host }) => host);
  const round = Math.min(...among.map((one) => one.round));
  return { key: `${kind}:${address}`, kind, id: hosts.join(), hosts, text, round };
}

/** Moving addresses that the fleet file does not name may be on any host or on none, but not on two. */
function findDuplicates(
  seen: readonly HostSight[],
  { clusters, ignored }: StateQuestion,
): readonly WatchFinding[] {
  const named = clusters.flatMap(({ vip }) => (vip === null ? [] : [formatIp(vip)]));
  const moving = seen.flatMap(({ network }) =>
    [...network.addresses].flatMap(([address, place]) => (place === "moving" ? [address] : [])),
  );
  return [...new Set(moving)].flatMap((address) => {
    const holders = seen.filter((one) => isHolder(one, address));
    if (holders.length < 2 || named.includes(address) || mentions(address, ignored)) return [];
    return [held("duplicate", address, holders, say.holders(address, hostsOf(holders)))];
  });
}

/** Whether a host answers ARP for an address as its own. */
export function isHolder({ network }: Sight, address: string): boolean {
  const place = network.addresses.get(address);
  return place === "steady" || place === "moving";
}

function hostsOf(seen: readonly HostSight[]): readonly HostId[] {
  return seen.map(({ host }) => host);
}

/** A silent member may be the holder. If the address is announced by BGP, all members have it on their loopback. */
function findHolders(
  cluster: Cluster,
  seen: readonly HostSight[],
  { ignored }: StateQuestion,
): readonly WatchFinding[] {
  const address = cluster.vip === null ? null : formatIp(cluster.vip);
  if (address === null || mentions(address, ignored)) return [];
  const holders = seen.filter((one) => isHolder(one, address));
  if (holders.length > 1) return [held("vip", address, holders, say.holders(address, hostsOf(holders)))];
  const servers = seen.filter(({ host }) => roleOf(cluster, host) === "server");
  const isGone =
    servers.length === cluster.servers.length && !seen.some(({ network }) => network.addresses.has(address));
  return isGone && servers.length > 0 ? [held("vip", address, servers, say.noHolder(address))] : [];
}

function findIllMembers(
  cluster: Cluster,
  seen: readonly HostSight[],
  baseline: Baseline,
): readonly WatchFinding[] {
  const ids = membersOf(cluster, baseline);
  const members = seen.filter(({ host }) => ids.includes(host));
  const others = members.filter(({ etcd }) => etcd !== null).length - 1;
  const ill = members.flatMap((member): readonly WatchFinding[] => {
    const { host, etcd } = member;
    if (etcd === null) return [{ ...about("etcd", member, say.noMember(host)), id: "down" }];
    if (!etcd.hasLeader) return [{ ...about("etcd", member, say.noLeader(host)), id: "leader" }];
    if (etcd.activePeers >= others) return [];
    return [{ ...about("etcd", member, say.fewPeers(host, etcd.activePeers, others)), id: "peers" }];
  });
  // Members that are not seen may have a majority among themselves.
  const isLost = 2 * members.length >= ids.length && members.every(({ etcd }) => etcd?.hasLeader !== true);
  if (members.length === 0 || !isLost) return ill;
  const round = Math.min(...members.map((member) => member.round));
  const key = `quorum:${cluster.name}`;
  const text = say.noQuorum(cluster.name);
  return [...ill, { key, kind: "quorum", id: "quorum", hosts: hostsOf(members), text, round }];
}

/** An etcd member of the baseline has an alert of its own. */
function findFailed(
  cluster: Cluster,
  seen: readonly HostSight[],
  { wanted, ignored }: StateQuestion,
): readonly WatchFinding[] {
  const ids = new Set(membersWithComponents(cluster));
  const nodes = seen.filter(({ host }) => ids.has(host)).map((node) => ({ ...node, id: node.host }));
  const failed = findNeededComponents(nodes)
    .filter((each) => isFailed(each) && !ignored.includes(each.name))
    .filter(({ name, host }) => name !== "etcd" || !membersOf(cluster, wanted).includes(host));
  return nodes.flatMap((node) =>
    failed
      .filter(({ host }) => host === node.host)
      .map((each) => ({ ...about("component", node, describeComponent(each)), id: each.name })),
  );
}

function findFullTable(seen: HostSight, open: ReadonlySet<string>): readonly WatchFinding[] {
  const { count = 0, limit = 0 } = seen.connections ?? {};
  const share = open.has(`conntrack:${seen.host}`) ? TABLE_FREE : TABLE_FULL;
  if (limit === 0 || count < share * limit) return [];
  return [about("conntrack", seen, say.connections(seen.host, count, limit))];
}
