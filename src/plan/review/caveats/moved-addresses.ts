import {
  type Address,
  findPlug,
  fixedAddresses,
  groupBy,
  type Host,
  type HostId,
  indexSockets,
  isSameValue,
  networkOf,
  plugText,
  roleOf,
  type Sockets,
} from "#model/index.js";
import { covers, familyOf, formatPrefix, isOnEveryLink } from "#model/ip/index.js";
import { listExits } from "#model/stack/index.js";
import type { Caveat } from "#plan/file/index.js";
import { type Network, nodeAddressOf } from "#simulate/boot/index.js";
import { caveat } from "./messages.js";

/**
 * What stays behind when addresses move to another VLAN or segment, or lose their way to a NIC: unlisted neighbours, and pod networks
 * that no step restarts.
 */
export function findMovedAddressCaveats(
  before: Network,
  after: Network,
  restarted: ReadonlySet<HostId>,
): readonly Caveat[] {
  const [was, is] = [indexSockets(before.snapshot.segments), indexSockets(after.snapshot.segments)];
  const changed = [...after.snapshot.hosts.values()].flatMap((host) => {
    const start = before.snapshot.hosts.get(host.id) ?? host;
    const held = groupBy(fixedAddresses(start), ({ ip }) => ip);
    const hasSameLinks = isSameValue(start.links, host.links);
    return fixedAddresses(host).flatMap((address) => {
      const olds = held.get(address.ip) ?? [];
      const old = olds.find(({ link }) => link === address.link) ?? olds[0];
      if (old === undefined || (hasSameLinks && old.link === address.link)) return [];
      const how = compareWays({ host: start, address: old, sockets: was }, { host, address, sockets: is });
      return how === "same" ? [] : { host: host.id, address, how, isOnNewLink: old.link !== address.link };
    });
  });
  const moves = changed.filter(({ how }) => how === "moved");
  const nodes = moves.filter(
    ({ host, address, isOnNewLink }) =>
      isOnNewLink &&
      !restarted.has(host) &&
      nodeAddressOf(after, host) === address.ip &&
      after.fleet?.clusters.some((cluster) => roleOf(cluster, host) !== null),
  );
  const hostsOf = (some: Readonly<typeof moves>): readonly HostId[] => [
    ...new Set(some.map(({ host }) => host)),
  ];
  const byNetwork = (some: Readonly<typeof moves>, say: typeof caveat.cutOff): readonly Caveat[] =>
    [...groupBy(some, ({ address }) => formatPrefix(networkOf(address)))].map(([network, same]) =>
      say(hostsOf(same), network),
    );
  const cuts = groupBy(
    changed.filter(({ how }) => how === "cut"),
    ({ host, address }) => isFreed(after, host, address),
  );
  const unsure = changed.filter(({ how }) => how === "unlisted");
  return [
    ...byNetwork(cuts.get(false) ?? [], caveat.cutOff),
    ...byNetwork(cuts.get(true) ?? [], caveat.cutOffAsAllowed),
    ...byNetwork(unsure, caveat.otherExit),
    ...byNetwork(moves, caveat.leftBehind),
    ...(nodes.length === 0 ? [] : [caveat.boundCni(hostsOf(nodes))]),
  ];
}

/** Whether an invariant lets a host lose the whole subnet of an address. */
function isFreed({ fleet }: Network, host: HostId, address: Address): boolean {
  return (fleet?.invariants ?? []).some(
    ({ from, to, expect }) =>
      expect !== "delivered" &&
      (from.kind === "any" || (from.kind === "host" && from.host === host)) &&
      to.kind === "prefix" &&
      covers(to.prefix, networkOf(address)),
  );
}

/** An address at one end of the change. */
interface AddressEnd {
  readonly host: Host;
  readonly address: Address;
  readonly sockets: Sockets;
}

/** Compares the ways of an address to its neighbours. `unlisted`: it takes another NIC or tag, whose segment is not known. */
function compareWays(old: AddressEnd, young: AddressEnd): "same" | "moved" | "unlisted" | "cut" {
  const [oldExits, exits] = [
    listExits(old.host, old.address.link),
    listExits(young.host, young.address.link),
  ];
  const { ip, length, link } = young.address;
  const hasNeighbours = oldExits.length > 0 && length < familyOf(ip).bits && !isOnEveryLink(ip);
  if (hasNeighbours && exits.length === 0) return "cut";
  const losesExits = hasNeighbours && !oldExits.some((exit) => exits.includes(exit));
  if (link === old.address.link && !losesExits) return "same";
  const [from, to] = [old, young].map(({ host, address, sockets }) => findPlug(host, address.link, sockets));
  if (from && to) return plugText(from) === plugText(to) ? "same" : "moved";
  return losesExits ? "unlisted" : "same";
}
