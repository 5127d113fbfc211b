import {
  type Cluster,
  formatProbe,
  type Host,
  type HostId,
  hasRole,
  type ProbedPair,
  type Snapshot,
  tellOwners,
} from "#model/index.js";
import { formatIPv4, type IPv4 } from "#model/ip/index.js";
import { type ExpectedPair, expectPairs } from "#monitor/verify/index.js";
import { type Network, nodeAddressOf } from "#simulate/boot/index.js";
import { type Facts, factsOf } from "./facts.js";
import { type Lens, lensOf, steadyPart } from "./steady-part.js";

/** One host as it is wanted. */
export interface WantedHost {
  readonly id: HostId;
  readonly lens: Lens;
  readonly facts: Facts;
  readonly hasEtcd: boolean;
}

/** One probe, and how it is to end. */
export interface WantedPair extends ProbedPair {
  /** The host that has the address; the address itself where it is a virtual one. */
  readonly target: string;
  /** `open`: nothing is known yet; once it was delivered, that is expected. */
  readonly expected: "delivered" | "lost" | "open";
  /** The address is one of the pod network or of a VPN: it is not asked for while its host does not have it. */
  readonly isOwned: boolean;
}

/** The state that a watch compares with. */
export interface Wanted {
  /** Runs that ended until then are part of it. */
  readonly sinceMs: number;
  /** Those that have answered; others come when they first do. */
  readonly hosts: readonly WantedHost[];
  readonly pairs: readonly WantedPair[];
}

/** Links with a node's own address in the pod network or in a VPN. Those of containers and of services come and go. */
const GATEWAYS = ["pod-gateway", "pod-bridge", "mesh-vpn"] as const;

/** What is wanted if it is this network, of which the hosts `read` have told their state. Probes end as the simulator says. */
export function buildWanted(network: Network, read: readonly HostId[], sinceMs: number): Wanted {
  const clusters = network.fleet?.clusters ?? [];
  const snapshot = tellOwners(network.snapshot, clusters);
  const seen = [...snapshot.hosts.values()].map((host) => ({ host, lens: lensOf(network, host) }));
  const asked = new Map(seen.flatMap(({ host, lens }) => askedAddresses(host, lens)));
  const virtual = new Set(clusters.flatMap(({ vip }) => vip ?? []));
  const pairs = expectPairs({
    snapshot,
    clusters,
    hasPorts: true,
    nodeAddressOf: (host) => (snapshot.hosts.has(host) ? nodeAddressOf(network, host) : null),
    senders: read,
    targets: [...snapshot.hosts.keys()],
  });
  return {
    sinceMs,
    hosts: seen
      .filter(({ host }) => read.includes(host.id))
      .map(({ host, lens }) => ({
        id: host.id,
        lens,
        facts: factsOf(host, lens),
        hasEtcd: hasEtcd(host, clusters),
      })),
    pairs: withFullSize(pairs, snapshot).flatMap((pair) => wantPair(pair, asked, virtual)),
  };
}

/** What tells one pair from all others. */
export function pairId({ from, to, probe }: ProbedPair): string {
  return `${from} ${formatIPv4(to)} ${formatProbe(probe)}`;
}

/** Each with whether other software keeps it. */
function askedAddresses(host: Host, lens: Lens): readonly (readonly [IPv4, boolean])[] {
  return [
    ...steadyPart(host, lens).addresses.map(({ ip }) => [ip, false] as const),
    ...host.addresses.filter(({ link }) => hasRole(link, ...GATEWAYS)).map(({ ip }) => [ip, true] as const),
  ];
}

/** A member that runs and does not tell its metrics cannot be watched; one that its files name and that does not run is missed. */
function hasEtcd({ id, etcdHealth, etcdPeer }: Host, clusters: readonly Cluster[]): boolean {
  if (etcdHealth !== undefined) return true;
  return etcdPeer === undefined && clusters.some(({ etcd = [] }) => etcd.some(({ host }) => host === id));
}

/** Where all MTUs agree `verify` sends no large packets; but a switch or a tunnel on the way may lose them one day. */
function withFullSize(pairs: readonly ExpectedPair[], { hosts }: Snapshot): readonly ExpectedPair[] {
  if (pairs.some(({ probe }) => probe.kind === "full-size")) return pairs;
  const mtus = new Map(
    [...hosts.values()].flatMap(({ addresses, links }) =>
      addresses.map(({ ip, link }) => [ip, links.find(({ name }) => name === link)?.mtu ?? 0] as const),
    ),
  );
  return pairs.flatMap((pair): readonly ExpectedPair[] => {
    const bytes = mtus.get(pair.to) ?? 0;
    if (pair.probe.kind !== "echo" || pair.expected === "lost" || bytes < 68 || bytes > 65_535) return [pair];
    return [pair, { ...pair, probe: { kind: "full-size", bytes }, expected: "any" }];
  });
}

function wantPair(
  { from, to, probe, owners, expected, verdicts }: ExpectedPair,
  asked: ReadonlyMap<IPv4, boolean>,
  virtual: ReadonlySet<IPv4>,
): readonly WantedPair[] {
  // Where the kernel may choose, one answer says nothing of the next.
  if (expected === "any" && verdicts.length > 1 && !verdicts.includes("unknown")) return [];
  const pair = { from, to, probe, expected: expected === "any" ? "open" : expected } as const;
  if (virtual.has(to)) return [{ ...pair, target: formatIPv4(to), isOwned: false }];
  const [target] = owners;
  const isOwned = asked.get(to);
  if (target === undefined || isOwned === undefined || owners.includes(from)) return [];
  return [{ ...pair, target, isOwned }];
}
