import { type Host, type HostId, isIpv6Read, type Snapshot, snapshotIn } from "#model/index.js";
import { compareIps, FAMILIES, type Family, familyOf, IPV4, type Ip } from "#model/ip/index.js";
import { isFlowTarget } from "../routing/owners.js";
import { buildSnapshotWorld, type World } from "../walk/world.js";
import { evaluateFlow, type FlowResult } from "./flow.js";
import type { FlowSize } from "./sized-flow.js";

/** Which flows to evaluate, and in how much detail. */
export interface MatrixOptions {
  /** Destinations besides the addresses that hosts own. */
  readonly extra?: readonly Ip[];
  readonly isTraced?: boolean;
}

/** Every host to each of `ownedAddresses`, and to each extra one. */
export function evaluateMatrix(snapshot: Snapshot, options: MatrixOptions = {}): readonly FlowResult[] {
  const world = buildSnapshotWorld(snapshot);
  const targets = [...new Set([...ownedAddresses(snapshot.hosts.values()), ...(options.extra ?? [])])];
  return world.hosts.flatMap((_, host) =>
    targets.map((to) => evaluateFlow(world, { host, to }, options.isTraced ?? true)),
  );
}

/** One flow there and back. Throws a RangeError for a host that is not in the snapshot: the caller checks names. */
export function evaluateOne(snapshot: Snapshot, from: HostId, to: Ip, size?: FlowSize): FlowResult {
  const world: World = buildSnapshotWorld(snapshotIn(snapshot, familyOf(to)));
  const host = world.indexOf.get(from);
  if (host === undefined) throw new RangeError(`no host \`${from}\` in the snapshot`);
  return evaluateFlow(world, { host, to, ...(size === undefined ? {} : { size }) }, true);
}

/** The addresses of the hosts that flows go to, in order. */
export function ownedAddresses(hosts: Iterable<Host>): readonly Ip[] {
  const owned = new Set<Ip>();
  for (const host of hosts) {
    for (const address of host.addresses) {
      if (isFlowTarget(address)) owned.add(address.ip);
    }
  }
  return [...owned].sort(compareIps);
}

/** IPv4, and IPv6 if some host's was read and has an address that flows go to. */
export function familiesWithFlows({ hosts }: Snapshot): readonly Family[] {
  return [...hosts.values()].some((host) => isIpv6Read(host) && host.ipv6?.addresses.some(isFlowTarget))
    ? FAMILIES
    : [IPV4];
}
