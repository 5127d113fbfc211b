import {
  type Address,
  addressesOfLink,
  groupBy,
  type HostId,
  lastingIpv6,
  linkOf,
  subnetOfIpv6,
} from "#model/index.js";
import { IPV6, type Ip } from "#model/ip/index.js";
import type { MeasuredPair } from "#model/probes/index.js";
import { type ExpectedPair, expectPairs } from "./expect-pairs.js";
import type { VerifyScope } from "./verify-scope.js";

/** The hosts whose IPv6 is measured. */
export interface Ipv6Scope extends VerifyScope {
  /** The addresses of the hosts that have just reported them. */
  readonly now?: ReadonlyMap<HostId, readonly Address[]>;
  /** Whether a ping over IPv4 is answered. */
  readonly reaches: (from: HostId, to: Ip) => boolean;
}

interface Owned extends Address {
  readonly host: HostId;
  readonly subnet: string;
  /** Whether the simulated host has it. */
  readonly isKnown: boolean;
  /** Those of the same link. */
  readonly ipv4: readonly Ip[];
}

/**
 * `expectPairs` for the hosts that have IPv6. Routers hand out addresses that no file or older snapshot has, and the simulator cannot
 * predict the flows of such a host. Without a prediction, the neighbours in a subnet are still expected to reach each other.
 */
export function expectIpv6(scope: Ipv6Scope): readonly ExpectedPair[] {
  const all = scope.targets.flatMap((host) => listOwned(scope, host));
  if (all.length === 0) return [];
  const [byHost, byIp] = [groupBy(all, ({ host }) => host), groupBy(all, ({ ip }) => ip)];
  const outdated = new Set(all.flatMap(({ host, origin, isKnown }) => (origin && !isKnown ? host : [])));
  const senders = scope.senders.filter((host) => byHost.has(host));
  return expectPairs({ ...scope, senders }, IPV6, [...byIp.keys()]).map((pair): ExpectedPair => {
    const holders: readonly Owned[] = byIp.get(pair.to) ?? [];
    const isOpen =
      pair.verdicts.every((verdict) => verdict === "unknown") ||
      outdated.has(pair.from) ||
      holders.some(({ host, dad }) => dad !== undefined || outdated.has(host));
    if (!isOpen || holders.length === 0) return pair;
    const isExpected =
      pair.probe.kind === "echo" &&
      byHost.get(pair.from)?.some((own) => holders.some((other) => areNear(scope, own, other)));
    const owners = [...new Set(holders.map(({ host }) => host))];
    return { ...pair, owners, expected: isExpected ? "delivered" : "any", verdicts: ["unknown"] };
  });
}

/** If both interfaces have IPv4, that must work too: what blocks it may be meant for IPv6 as well. */
function areNear({ reaches }: Ipv6Scope, own: Owned, other: Owned): boolean {
  return (
    own.subnet === other.subnet &&
    (own.host === other.host ||
      [own, other].some(({ ipv4 }) => ipv4.length === 0) ||
      other.ipv4.some((to) => reaches(own.host, to)))
  );
}

/**
 * What a host has now, and what it should have. A dynamic address may be replaced
 * at any time, so it is missed only if its link has none left.
 */
function listOwned({ snapshot, now }: Ipv6Scope, id: HostId): readonly Owned[] {
  const host = snapshot.hosts.get(id);
  if (host === undefined) return [];
  const known = host.ipv6?.addresses ?? [];
  const present = lastingIpv6(now?.get(id));
  const missed = lastingIpv6(known).filter(({ ip, link, origin }) =>
    present.every(
      (own) => own.ip !== ip && !(origin === "dynamic" && own.origin === origin && own.link === link),
    ),
  );
  return [...present, ...missed].flatMap((address) => {
    const link = linkOf(host, address.link);
    const isDead = link === null ? missed.includes(address) : !link.isUp || !link.hasCarrier;
    const ipv4 = addressesOfLink(host, address.link).map(({ ip }) => ip);
    const isKnown = known.some(({ ip }) => ip === address.ip);
    return isDead ? [] : { ...address, host: id, subnet: subnetOfIpv6(address), isKnown, ipv4 };
  });
}

/** A host cannot use an address that has failed duplicate address detection. A reply to its own ping comes from the other holder. */
export function withDuplicatesLost<Pair extends MeasuredPair>(
  pairs: readonly Pair[],
  now: NonNullable<Ipv6Scope["now"]>,
): readonly Pair[] {
  return pairs.map((pair) =>
    now.get(pair.from)?.some(({ ip, dad }) => ip === pair.to && dad === "failed")
      ? { ...pair, observed: "lost", why: "another host has this address too (`dadfailed`)" }
      : pair,
  );
}
