import {
  addressesOfLink,
  groupBy,
  type HostId,
  type HostIpv6Address,
  knownIpv6,
  lastingIpv6,
  linkOf,
  type MeasuredPair,
  subnetOfIpv6,
} from "#model/index.js";
import type { IPv6, Ip } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { ExpectedPair } from "./expect-pairs.js";
import type { VerifyScope } from "./verify-scope.js";

/** The hosts whose IPv6 is measured. */
export interface Ipv6Scope extends Pick<VerifyScope, "senders" | "targets"> {
  readonly network: Pick<Network, "snapshot" | "configurations">;
  /** The addresses of the hosts that have just reported them. */
  readonly now?: ReadonlyMap<HostId, readonly HostIpv6Address[]>;
  /** Whether a ping over IPv4 is answered. */
  readonly reaches: (from: HostId, to: Ip) => boolean;
}

interface Owned extends HostIpv6Address {
  readonly host: HostId;
  readonly subnet: string;
  /** Those of the same link. */
  readonly ipv4: readonly Ip[];
}

/**
 * Each host with IPv6 pings every IPv6 address. There is no model of it, so only the neighbours in a subnet are expected to reach each
 * other. If both interfaces have IPv4, that must work too: what blocks it may be meant for IPv6 as well.
 */
export function expectIpv6(scope: Ipv6Scope): readonly ExpectedPair<IPv6>[] {
  const all = scope.targets.flatMap((host) => listOwned(scope, host));
  const byHost = groupBy(all, ({ host }) => host);
  const targets = [...groupBy(all, ({ ip }) => ip)].map(([to, holders]) => ({
    to,
    holders,
    owners: [...new Set(holders.map(({ host }) => host))],
  }));
  const isNear = (own: Owned, other: Owned): boolean =>
    own.subnet === other.subnet &&
    (own.host === other.host ||
      [own, other].some(({ ipv4 }) => ipv4.length === 0) ||
      other.ipv4.some((to) => scope.reaches(own.host, to)));
  return scope.senders.flatMap((from) => {
    const own = byHost.get(from) ?? [];
    return (own.length === 0 ? [] : targets).map(({ to, holders, owners }) => {
      const isExpected = own.some((one) => holders.some((other) => isNear(one, other)));
      const expected = isExpected ? "delivered" : "any";
      return { from, to, probe: { kind: "echo" }, owners, expected, verdicts: ["unknown"] } as const;
    });
  });
}

/**
 * What a host has now, and what it should have: the addresses in its snapshot, or else in its files. A dynamic address may be replaced
 * at any time, so it is missed only if its link has none left.
 */
function listOwned({ network, now }: Ipv6Scope, id: HostId): readonly Owned[] {
  const host = network.snapshot.hosts.get(id);
  if (host === undefined) return [];
  const known = knownIpv6(host, network.configurations.get(id));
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
    return isDead ? [] : { ...address, host: id, subnet: subnetOfIpv6(address), ipv4 };
  });
}

/** A host cannot use an address that has failed duplicate address detection. A reply to its own ping comes from the other holder. */
export function withDuplicatesLost<Pair extends MeasuredPair<IPv6>>(
  pairs: readonly Pair[],
  now: NonNullable<Ipv6Scope["now"]>,
): readonly Pair[] {
  return pairs.map((pair) =>
    now.get(pair.from)?.some(({ ip, state }) => ip === pair.to && state === "duplicate")
      ? { ...pair, observed: "lost", why: "another host has this address too (`dadfailed`)" }
      : pair,
  );
}
