import {
  fixedAddresses,
  type HostId,
  hasRole,
  type Invariant,
  networkOf,
  ownersOf,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { contains, FAMILIES, type Ip, parseIp } from "#model/ip/index.js";

/** What the first invariant that matches traffic from a host or its pods expects, if any does. `owner` is looked up if it is missing. */
export type FindStated = (from: HostId, address: string, owner?: HostId) => Invariant["expect"] | undefined;

/** An invariant about a host also covers its IPv6 addresses and its pods. */
export function readInvariants(invariants: readonly Invariant[], state: Snapshot): FindStated {
  if (invariants.length === 0) return () => undefined;
  const owners = new Map(FAMILIES.flatMap((family) => [...ownersOf(snapshotIn(state, family))]));
  const slices = [...state.hosts.values()].flatMap((host) =>
    fixedAddresses(host).flatMap((address) =>
      hasRole(address.link, "pod-bridge") ? { id: host.id, network: networkOf(address) } : [],
    ),
  );
  const ownerOf = (ip: Ip | null): HostId | undefined =>
    ip === null
      ? undefined
      : (owners.get(ip)?.[0] ?? slices.find(({ network }) => contains(network, ip))?.id);
  return (sender, address, given) => {
    const ip = parseIp(address);
    const owner = given ?? ownerOf(ip);
    return invariants.find(({ from, to }) => {
      if (from.kind !== "any" && (from.kind !== "host" || from.host !== sender)) return false;
      if (to.kind === "prefix") return ip !== null && contains(to.prefix, ip);
      return to.kind === "any" || to.host === owner;
    })?.expect;
  };
}

/** Whether such traffic may stop working. */
export function mayStop(stated: ReturnType<FindStated>): boolean {
  return stated === "free" || stated === "lost";
}
