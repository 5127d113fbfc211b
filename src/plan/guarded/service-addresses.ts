import { familyOf, formatIp, IPV4, type Ip, offsetIp, wideBitsOf } from "#model/ip/index.js";
import {
  type AddressRange,
  type BalancedService,
  isInRange,
  rangesIn,
  subtractRanges,
} from "#model/pools/index.js";
import type { ObjectChange } from "#plan/activation/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import { findServiceMoves, rangesAt } from "./service-moves.js";

/** Controllers hand out the lowest free address, and each probe costs its host a few processes. */
const MOST_OF_POOLS = 64;

/** The IPv4 addresses that Services give up, and those that they get or that a controller may give them. `services` are the cluster's. */
export function findServiceAddresses(
  changes: readonly ObjectChange[],
  services: readonly BalancedService[],
): Pick<GuardedStep, "serviceAddresses"> {
  const { lost, carried, edited } = findServiceMoves(changes);
  const assigned = services.flatMap((service) => service.assigned);
  const held = [...assigned, ...edited.flatMap(({ from }) => from ?? [])];
  const gained = rangesIn(subtractRanges(rangesAt("to", changes), rangesAt("from", changes)), IPV4);
  const requested = edited.flatMap(({ to }) => to ?? []);
  const added = format(
    [
      ...requested,
      ...carried.flatMap(({ range, offset }) =>
        assigned.filter((ip) => isInRange(range, ip)).map((ip) => offsetIp(ip, offset)),
      ),
      ...gained.flatMap(listFirst).slice(0, MOST_OF_POOLS),
    ].filter((ip) => !held.includes(ip)),
  );
  const removed = format(
    [
      ...assigned.filter((ip) => lost.some((range) => isInRange(range, ip))),
      ...edited.flatMap(({ from }) => from ?? []),
    ].filter((ip) => !requested.includes(ip)),
  );
  return added.length + removed.length === 0 ? {} : { serviceAddresses: { removed, added } };
}

function listFirst({ first, last }: AddressRange): readonly Ip[] {
  const length = Math.min(Number(wideBitsOf(last) - wideBitsOf(first)) + 1, MOST_OF_POOLS);
  return Array.from({ length }, (_, index) => offsetIp(first, index));
}

function format(addresses: readonly Ip[]): string[] {
  return [...new Set(addresses.filter((ip) => familyOf(ip) === IPV4).map(formatIp))];
}
