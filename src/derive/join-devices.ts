import type { Fleet, Host, HostId, Port, Segment, Snapshot } from "#model/index.js";
import { deviceHost } from "./device-host.js";
import { buildMacSource } from "./mac.js";

/**
 * A snapshot of live hosts with the devices of its fleet: their states, and their ports in the segment that has another port of the
 * fleet's one, or its name. What the snapshot has already stays as it was read.
 */
export function joinDevices(snapshot: Snapshot, fleet: Fleet): Snapshot {
  const known = [
    ...[...snapshot.hosts.values()].flatMap(({ links }) => links.flatMap(({ mac }) => mac ?? [])),
    ...fleet.hosts.flatMap(({ macs }) => [...macs.values()]),
  ];
  const macOf = buildMacSource(known);
  const added = fleet.hosts
    .filter(({ id }) => !snapshot.hosts.has(id))
    .flatMap((host) => deviceHost(fleet, host, macOf) ?? []);
  if (added.length === 0) return snapshot;
  return {
    hosts: new Map<HostId, Host>([...snapshot.hosts, ...added.map((host) => [host.id, host] as const)]),
    segments: plugIn(snapshot.segments, fleet, new Set(added.map(({ id }) => id))),
  };
}

function plugIn(segments: readonly Segment[], fleet: Fleet, added: ReadonlySet<HostId>): readonly Segment[] {
  const joined = [...segments];
  for (const { id, ports } of fleet.segments) {
    const fresh = ports.filter(({ host }) => added.has(host));
    if (fresh.length === 0) continue;
    const index = placeOf(joined, { id, ports });
    const place = joined[index];
    if (place === undefined) joined.push({ id, ports: fresh });
    else joined[index] = { ...place, ports: [...place.ports, ...fresh] };
  }
  return joined;
}

function placeOf(segments: readonly Segment[], { id, ports }: Segment): number {
  const wired = segments.findIndex((segment) =>
    segment.ports.some((port) => ports.some((other) => isSame(port, other))),
  );
  return wired >= 0 ? wired : segments.findIndex((segment) => segment.id === id);
}

function isSame(one: Port, other: Port): boolean {
  return one.host === other.host && one.link === other.link;
}
