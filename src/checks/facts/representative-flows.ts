import { classifyHosts, type FlowResult, judgeFlow, ownedAddresses } from "#dataplane/index.js";
import { foldOverlays, type Group, grouped, type Host, type HostId, type Snapshot } from "#model/index.js";
import { topologyOf } from "./topology.js";

/**
 * One flow for each kind of pair: the first host of each class sends to the addresses of the first two of every class. Every other pair is
 * the image of one of these under an exchange of hosts that are alike, so its verdict is the same.
 */
export function representativeFlows(
  snapshot: Snapshot,
  classes = classesOf(snapshot),
): readonly FlowResult[] {
  const { world } = topologyOf(snapshot);
  const targets = ownedAddresses(classes.flatMap((hosts) => hosts.slice(0, 2)));
  return classes.flatMap(([sender]) => {
    const host = world.indexOf.get(sender.id);
    if (host === undefined) return [];
    return targets.map((to) => judgeFlow(world, { host, to }, true));
  });
}

/** The hosts of a snapshot in the classes of the proof; hosts of different labels are of different ones. */
export function classesOf(
  snapshot: Snapshot,
  labelOf: (host: HostId) => string = () => "",
): readonly Group<Host>[] {
  const hosts = [...foldOverlays(snapshot).hosts.values()];
  const staged = hosts.map((host) => ({ id: host.id, stages: [host] }));
  const { names } = classifyHosts(staged, snapshot.segments);
  const nameOf = new Map(hosts.map(({ id }, index) => [id, names[index]]));
  return grouped(snapshot.hosts.values(), ({ id }) => `${nameOf.get(id)} ${labelOf(id)}`);
}
