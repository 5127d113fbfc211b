import { parseAddressRange } from "#formats/netfilter/index.js";
import { valueOfIp, widthOf } from "#model/filter/index.js";
import { type Address, type Host, type HostId, isIpv6Read, type Snapshot, viewOf } from "#model/index.js";
import {
  familyOf,
  formatIp,
  formatPrefix,
  IPV4,
  IPV6,
  type Ip,
  isIPv6,
  prefix,
  wideBitsOf,
} from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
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
export const ADDRESS_WORD =
  /(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?:[/-][\d.]+)?(?![\w.])|(?<![\w:])(?=[\da-f:]{0,39}::|(?:\w{1,4}:){7})[\da-f:]{3,39}(?:[/-][\da-f:]+)?(?![\w:.])/gi;

/** `findRenumbering` in both families. Of IPv6, only static addresses count, on hosts that were read at both ends. */
export function findAllMoves(before: Snapshot, after: Snapshot): MovedAddresses {
  const isRead = (id: HostId): boolean =>
    [before, after].flatMap(({ hosts }) => hosts.get(id) ?? []).every(isIpv6Read);
  const staticOf = (host: Host): Host => {
    const view = viewOf(host, IPV6);
    return { ...view, addresses: view.addresses.filter(({ origin }) => origin === undefined) };
  };
  const endOf = (end: Snapshot): Snapshot => ({
    ...end,
    hosts: new Map([...end.hosts].flatMap(([id, host]) => (isRead(id) ? [[id, staticOf(host)]] : []))),
  });
  const both = [findRenumbering(before, after), findRenumbering(endOf(before), endOf(after))];
  return { moves: both.flatMap(({ moves }) => moves), held: both.flatMap(({ held }) => held) };
}

/** Pairs each host's removed addresses with its new ones. */
function findRenumbering(before: Snapshot, after: Snapshot): MovedAddresses {
  const moves = [...before.hosts.values()].flatMap((host) => {
    const [old, young] = [ownAddresses(host), ownAddresses(after.hosts.get(host.id))];
    const [gone, got] = [without(old, young), without(young, old)];
    return gone.map((address) => {
      const onLink = got.filter(({ link }) => link === address.link);
      const isAlone = gone.filter(({ link }) => link === address.link).length === 1;
      const choices = [
        onLink.filter(({ ip }) => hostNumberOf(ip) === hostNumberOf(address.ip)),
        isAlone ? onLink : [],
        gone.length === 1 ? got : [],
      ];
      const next = choices.find(({ length }) => length === 1)?.[0];
      return {
        host: host.id,
        from: address.ip,
        to: next?.ip ?? null,
        length: next?.length ?? familyOf(address.ip).bits,
      };
    });
  });
  return { moves, held: [...after.hosts.values()].flatMap(ownAddresses).map(({ ip }) => ip) };
}

/** The part of an address that a renumbering usually keeps. */
function hostNumberOf(ip: Ip): bigint {
  return BigInt.asUintN(isIPv6(ip) ? 64 : 8, wideBitsOf(ip));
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
  const value = ip === null ? null : valueOfIp(ip);
  return value !== null && typeof value === typeof from && from <= value && value <= to;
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
  const family = word.includes(":") ? IPV6 : IPV4;
  const span = word.includes("-") ? null : parseAddressRange(word, family);
  if (span === null) return [];
  const leaving = moves.flatMap(({ from, to, length }) =>
    to !== null && holds(span, from) && !holds(span, to) ? [{ from, to, length }] : [],
  );
  const size = widthOf(span) + 1;
  const length = family.bits - Math.round(Math.log2(size));
  const [start, ...others] = new Set(
    leaving.map(({ from, to }) => BigInt(span.from) + wideBitsOf(to) - wideBitsOf(from)),
  );
  const isWhole = start !== undefined && others.length === 0 && start % BigInt(size) === 0n;
  return isWhole && word.includes("/") && leaving.every((move) => move.length <= length)
    ? [formatPrefix(prefix(family.fromBits(start), length))]
    : leaving.map(({ to }) => formatIp(to));
}
