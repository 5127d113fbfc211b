import { type Fleet, groupBy, type HostId, loginsOf } from "#model/index.js";
import { formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import type { MeasuredPair } from "#model/probes/index.js";
import { type Baseline, type BaselineHost, type BaselinePair, pairId } from "./baseline.js";
import { findAllDifferences, type WatchDifference } from "./facts.js";
import type { ShardHosts } from "./shard.js";
import type { Heard } from "./sight.js";
import { hasDynamicSubnet, isOfIpv6 } from "./watched-views.js";

/** Which parts of a new state replace those of the old one. */
export interface Taking {
  /** Whether a host is replaced entirely. */
  readonly host: (host: HostId) => boolean;
  /** Whether the files of a host are learnt again. Missing: only with the whole host. */
  readonly files?: (host: HostId) => boolean;
  readonly fact: (host: HostId, difference: WatchDifference) => boolean;
  readonly pair: (pair: BaselinePair) => boolean;
}

/** All of these hosts, and the probes from and to them. */
export function takingHosts(hosts: readonly string[]): Taking {
  const names = new Set(hosts);
  return {
    host: (host) => names.has(host),
    fact: () => false,
    pair: ({ from, target }) => names.has(from) || names.has(target),
  };
}

/** The IPv6 of these hosts, and the probes from and to it. */
export function takingIpv6(hosts: readonly string[]): Taking {
  return {
    host: () => false,
    fact: (host, { subject }) => hosts.includes(host) && isOfIpv6(subject),
    pair: ({ from, to, target }) => isIPv6(to) && (hosts.includes(from) || hosts.includes(target)),
  };
}

/** The hosts whose IPv6 has to be read: their baseline lacks it, or a dynamic address has been replaced within its subnet. */
export function findUnreadIpv6(
  { hosts, pairs }: Baseline,
  heard: ReadonlyMap<HostId, Heard>,
): readonly HostId[] {
  // The probes of a silent host cannot be replaced.
  const dynamic = groupBy(
    pairs.filter(({ from, to, isOwned }) => isOwned && isIPv6(to) && heard.get(from)?.kind === "seen"),
    ({ target }) => target,
  );
  return hosts.flatMap(({ id, facts, isIpv6Read }) => {
    const last = heard.get(id);
    if (last?.kind !== "seen") return [];
    const { network } = last.sight;
    // Only a host that uses IPv6, and shows all of it, has these settings.
    if (!isIpv6Read) return "setting net.ipv6.conf.all.forwarding" in network.facts ? id : [];
    const isReplaced = ({ to }: BaselinePair): boolean =>
      isIPv6(to) && !network.addresses.has(to) && hasDynamicSubnet(network.facts, to);
    // Reading it would accept any other difference too.
    const isSame = (): boolean =>
      !findAllDifferences(facts, network.facts).some(({ subject }) => isOfIpv6(subject));
    return dynamic.get(id)?.some(isReplaced) && isSame() ? id : [];
  });
}

/**
 * A new state in which each ping over IPv6 expects what it did before, or nothing. Hosts are read again whenever a router renumbers
 * them, which must not accept a fault.
 *
 * @param changed the hosts whose IPv6 a run has changed. It may have separated or connected hosts.
 */
export function withKnownIpv6(fresh: Baseline, old: Baseline, changed: readonly string[]): Baseline {
  const known = new Map(
    old.pairs.filter(({ to }) => isIPv6(to)).map((pair) => [pairId(pair), pair.expected]),
  );
  const isDecidedByRun = (pair: BaselinePair): boolean =>
    pair.expected === "open"
      ? changed.includes(pair.from) || changed.includes(pair.target)
      : changed.length > 0 && [pair.expected, known.get(pairId(pair))].includes("lost");
  return {
    ...fresh,
    pairs: fresh.pairs.map((pair) =>
      isIPv6(pair.to) && !isDecidedByRun(pair)
        ? { ...pair, expected: known.get(pairId(pair)) ?? "open" }
        : pair,
    ),
  };
}

/** Merges part of the new state into the old one. A host that did not answer this time is unchanged. */
export function mergeBaseline(old: Baseline, fresh: Baseline, taking: Taking): Baseline {
  const answered = new Map(fresh.hosts.map((host) => [host.id, host]));
  const known = new Set<string>(old.hosts.map(({ id }) => id));
  const isAway = (host: string): boolean => known.has(host) && !fresh.hosts.some(({ id }) => id === host);
  const away = new Set([...known].filter(isAway));
  const isTaken = (pair: BaselinePair): boolean =>
    !away.has(pair.from) && !away.has(pair.target) && taking.pair(pair);
  const kept = old.pairs.filter((pair) => !isTaken(pair));
  const keptIds = new Set(kept.map(pairId));
  return {
    sinceMs: old.sinceMs,
    hosts: [
      ...old.hosts.map((host) => mergeHost(host, answered.get(host.id), taking)),
      ...fresh.hosts.filter(({ id }) => !known.has(id) && taking.host(id)),
    ],
    pairs: [...kept, ...fresh.pairs.filter((pair) => isTaken(pair) && !keptIds.has(pairId(pair)))],
  };
}

function mergeHost(known: BaselineHost, fresh: BaselineHost | undefined, taking: Taking): BaselineHost {
  if (fresh === undefined) return known;
  if (taking.host(known.id)) return fresh;
  const { files: _, ...withoutFiles } = known;
  const old = taking.files?.(known.id) ? withoutFiles : known;
  const all = findAllDifferences(old.facts, fresh.facts);
  const taken = all.filter((one) => taking.fact(old.id, one));
  const isIpv6Read =
    fresh.isIpv6Read && all.every((one) => !isOfIpv6(one.subject) || taking.fact(old.id, one));
  const facts = new Map(Object.entries(old.facts));
  for (const { subject, found } of taken) {
    if (found === null) facts.delete(subject);
    else facts.set(subject, found);
  }
  if (!isIpv6Read) return { ...old, facts: Object.fromEntries(facts) };
  const stated = [...new Set([...old.lens.stated, ...fresh.lens.stated.filter((ip) => ip.includes(":"))])];
  return { ...old, facts: Object.fromEntries(facts), lens: { ...old.lens, stated }, isIpv6Read };
}

/** Drops anything that was removed from the fleet file, or is not this shard's. */
export function withinFleet(baseline: Baseline, fleet: Fleet, { own, read, pinged }: ShardHosts): Baseline {
  const logins = new Set(loginsOf(fleet));
  const virtual = fleet.clusters.flatMap(({ vip }) => (vip === null ? [] : [formatIp(vip)]));
  const devices = fleet.hosts.flatMap(({ id }) => (logins.has(id) ? [] : id));
  const [near, remote] = [new Set([...read, ...devices, ...virtual]), new Set<string>(pinged)];
  return {
    ...baseline,
    hosts: baseline.hosts.filter(({ id }) => read.includes(id)),
    pairs: baseline.pairs.filter(
      ({ from, target, isRemote }) => own.has(from) && (isRemote ? remote : near).has(target),
    ),
  };
}

/** A probe and its result. */
export type WatchReading = BaselinePair & MeasuredPair<Ip>;

/**
 * The probes as the operator accepts them. Delivered probes are expected to stay delivered. A probe lost contrary to the model has no
 * expectation until it is delivered.
 */
export function acceptReadings(readings: readonly WatchReading[]): readonly BaselinePair[] {
  return readings.map(({ observed, why: _, icmpError: _error, noSession: _session, ...pair }) => {
    if (observed === "delivered") return { ...pair, expected: observed };
    return observed === "lost" && pair.expected === "delivered" ? { ...pair, expected: "open" } : pair;
  });
}

/**
 * Adds what was seen working to the baseline: open probes that were delivered, and etcd members. So it does with the files of a host
 * that has none there yet. Returns the same object if nothing is new.
 */
export function learn(
  baseline: Baseline,
  readings: readonly WatchReading[],
  heard: ReadonlyMap<HostId, Heard>,
): Baseline {
  const arrived = new Set(
    readings.filter(({ expected, observed }) => expected === "open" && observed === "delivered").map(pairId),
  );
  const hosts = baseline.hosts.map((host) => learnHost(host, heard.get(host.id)));
  if (arrived.size === 0 && hosts.every((host, index) => host === baseline.hosts[index])) return baseline;
  return {
    ...baseline,
    hosts,
    pairs: baseline.pairs.map((pair) =>
      pair.expected === "open" && arrived.has(pairId(pair)) ? { ...pair, expected: "delivered" } : pair,
    ),
  };
}

function learnHost(host: BaselineHost, last: Heard | undefined): BaselineHost {
  if (last?.kind !== "seen") return host;
  const { etcd, files } = last.sight;
  const news = {
    ...(!host.hasEtcd && etcd !== null && { hasEtcd: true }),
    ...(host.files === undefined && files !== undefined && { files }),
  };
  return Object.keys(news).length === 0 ? host : { ...host, ...news };
}
