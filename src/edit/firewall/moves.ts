import { parseAddresses } from "#formats/netfilter/index.js";
import { type Address, type Host, type HostId, isClusterLink, type Snapshot } from "#model/index.js";
import {
  addressCount,
  bitsOf,
  formatIp,
  formatPrefix,
  hostPart,
  type Ip,
  ipDistance,
  ipv4,
  prefix,
} from "#model/ip/index.js";
import type { AddressSpan } from "./held-rules.js";

/** An address that a host gives up. */
export interface MovedAddress {
  readonly host: HostId;
  readonly from: Ip;
  /** Its replacement; null if there is none, or if it is ambiguous. */
  readonly to: Ip | null;
  /** The prefix length of the new address. */
  readonly length: number;
}

/** What a change does to addresses. */
export interface MovedAddresses {
  readonly moves: readonly MovedAddress[];
  /** All addresses that hosts have after the change. */
  readonly held: readonly Ip[];
}

/** An address, network or range as files and rules write it. */
export const ADDRESS_WORD = /(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?:[/-][\d.]+)?(?![\w.])/g;

/** Pairs each host's removed addresses with its new ones. */
export function findRenumbering(before: Snapshot, after: Snapshot): MovedAddresses {
  const moves = [...before.hosts.values()].flatMap((host) => {
    const [old, young] = [ownAddresses(host), ownAddresses(after.hosts.get(host.id))];
    const [gone, got] = [without(old, young), without(young, old)];
    return gone.map((address) => {
      const onLink = got.filter(({ link }) => link === address.link);
      const isAlone = gone.filter(({ link }) => link === address.link).length === 1;
      const choices = [
        onLink.filter(({ ip }) => hostPart(ip, 24) === hostPart(address.ip, 24)),
        isAlone ? onLink : [],
        gone.length === 1 ? got : [],
      ];
      const next = choices.find(({ length }) => length === 1)?.[0];
      return { host: host.id, from: address.ip, to: next?.ip ?? null, length: next?.length ?? 32 };
    });
  });
  return { moves, held: [...after.hosts.values()].flatMap(ownAddresses).map(({ ip }) => ip) };
}

function ownAddresses(host: Host | undefined): readonly Address[] {
  const others = new Set(host?.links.filter(isClusterLink).map(({ name }) => name));
  return host?.addresses.filter(({ scope, link }) => scope === "global" && !others.has(link)) ?? [];
}

function without(all: readonly Address[], others: readonly Address[]): readonly Address[] {
  const known = new Set(others.map(({ ip }) => ip));
  return all.filter(({ ip }) => !known.has(ip));
}

/** Whether an address is in a span. */
export function holds({ from, to }: AddressSpan, ip: Ip | null): boolean {
  return ip !== null && from <= bitsOf(ip) && bitsOf(ip) <= to;
}

/** Whether a host moves out of a span. An address without a successor counts if no host is left in the span. */
export function leaves(span: AddressSpan, { from, to }: MovedAddress, held: readonly Ip[]): boolean {
  return holds(span, from) && !(to === null ? held : [to]).some((ip) => holds(span, ip));
}

/**
 * The replacement for an address or network that hosts leave: the network that they all move into (never a wider one), else each new
 * address.
 */
export function successorsOf(word: string, { moves }: MovedAddresses): readonly string[] {
  const span = word.includes("-") ? null : parseAddresses(word);
  if (span === null) return [];
  const leaving = moves.flatMap(({ from, to, length }) =>
    to !== null && holds(span, from) && !holds(span, to) ? [{ from, to, length }] : [],
  );
  const length = 32 - Math.log2(span.to - span.from + 1);
  const [start, ...others] = new Set(leaving.map(({ from, to }) => span.from + ipDistance(from, to)));
  const isWhole = start !== undefined && others.length === 0 && start % addressCount(length) === 0;
  return isWhole && word.includes("/") && leaving.every((move) => move.length <= length)
    ? [formatPrefix(prefix(ipv4(start), length))]
    : leaving.map(({ to }) => formatIp(to));
}
