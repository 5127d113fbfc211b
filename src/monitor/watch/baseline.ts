import {
  type Cluster,
  configuredAddresses,
  type Host,
  type HostId,
  hasRole,
  isIpv6Read,
  loginsOf,
  type Snapshot,
  tellOwners,
} from "#model/index.js";
import { formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { formatProbe, type ProbedPair } from "#model/probes/index.js";
import { type ExpectedPair, expectIpv6, expectPairs, type VerifyScope } from "#monitor/verify/index.js";
import { type Network, nodeAddressesIn } from "#simulate/boot/index.js";
import { type Facts, factsOf } from "./facts.js";
import { hostsOfShard, type Shard } from "./shard.js";
import type { FileStamps } from "./sight.js";
import { type Lens, lensOf, steadyPart } from "./steady-part.js";
import { watchedViews } from "./watched-views.js";

/** The baseline of one host. */
export interface BaselineHost {
  readonly id: HostId;
  readonly lens: Lens;
  readonly facts: Facts;
  /** Its network files, as it first reported them after the rest was taken. Missing until then. */
  readonly files?: FileStamps;
  readonly hasEtcd: boolean;
  /** Missing if its IPv6 was not read, as by older releases. */
  readonly isIpv6Read?: true;
}

/** One probe and its expected result. */
export interface BaselinePair extends ProbedPair<Ip> {
  /** The host that has the address, or the address itself if it is virtual. */
  readonly target: string;
  /** `open`: nothing is known yet; once it was delivered, that is expected. */
  readonly expected: "delivered" | "lost" | "open";
  /** The address belongs to the pod network, a VPN or an IPv6 router, and is not probed while its host lacks it. */
  readonly isOwned: boolean;
  /** The target belongs to another shard, and this one has not read it. */
  readonly isRemote?: true;
}

/** The baseline that a watch compares against. */
export interface Baseline {
  /** Runs that ended by this time are included. */
  readonly sinceMs: number;
  /** The hosts that have answered. Others are added when they first do. */
  readonly hosts: readonly BaselineHost[];
  readonly pairs: readonly BaselinePair[];
}

/** Links with a node's own address in the pod network or in a VPN. Those of containers and of services come and go. */
const GATEWAYS = ["pod-gateway", "pod-bridge", "mesh-vpn"] as const;

/**
 * Builds the baseline from this network, in which the hosts in `answered` have reported their state. Expected probe results come from the
 * simulator. A shard keeps only its part.
 */
export function buildBaseline(
  network: Network,
  answered: readonly HostId[],
  sinceMs: number,
  shard?: Shard,
): Baseline {
  const { read, senders, targets, remote } = splitHosts(network, answered, shard);
  const clusters = network.fleet?.clusters ?? [];
  const snapshot = tellOwners(network.snapshot, clusters);
  const seen = targets
    .flatMap((id) => snapshot.hosts.get(id) ?? [])
    .map((host) => ({ host, lens: lensOf(network, host) }));
  const asked = new Map(
    seen.flatMap(({ host, lens }) => watchedViews(host).flatMap((view) => askedAddresses(view, lens))),
  );
  const virtual = new Set<Ip>(clusters.flatMap(({ vip }) => vip ?? []));
  const scope: VerifyScope = {
    snapshot,
    clusters,
    hasPorts: true,
    nodeAddressOf: (host) => (snapshot.hosts.has(host) ? (nodeAddressesIn(network, host)[0] ?? null) : null),
    senders,
    targets,
  };
  const pairs = expectPairs(scope);
  return {
    sinceMs,
    hosts: seen
      .filter(({ host }) => read.includes(host.id))
      .map(({ host, lens }) => ({
        id: host.id,
        lens,
        facts: factsOf(host, lens),
        hasEtcd: hasEtcd(host, clusters),
        ...(isIpv6Read(host) && { isIpv6Read: true }),
      })),
    pairs: [pairs, pairsOfIpv6(scope, pairs)]
      .flatMap((own) => withFullSize(own, snapshot))
      .flatMap((pair) => wantPair(pair, asked, virtual))
      .concat(remote.flatMap((target) => pingRemote(network, senders, target))),
  };
}

/** The unique id of a pair. */
export function pairId({ from, to, probe }: ProbedPair<Ip>): string {
  return `${from} ${formatIp(to)} ${formatProbe(probe)}`;
}

function splitHosts(
  { fleet, snapshot }: Network,
  answered: readonly HostId[],
  shard: Shard | undefined,
): Readonly<Record<"read" | "senders" | "targets" | "remote", readonly HostId[]>> {
  const all = [...snapshot.hosts.keys()];
  if (fleet === null) return { read: answered, senders: answered, targets: all, remote: [] };
  const hosts = hostsOfShard(fleet, shard);
  const read = answered.filter((id) => hosts.read.includes(id));
  const unread = new Set(loginsOf(fleet).filter((id) => !hosts.own.has(id) && !read.includes(id)));
  return {
    read,
    senders: read.filter((id) => hosts.own.has(id)),
    targets: all.filter((id) => !unread.has(id)),
    remote: hosts.pinged.filter((id) => unread.has(id)),
  };
}

/** The address comes from the host's files or from its `ssh:`. That is only a hint, so nothing is expected until a ping is answered. */
function pingRemote(network: Network, senders: readonly HostId[], target: HostId): readonly BaselinePair[] {
  const login = network.fleet?.hosts
    .find(({ id }) => id === target)
    ?.ssh?.split("@")
    .at(-1);
  const stated = configuredAddresses(network.snapshot.hosts.get(target) ?? { addresses: [] })
    .filter(
      ({ scope, origin, link }) => scope === "global" && origin === undefined && !hasRole(link, ...GATEWAYS),
    )
    .map(({ ip }) => ip);
  const to = nodeAddressesIn(network, target)[0] ?? stated[0] ?? parseIp(login ?? "");
  if (to === null) return [];
  const probe = { kind: "echo" } as const;
  return senders.map((from) => ({
    from,
    to,
    probe,
    expected: "open",
    target,
    isOwned: false,
    isRemote: true,
  }));
}

/** Each address, and whether other software manages it. */
function askedAddresses(host: Host, lens: Lens): readonly (readonly [Ip, boolean])[] {
  return [
    ...steadyPart(host, lens).addresses.map(({ ip, origin }) => [ip, origin === "dynamic"] as const),
    ...host.addresses.filter(({ link }) => hasRole(link, ...GATEWAYS)).map(({ ip }) => [ip, true] as const),
  ];
}

function pairsOfIpv6(scope: VerifyScope, ipv4: readonly ExpectedPair[]): readonly ExpectedPair[] {
  const working = ipv4.filter(({ probe, expected }) => probe.kind === "echo" && expected === "delivered");
  const names = new Set(working.map(({ from, to }) => `${from} ${to}`));
  return expectIpv6({ ...scope, reaches: (from, to) => names.has(`${from} ${to}`) });
}

/**
 * A running member that exposes no metrics cannot be watched. A member that is configured in its files but not running counts as
 * missing.
 */
function hasEtcd({ id, etcdHealth, etcdPeer }: Host, clusters: readonly Cluster[]): boolean {
  if (etcdHealth !== undefined) return true;
  return etcdPeer === undefined && clusters.some(({ etcd = [] }) => etcd.some(({ host }) => host === id));
}

/** If all MTUs agree, `verify` sends no large packets, but a switch or tunnel on the path may start dropping them later. */
function withFullSize(pairs: readonly ExpectedPair[], { hosts }: Snapshot): readonly ExpectedPair[] {
  if (pairs.some(({ probe }) => probe.kind === "full-size")) return pairs;
  const mtus = new Map(
    [...hosts.values()].flatMap((host) =>
      configuredAddresses(host).map(
        ({ ip, link }) => [ip, host.links.find(({ name }) => name === link)?.mtu ?? 0] as const,
      ),
    ),
  );
  return pairs.flatMap((pair): readonly ExpectedPair[] => {
    const bytes = mtus.get(pair.to) ?? 0;
    if (pair.probe.kind !== "echo" || pair.expected === "lost" || bytes < 68 || bytes > 65_535) return [pair];
    return [pair, { ...pair, probe: { kind: "full-size", bytes }, expected: "any" }];
  });
}

function wantPair(
  { from, to, probe, owners, expected, verdicts }: ExpectedPair<Ip>,
  asked: ReadonlyMap<Ip, boolean>,
  virtual: ReadonlySet<Ip>,
): readonly BaselinePair[] {
  // If the kernel may choose, one result does not predict the next.
  if (expected === "any" && verdicts.length > 1 && !verdicts.includes("unknown")) return [];
  const pair = { from, to, probe, expected: expected === "any" ? "open" : expected } as const;
  if (virtual.has(to)) return [{ ...pair, target: formatIp(to), isOwned: false }];
  const [target] = owners;
  const isOwned = asked.get(to);
  if (target === undefined || isOwned === undefined || owners.includes(from)) return [];
  return [{ ...pair, target, isOwned }];
}
