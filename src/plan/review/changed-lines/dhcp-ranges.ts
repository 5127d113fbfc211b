import { type DhcpRange, type HostId, networkOf } from "#model/index.js";
import { contains, formatPrefix } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";

/**
 * The DHCP ranges of a host that the other side lacks, although the host has the same network for them there. No plan reloads a DHCP server.
 * A range that moves with its network is a part of that change, and is named under the verdict.
 */
export function findOwnRanges(id: HostId, own: Network, other: Network): readonly DhcpRange[] {
  const rangesOf = ({ configurations }: Network) => configurations.get(id)?.dhcpRanges ?? [];
  const textOf = ({ first, last }: DhcpRange): string => `${first} ${last}`;
  const known = new Set(rangesOf(other).map(textOf));
  return rangesOf(own).filter((range) => {
    if (known.has(textOf(range))) return false;
    const [here, there] = [own, other].map(({ snapshot }) => {
      const networks = (snapshot.hosts.get(id)?.addresses ?? []).map(networkOf);
      return networks.filter((network) => contains(network, range.first)).map(formatPrefix);
    });
    return here?.some((network) => there?.includes(network)) === true;
  });
}
