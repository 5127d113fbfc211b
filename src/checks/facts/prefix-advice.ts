import { type Address, type Group, type HostId, networkOf, type Operation, operation } from "#model/index.js";
import {
  broadcastOf,
  contains,
  formatIp,
  type Ip,
  isIPv6,
  offsetIp,
  overlaps,
  type Prefix,
  prefix,
} from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import type { Advice } from "../findings/rule.js";
import type { PlacedAddress } from "./topology.js";

/**
 * Suggests how to unify the prefix lengths on a segment: match the odd host to the others, with an address in their network if it has
 * none, or match all others to it. IPv6 gets none, because an address cannot have both lengths at once.
 */
export function adviseLengths(odd: PlacedAddress, usual: Group<PlacedAddress>): readonly Advice[] {
  if (isIPv6(odd.address.ip)) return [];
  const [first] = usual;
  const { length } = first.address;
  const name = `\`${odd.host.id}\``;
  const isAmong = usual.some((other) => contains(networkOf(other.address), odd.address.ip));
  const beside = isAmong ? null : freeAddress(networkOf(first.address), [odd, ...usual]);
  const addAddress = (ip: Ip): Advice => ({
    words: `On ${name}, add \`${formatIp(ip)}/${length}\` to \`${odd.link.name}\` and change the prefix length of \`${formatIp(odd.address.ip)}\` to /${length}.`,
    steps: [{ host: odd.host.id, operations: [addressAdd(odd, ip, length), ...changeLength(odd, length)] }],
  });
  return [
    ...(beside === null ? [] : [addAddress(beside)]),
    {
      words: `Change the prefix length on ${name} to /${length}.`,
      steps: [{ host: odd.host.id, operations: changeLength(odd, length) }],
    },
    {
      words: `Change the prefix length to /${odd.address.length} on all hosts of the segment, in one plan.`,
      steps: usual.map((other) => ({
        host: other.host.id,
        operations: changeLength(other, odd.address.length),
      })),
    },
  ];
}

/** The shortest longer prefix, common to all nodes, that keeps their addresses out of these networks. */
export function adviseLongerPrefix(
  nodes: readonly { readonly host: HostId; readonly address: Address }[],
  networks: readonly Prefix[],
): readonly Advice[] {
  if (nodes.some(({ address }) => isIPv6(address.ip))) return [];
  const shortest = Math.min(...nodes.map(({ address }) => address.length));
  for (let length = shortest + 1; length <= MAX_NODE_LENGTH; length++) {
    const isApart = nodes.every(({ address: { ip } }) =>
      networks.every((network) => !overlaps(prefix(ip, length), network)),
    );
    if (!isApart) continue;
    const hosts = quoted(nodes.map(({ host }) => host));
    const steps = nodes.map(({ host, address }) => ({ host, operations: changeLength({ address }, length) }));
    return [{ words: `Change the prefix length to /${length} on ${hosts}, in one plan.`, steps }];
  }
  return [];
}

/** A network of two nodes and a gateway. */
const MAX_NODE_LENGTH = 29;

/** Make before break: the address is there all the time. */
function changeLength(placed: Pick<PlacedAddress, "address">, length: number): readonly Operation[] {
  const { link, ip, length: old } = placed.address;
  return [addressAdd(placed, ip, length), { kind: "address-delete", link, ip, length: old }];
}

function addressAdd(
  { address: { link, broadcast } }: Pick<PlacedAddress, "address">,
  ip: Ip,
  length: number,
): Operation {
  const last = broadcastOf(ip, length);
  const address = operation.address({ link, ip, length, broadcast: broadcast === null ? null : last });
  return { kind: "address-add", address };
}

/** The first address of a network that is not in `taken`; null if the first few are all taken. */
function freeAddress(network: Prefix, taken: readonly PlacedAddress[]): Ip | null {
  const owned = new Set(taken.map(({ address }) => address.ip));
  for (let offset = 1; offset < 255; offset++) {
    const candidate = offsetIp(network.address, offset);
    if (contains(network, candidate) && !owned.has(candidate)) return candidate;
  }
  return null;
}
