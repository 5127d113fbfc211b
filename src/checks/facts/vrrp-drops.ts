import { type Address, type Host, type HostId, networkOf } from "#model/index.js";
import { contains, familyOf, IPV4, type Ip, ipv4, ipv6, isIPv6, isOnEveryLink } from "#model/ip/index.js";
import type { VrrpInstance } from "#model/pools/index.js";
import { type Hop, probeVrrp, topologyOf } from "#simulate/dataplane/index.js";
import type { CheckInput } from "../findings/rule.js";

/** The advertisements of one VRRP peer that a rule keeps from another. */
export interface VrrpDrop {
  readonly from: HostId;
  readonly to: HostId;
  readonly source: Ip;
  readonly destination: Ip;
  readonly drop: Hop;
}

/** 224.0.0.18 and ff02::12; RFC 9568, 5.1. */
const IPV4_GROUP = ipv4(0xe0000012);
const IPV6_GROUP = ipv6((0xff02n << 112n) | 0x12n);

/** A host, with its own address on the interface by which it takes part. */
interface Speaker {
  readonly host: Host;
  readonly address: Address;
}

/** The advertisements of the input's family that are sure to be dropped. Each peer may become the master, so each is a sender. */
export function findVrrpDrops(input: CheckInput): readonly VrrpDrop[] {
  const instances = (input.vrrp ?? []).filter(({ addresses, peers }) => {
    const known = peers?.[0] ?? addresses[0];
    return (known === undefined ? IPV4 : familyOf(known)) === input.family;
  });
  if (instances.length === 0 || !topologyOf(input.snapshot).world.hasRules) return [];
  return instances.flatMap((instance) => {
    const from = speakerOf(input, instance);
    if (from === null) return [];
    return listReceivers(input, instances, instance, from).flatMap(
      (to) => probe(input, instance, from, to) ?? [],
    );
  });
}

function speakerOf({ snapshot }: CheckInput, instance: VrrpInstance): Speaker | null {
  const { link, addresses, peers, sender } = instance;
  const host = snapshot.hosts.get(instance.host);
  if (host === undefined) return null;
  const own = host.addresses.filter(({ ip }) => !addresses.includes(ip) && !isOnEveryLink(ip));
  const near = peers?.length ? peers : addresses;
  const address =
    own.find(({ ip }) => ip === sender) ??
    own.find((each) =>
      link === null ? near.some((ip) => contains(networkOf(each), ip)) : each.link === link,
    );
  return address === undefined ? null : { host, address };
}

/** The owners of its peers' addresses, or else the other instances of its virtual address on its subnet. */
function listReceivers(
  input: CheckInput,
  instances: readonly VrrpInstance[],
  { peers, addresses }: VrrpInstance,
  from: Speaker,
): readonly Speaker[] {
  const isOther = ({ host }: Speaker): boolean => host.id !== from.host.id;
  if (peers?.length)
    return [...input.snapshot.hosts.values()]
      .flatMap((host) =>
        host.addresses.flatMap((address) => (peers.includes(address.ip) ? { host, address } : [])),
      )
      .filter(isOther);
  const sharesAddress = (other: VrrpInstance): boolean =>
    other.addresses.length + addresses.length === 0 || other.addresses.some((ip) => addresses.includes(ip));
  return instances
    .filter(sharesAddress)
    .flatMap((other) => speakerOf(input, other) ?? [])
    .filter((to) => isOther(to) && contains(networkOf(from.address), to.address.ip));
}

/** If it is not known how the advertisements travel, both ways must be closed. */
function probe(
  { snapshot }: CheckInput,
  instance: VrrpInstance,
  from: Speaker,
  to: Speaker,
): VrrpDrop | null {
  const { world } = topologyOf(snapshot);
  const placeOf = ({ host, address }: Speaker) => ({
    host: world.indexOf.get(host.id) ?? 0,
    link: address.link,
  });
  const source = instance.sender ?? sourceOf(from);
  const send = (destination: Ip): VrrpDrop | null => {
    const drop = probeVrrp(world, { from: placeOf(from), to: placeOf(to), source, destination });
    return drop && { from: from.host.id, to: to.host.id, source, destination, drop };
  };
  const group = isIPv6(source) ? IPV6_GROUP : IPV4_GROUP;
  if (instance.peers === null) return send(to.address.ip) && send(group);
  return send(instance.peers.length > 0 ? to.address.ip : group);
}

/** In IPv6, VRRP speaks from the link-local address; RFC 9568, 5.1.2.1. */
function sourceOf({ host, address }: Speaker): Ip {
  return host.addresses.find(({ link, ip }) => link === address.link && isOnEveryLink(ip))?.ip ?? address.ip;
}
