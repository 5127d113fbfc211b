import { type AddressSpan, findRenumbering, holds, leaves, type MovedAddress } from "#edit/firewall/index.js";
import { parseAddresses } from "#formats/netfilter/index.js";
import { cached, type HostId } from "#model/index.js";
import { bitsOf, type Ip, ipv4, parseIPv4, prefix, spanOf } from "#model/ip/index.js";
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
  const renumbering = findRenumbering(before.snapshot, after.snapshot);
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
      ? moves.has(ipv4(Number(span.from)))
      : [...moves.values()].some((move) => leaves(span, move, held));
  const around = (span: AddressSpan): readonly LeftSubnet[] =>
    subnets.filter(
      (subnet) => holds(subnet, ipv4(Number(span.from))) && holds(subnet, ipv4(Number(span.to))),
    );
  const loses = (span: AddressSpan | null): boolean =>
    span !== null && (losesMove(span) || around(span).some(({ isEmpty }) => isEmpty));
  const known = new Map<string, boolean>();
  return {
    moves,
    isLost: (word) => cached(known, word, () => loses(parseAddresses(word))),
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
    const length = before.snapshot.hosts.get(host)?.addresses.find(({ ip }) => ip === from)?.length ?? 32;
    const span = spanOf(prefix(from, length));
    const kept = after.snapshot.hosts.get(host)?.addresses ?? [];
    if (length === 32 || kept.some(({ ip }) => isHeld.has(ip) && holds(span, ip))) continue;
    cached(subnets, `${span.from}/${length}`, () => ({
      ...{ ...span, hosts: new Set<HostId>() },
      isEmpty: !held.some((ip) => holds(span, ip)),
    })).hosts.add(host);
  }
  return [...subnets.values()];
}

/** `10.0.0.9/24` is one address here, and `10.0.0.16/28` a pool. */
function parseOnLink(word: string): AddressSpan | null {
  const [span, ip] = [parseAddresses(word), parseIPv4(word.split("/")[0] ?? "")];
  return span === null || ip === null || bitsOf(ip) === span.from ? span : spanOf(prefix(ip, 32));
}
