import {
  type Address,
  type Host,
  holdsIp,
  type LinkName,
  linkOf,
  linkSysctl,
  linkSysctlKey,
  networkOf,
  type Operation,
  readSysctl,
} from "#model/index.js";
import { contains, isIPv6 } from "#model/ip/index.js";
import { isNic, walkStack } from "#model/stack/index.js";
import { ownAddresses, receives } from "./cutover.js";

/** An address leaves one interface, and one that shares no NIC with it takes over. */
export interface NicMove {
  readonly from: LinkName;
  readonly to: LinkName;
  /** Packets that neighbours still send to the old MAC address are lost afterwards. */
  readonly isAbrupt: boolean;
}

/**
 * The moves between the first and the last stage. The other interface gets the same address. Or it has one for which the old interface
 * has answered ARP, as Linux does by default: a new one, or one in the same subnet. Whether both interfaces have the same neighbours
 * depends on the wiring.
 */
export function findNicMoves(stages: readonly Host[]): readonly NicMove[] {
  return listMoves(stages, (left, heir, first) => {
    if (heir.ip === left.ip) return true;
    if (isIPv6(left.ip) || isIPv6(heir.ip) || settingOf(first, left.link, "arp_ignore") !== 0) return false;
    return !holdsIp(first, heir.ip) || staysBeside(left, heir, first);
  });
}

/** The value of `arp_ignore` with which an interface answers for no address. */
const SILENT = 8;

/**
 * Calls the neighbours back if an interface stops working beside another one that stays in its subnet, as in the rollback of a trial. It
 * first stops answering ARP, and the other one announces itself, so that nothing is sent to it when it goes down. Otherwise returns `way`.
 *
 * @param asCutover the same way as one batch, from the first stage.
 */
export function withRetreat(
  stages: readonly Host[],
  way: readonly Operation[],
  asCutover: (first: Host) => readonly Operation[],
): readonly Operation[] {
  const [first, last] = [stages[0], stages.at(-1)];
  const leaving = new Set(
    listMoves(stages, staysBeside).flatMap(({ from, isAbrupt }) => (isAbrupt ? from : [])),
  );
  if (first === undefined || last === undefined || leaving.size === 0) return way;
  const batch = asCutover(first);
  const calls = batch.filter(({ kind }) => kind === "cutover-end");
  if (calls.length === 0) return way;
  const set = (link: LinkName, value: number): Operation => ({
    kind: "sysctl",
    key: linkSysctlKey(link, "arp_ignore"),
    value,
  });
  const restored = [...leaving].flatMap((link) =>
    linkOf(last, link) === null ? [] : set(link, linkSysctl(last.sysctls, link, "arp_ignore")),
  );
  return [...[...leaving].map((link) => set(link, SILENT)), ...calls, ...batch, ...restored];
}

/** The interfaces that a rollback through these stages must include in its cutover, so that the old NIC announces itself again. */
export function listLinksMovingBack(stages: readonly Host[]): readonly LinkName[] {
  // After a trial, the new NIC keeps the address until that is rolled back too. It must stay silent.
  const returning = findNicMoves(stages.toReversed()).map(({ from }) => from);
  return [...linksOfMoves(findNicMoves(stages)), ...returning];
}

/** Both interfaces of each move. */
export function linksOfMoves(moves: readonly NicMove[]): readonly LinkName[] {
  return moves.flatMap(({ from, to }) => [from, to]);
}

function listMoves(
  stages: readonly Host[],
  takesOver: (left: Address, heir: Address, first: Host) => boolean,
): readonly NicMove[] {
  const [first, last] = [stages[0], stages.at(-1)];
  if (first === undefined || last === undefined) return [];
  if (first.addresses === last.addresses && first.ipv6?.addresses === last.ipv6?.addresses) return [];
  const [old, next] = [ownAddresses(first), ownAddresses(last)];
  const kept = new Set(next.map(({ link, ip }) => `${link} ${ip}`));
  return old
    .filter(({ link, ip }) => !kept.has(`${link} ${ip}`))
    .flatMap((left) =>
      next
        .filter((heir) => heir.link !== left.link && takesOver(left, heir, first))
        .map((heir) => ({ from: left.link, to: heir.link })),
    )
    .filter(({ from, to }) => areApart(listNics(first, from), listNics(last, to)))
    .map((move) => ({ ...move, isAbrupt: !accepts(last, move.from) }));
}

function staysBeside(left: Address, heir: Address, first: Host): boolean {
  return (
    contains(networkOf(heir), left.ip) &&
    ownAddresses(first).some(({ link, ip }) => link === heir.link && ip === heir.ip)
  );
}

/** The NICs below a link, or the link itself if it is one. */
export function listNics(host: Host, name: LinkName): readonly LinkName[] {
  return walkStack(host, linkOf(host, name), () => true).flatMap(({ link }) =>
    isNic(link) ? link.name : [],
  );
}

function areApart(old: readonly LinkName[], next: readonly LinkName[]): boolean {
  return old.length > 0 && next.length > 0 && !old.some((nic) => next.includes(nic));
}

const LOOSE = 2;

/**
 * Linux takes a packet for any of its addresses on any interface, unless `rp_filter` objects. Even the loose one does on an interface
 * without an address: net/ipv4/fib_frontend.c, __fib_validate_source.
 */
function accepts(host: Host, name: LinkName): boolean {
  const filter = settingOf(host, name, "rp_filter");
  const passes = filter === 0 || (filter === LOOSE && host.addresses.some(({ link }) => link === name));
  return passes && receives(host, name);
}

function settingOf({ sysctls }: Host, link: LinkName, key: "rp_filter" | "arp_ignore"): number {
  return Math.max(readSysctl(sysctls, `conf.all.${key}`), linkSysctl(sysctls, link, key));
}
