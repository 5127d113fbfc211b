import {
  contains,
  covers,
  familyOf,
  type Ip,
  lastIpOf,
  type Prefix,
  prefix,
  prefixKey,
} from "#model/ip/index.js";
import type { AddressClass, PacketLoss } from "./packet-class.js";

/** Whether an address belongs to a class. */
export function isInClass({ networks, listInner }: AddressClass, ip: Ip): boolean {
  return networks.some(
    (network) => contains(network, ip) && !listInner?.(network).some((inner) => contains(inner, ip)),
  );
}

/** A network that would fall into more parts is easier to read whole. */
const MAX_PARTS = 3;

/** The same losses, each network without the smaller ones in it that none of them has. The internet stays whole. */
export function withoutSpared(losses: readonly PacketLoss[]): readonly PacketLoss[] {
  const classes = new Set(losses.flatMap(({ from, to }) => [from ?? [], to].flat()));
  const lost = new Set([...classes].flatMap(({ networks }) => networks.map(prefixKey)));
  const isSpared = (inner: Prefix): boolean =>
    inner.length < familyOf(inner.address).bits && !lost.has(prefixKey(inner));
  const narrow = (whole: AddressClass): AddressClass => ({
    ...whole,
    networks: whole.networks.flatMap((network) => {
      const spared = network.length === 0 ? [] : (whole.listInner?.(network) ?? []).filter(isSpared);
      const parts = subtract(network, spared);
      return parts.length === 0 || parts.length > MAX_PARTS ? network : parts;
    }),
  });
  const narrowed = new Map([...classes].map((each) => [each, narrow(each)]));
  return losses.map((loss) => ({
    ...loss,
    from: loss.from && (narrowed.get(loss.from) ?? loss.from),
    to: narrowed.get(loss.to) ?? loss.to,
  }));
}

function subtract(network: Prefix, others: readonly Prefix[]): readonly Prefix[] {
  if (others.some((other) => covers(other, network))) return [];
  const inside = others.filter((other) => covers(network, other));
  if (inside.length === 0) return [network];
  return [network.address, lastIpOf(network)].flatMap((end) =>
    subtract(prefix(end, network.length + 1), inside),
  );
}
