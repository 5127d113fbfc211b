import { type AddressSpan, findAllMoves, holds, leaves, type MovedAddress } from "#edit/firewall/index.js";
import { parseAddressRange } from "#formats/netfilter/index.js";
import { cached, configuredAddresses, type HostId, networkOf, snapshotIn } from "#model/index.js";
import {
  contains,
  familyOf,
  IPV4,
  IPV6,
  type Ip,
  ipv4,
  type Prefix,
  prefix,
  spanOf,
  wideSpanOf,
} from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { buildOwnership } from "./own-files.js";

/** A subnet in which some hosts have no address after the change. */
interface LeftSubnet extends AddressSpan {
  readonly hosts: Set<HostId>;
  /** No host remains. */
  readonly isEmpty: boolean;
}

/** What a change takes away. */
export interface Losses {
  /** By old address. Excludes an address that merely moves to another host. */
  readonly moves: ReadonlyMap<Ip, MovedAddress>;
  /** Whether an address, network or range, as written in a file, becomes stale. */
  readonly isLost: (word: string) => boolean;
  /** The same for a value that must be in a subnet of its host, such as a virtual address; null means any host. */
  readonly isLeft: (word: string, host: HostId | null) => boolean;
  /** Whether an address is in a subnet in which no host remains. */
  readonly isAbandoned: (ip: Ip) => boolean;
  /** A host keeps an address, in a smaller subnet. */
  readonly narrows: boolean;
  /** Whether a value is in the part of a subnet that this cuts off from a host. Without a host, the owner of the place counts, or any. */
  readonly isCutOff: (word: string, host: HostId | null, place: string) => boolean;
}

/** Compares the addresses and subnets before and after. */
export function findLosses(before: Network, after: Network): Losses {
  const renumbering = findAllMoves(before.snapshot, after.snapshot);
  // A virtual address stays in the model, and keeps no subnet alive.
  const virtual = new Set(before.fleet?.clusters.map(({ vip }) => vip));
  const held = renumbering.held.filter((ip) => !virtual.has(ip));
  const stays = new Set(renumbering.held);
  const moves = new Map<Ip, MovedAddress>(
    renumbering.moves
      .filter(({ from, to }) => to !== null || !stays.has(from))
      .map((move) => [move.from, move]),
  );
  const subnets = findLeftSubnets([...moves.values()], { before, after }, held);
  const losesMove = (span: AddressSpan): boolean =>
    span.from === span.to
      ? moves.has(ipOf(span.from))
      : [...moves.values()].some((move) => leaves(span, move, held));
  const around = (span: AddressSpan): readonly LeftSubnet[] =>
    subnets.filter((subnet) => holds(subnet, ipOf(span.from)) && holds(subnet, ipOf(span.to)));
  const loses = (span: AddressSpan | null): boolean =>
    span !== null && (losesMove(span) || around(span).some(({ isEmpty }) => isEmpty));
  const known = new Map<string, boolean>();
  const narrowed = findNarrowed(before, after);
  return {
    moves,
    isAbandoned: (ip) => subnets.some((subnet) => subnet.isEmpty && holds(subnet, ip)),
    narrows: narrowed.length > 0,
    isCutOff: (word, host, place) => {
      const span = parseOnLink(word);
      const isIn = (subnet: Prefix): boolean =>
        span !== null && contains(subnet, ipOf(span.from)) && contains(subnet, ipOf(span.to));
      const cut = new Set(
        narrowed.flatMap(({ id, old, kept }) => (old.some(isIn) && !kept.some(isIn) ? id : [])),
      );
      return host === null ? cut.size > 0 && mayBelongTo(place, cut, before) : cut.has(host);
    },
    isLost: (word) => cached(known, word, () => loses(parseSpan(word))),
    isLeft: (word, host) => {
      const span = parseOnLink(word);
      if (span === null) return false;
      return loses(span) || around(span).some(({ hosts }) => host === null || hosts.has(host));
    },
  };
}

function findLeftSubnets(
  moves: readonly MovedAddress[],
  { before, after }: Record<"before" | "after", Network>,
  held: readonly Ip[],
): readonly LeftSubnet[] {
  const subnets = new Map<string, LeftSubnet>();
  const isHeld = new Set(held);
  for (const { host, from } of moves) {
    const family = familyOf(from);
    const [had = [], kept = []] = [before, after].map(
      ({ snapshot }) => snapshotIn(snapshot, family).hosts.get(host)?.addresses,
    );
    const length = had.find(({ ip }) => ip === from)?.length ?? family.bits;
    const span = (family === IPV6 ? wideSpanOf : spanOf)(prefix(from, length));
    if (length === family.bits || kept.some(({ ip }) => isHeld.has(ip) && holds(span, ip))) continue;
    cached(subnets, `${span.from}/${length}`, () => ({
      ...{ ...span, hosts: new Set<HostId>() },
      isEmpty: !held.some((ip) => holds(span, ip)),
    })).hosts.add(host);
  }
  return [...subnets.values()];
}

/** A host's subnets that shrink, and all that it has afterwards. */
interface Narrowed {
  readonly id: HostId;
  readonly old: readonly Prefix[];
  readonly kept: readonly Prefix[];
}

function findNarrowed(before: Network, after: Network): readonly Narrowed[] {
  return [...before.snapshot.hosts].flatMap(([id, host]) => {
    const next = configuredAddresses(after.snapshot.hosts.get(id) ?? host);
    const lengths = new Map(next.map(({ ip, length }) => [ip, length]));
    const old = configuredAddresses(host).filter(({ ip, length }) => (lengths.get(ip) ?? 0) > length);
    if (old.length === 0) return [];
    // A virtual address is often a subnet of its own.
    const kept = next.filter(({ ip, length }) => length < familyOf(ip).bits);
    return { id, old: old.map(networkOf), kept: kept.map(networkOf) };
  });
}

function mayBelongTo(place: string, hosts: ReadonlySet<HostId>, { fleet }: Network): boolean {
  const all = fleet?.hosts ?? [];
  return (
    buildOwnership(all)(place) === null ||
    buildOwnership(all.filter(({ id }) => hosts.has(id)))(place) !== null
  );
}

/** `10.0.0.9/24` is one address here, and `10.0.0.16/28` a pool. */
function parseOnLink(word: string): AddressSpan | null {
  const [span, first] = [parseSpan(word), parseSpan(word.split("/")[0] ?? "")];
  return span === null || first === null || first.from === span.from ? span : first;
}

/** The addresses of a word in a file; null if it is no address, network or range. */
export function parseSpan(word: string): AddressSpan | null {
  return parseAddressRange(word, word.includes(":") ? IPV6 : IPV4);
}

function ipOf(end: AddressSpan["from"]): Ip {
  return typeof end === "bigint" ? IPV6.fromBits(end) : ipv4(end);
}
