import {
  type HostId,
  type Invariant,
  isContainerNetworkLink,
  isDescribedByFacts,
  ownersOf,
  type Snapshot,
} from "#model/index.js";
import { contains, type IPv4 } from "#model/ip/index.js";
import { findUnstatedFlows, type Network } from "#simulate/boot/index.js";
import { buildSnapshotWorld, judgeExits } from "#simulate/dataplane/index.js";

/** Tells the flows that nobody misses: an invariant lets them be lost, a host without pods asks for an address of the pod network, or they leave the fleet. */
export function findWantedLosses({ snapshot, fleet }: Network): (from: HostId, to: IPv4) => boolean {
  const ofPods = [...snapshot.hosts.values()].flatMap(({ id, addresses }) =>
    addresses.flatMap(({ link, ip }) => (isContainerNetworkLink(link) ? [{ id, ip }] : [])),
  );
  const [nodes, podAddresses] = [new Set(ofPods.map(({ id }) => id)), new Set(ofPods.map(({ ip }) => ip))];
  const owners = ownersOf(snapshot);
  const leavesFleet = findLeaving(snapshot);
  const leadsTo = ({ to: end }: Invariant, to: IPv4): boolean =>
    end.kind === "any" ||
    (end.kind === "host" ? owners.get(to)?.includes(end.host) === true : contains(end.prefix, to));
  return (from, to) => {
    const rule = fleet?.invariants.find(
      (each) =>
        (each.from.kind === "any" || (each.from.kind === "host" && each.from.host === from)) &&
        leadsTo(each, to),
    );
    if (rule !== undefined) return rule.expect !== "delivered";
    return (podAddresses.has(to) && !nodes.has(from)) || leavesFleet(from, to);
  };
}

/** Flows that no plan is held to, and that end at a device other than the owner of their address: the model has nothing behind it. */
function findLeaving(snapshot: Snapshot): (from: HostId, to: IPv4) => boolean {
  const hosts = [...snapshot.hosts.values()];
  const staged = hosts.map((host) => ({ id: host.id, stages: [host] }));
  const isUnstated = findUnstatedFlows(staged, snapshot.segments);
  const devices = new Map(hosts.filter(isDescribedByFacts).map((host) => [host.id, host]));
  if (devices.size === 0) return () => false;
  const world = buildSnapshotWorld(snapshot);
  return (from, to) => {
    const host = world.indexOf.get(from);
    if (host === undefined || !isUnstated({ from, to })) return false;
    const ends = judgeExits(world, { host, to }).map((exit) => devices.get(exit === "self" ? from : exit));
    return ends.every((device) => device?.addresses.every(({ ip }) => ip !== to) === true);
  };
}
