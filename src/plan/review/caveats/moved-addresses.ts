import {
  findPlug,
  fixedAddresses,
  groupBy,
  type HostId,
  indexSockets,
  networkOf,
  plugText,
  roleOf,
} from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import { type Network, nodeAddressOf } from "#simulate/boot/index.js";
import { caveat } from "./messages.js";

/** What stays behind when addresses move to another VLAN or segment: unlisted neighbours, and pod networks that no step restarts. */
export function findMovedAddressCaveats(
  before: Network,
  after: Network,
  restarted: ReadonlySet<HostId>,
): readonly Caveat[] {
  const [was, is] = [indexSockets(before.snapshot.segments), indexSockets(after.snapshot.segments)];
  const moves = [...after.snapshot.hosts.values()].flatMap((host) => {
    const start = before.snapshot.hosts.get(host.id) ?? host;
    const held = groupBy(fixedAddresses(start), ({ ip }) => ip);
    return fixedAddresses(host).flatMap((address) => {
      const old = held.get(address.ip);
      if (old === undefined || old.some(({ link }) => link === address.link)) return [];
      const [from, to] = [findPlug(start, old[0].link, was), findPlug(host, address.link, is)];
      return from && to && plugText(from) !== plugText(to) ? { host: host.id, address } : [];
    });
  });
  const nodes = moves.filter(
    ({ host, address }) =>
      !restarted.has(host) &&
      nodeAddressOf(after, host) === address.ip &&
      after.fleet?.clusters.some((cluster) => roleOf(cluster, host) !== null),
  );
  const hostsOf = (some: Readonly<typeof moves>): readonly HostId[] => [
    ...new Set(some.map(({ host }) => host)),
  ];
  return [
    ...[...groupBy(moves, ({ address }) => formatPrefix(networkOf(address)))].map(([network, same]) =>
      caveat.leftBehind(hostsOf(same), network),
    ),
    ...(nodes.length === 0 ? [] : [caveat.boundCni(hostsOf(nodes))]),
  ];
}
