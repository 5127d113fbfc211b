import { type AddressSpan, findAllMoves, holds, leaves, type MovedAddress } from "#edit/firewall/index.js";
import { parseAddressRange } from "#formats/netfilter/index.js";
import { cached, type HostId, snapshotIn } from "#model/index.js";
import { familyOf, IPV4, IPV6, type Ip, ipv4, prefix, spanOf, wideSpanOf } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";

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
  return {
    moves,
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

/** `10.0.0.9/24` is one address here, and `10.0.0.16/28` a pool. */
function parseOnLink(word: string): AddressSpan | null {
  const [span, first] = [parseSpan(word), parseSpan(word.split("/")[0] ?? "")];
  return span === null || first === null || first.from === span.from ? span : first;
}

function parseSpan(word: string): AddressSpan | null {
  return parseAddressRange(word, word.includes(":") ? IPV6 : IPV4);
}

function ipOf(end: AddressSpan["from"]): Ip {
  return typeof end === "bigint" ? IPV6.fromBits(end) : ipv4(end);
}
