import {
  findNodeLink,
  findPodMtu,
  type Host,
  type HostId,
  type LinkName,
  linkOf,
  plannedPodMtu,
  tellOwners,
} from "#model/index.js";
import { factsOfSetup, findNodes, isClusterLink } from "#model/nodes/index.js";
import type { Caveat } from "#plan/file/index.js";
import { findPodResize } from "#plan/steps/index.js";
import type { Network } from "#simulate/boot/index.js";
import { caveat } from "./messages.js";
import { namePodNetworkProgram } from "./node-programs.js";

type State = Pick<Network, "snapshot">;

/** What a new MTU needs besides a plan's steps: switches that support it, and recreated pods. */
export function findMtuCaveats(before: Network, after: Network): readonly Caveat[] {
  const clusters = (after.fleet ?? before.fleet)?.clusters ?? [];
  const nodes = findNewPodMtus(before, after);
  const told = nodes.length === 0 ? before : { snapshot: tellOwners(before.snapshot, clusters) };
  const kept = nodes.length === 0 ? [] : findKeptPodMtus(told, after);
  const resized = nodes.filter((node) => !kept.includes(node));
  const tooLarge = [...findNodes(before.snapshot.hosts, clusters)].flatMap(([id, { host }]) =>
    !nodes.includes(id) && shrinksBelowPods(host, after.snapshot.hosts.get(id) ?? host) ? id : [],
  );
  const exposed = resized.filter((id) => growsWithoutTunnel(id, told, after));
  return [
    ...(tooLarge.length === 0 ? [] : [caveat.podsTooLarge(tooLarge)]),
    ...findUnstatedSwitches(before, after),
    ...findFollowingPods(before, after),
    ...(kept.length === 0 ? [] : [caveat.podMtu(kept)]),
    ...(resized.length === 0 ? [] : [caveat.podsResized(resized)]),
    ...exposed
      .slice(0, 1)
      .map((id) => caveat.podsShrinkLate(exposed, namePodNetworkProgram(told.snapshot.hosts.get(id)))),
  ];
}

/** The nodes whose pod network gets a new MTU that `apply` does not give their running pods. */
export function findKeptPodMtus(before: State, after: State): readonly HostId[] {
  return findNewPodMtus(before, after).filter((id) => {
    const [old, next] = [before.snapshot.hosts.get(id), after.snapshot.hosts.get(id)];
    return !(old && next && (plannedPodMtu(next) ?? findPodResize(old, next.links)));
  });
}

/**
 * A rollback lowers the node's MTU so that flannel reads it, and only then that of the pods. The proof finds that loss at a tunnel, but
 * not under `host-gw`: the model's pods are addresses of their node, and so send with its MTU.
 */
function growsWithoutTunnel(id: HostId, before: State, after: State): boolean {
  const [old, next] = [before.snapshot.hosts.get(id), after.snapshot.hosts.get(id)];
  const resize = old && next && findPodResize(old, next.links);
  if (!resize) return false;
  return (
    resize.links.length === 1 &&
    resize.links.every((link) => resize.mtu > (mtuOf(before, id, link) ?? resize.mtu))
  );
}

function shrinksBelowPods(old: Host, next: Host): boolean {
  const [was = 0, is = was] = [old, next].map((node) => findNodeLink(node)?.mtu);
  return is < was && is < (plannedPodMtu(next) ?? findPodMtu(old) ?? 0);
}

function findFollowingPods(before: State, after: State): readonly Caveat[] {
  const nodes = [...before.snapshot.hosts.values()].filter(
    (old) =>
      factsOfSetup(old.podNetwork).resizesPods &&
      findPodMtu(old) === null &&
      old.links.some(({ name, mtu }) => mtu !== (mtuOf(after, old.id, name) ?? mtu)),
  );
  const name = nodes[0]?.podNetwork?.name;
  return name === undefined
    ? []
    : [
        caveat.podsFollow(
          nodes.map(({ id }) => id),
          name,
        ),
      ];
}

function findNewPodMtus(before: State, after: State): readonly HostId[] {
  return [...after.snapshot.hosts.values()].flatMap(({ id, links }) =>
    links.some((link) => isClusterLink(link) && link.mtu !== (mtuOf(before, id, link.name) ?? link.mtu))
      ? id
      : [],
  );
}

/** If the fleet file states a segment's MTU, `mtu-differs` compares it with the links. Even 1500 is too much for the private networks of many providers. */
function findUnstatedSwitches(before: Network, after: Network): readonly Caveat[] {
  return (after.fleet?.segments ?? []).flatMap(({ id, mtu: stated, ports }) => {
    if (stated !== null) return [];
    const largest = ports.reduce((most, { host, link }) => {
      const is = mtuOf(after, host, link) ?? 0;
      return is > (mtuOf(before, host, link) ?? is) ? Math.max(most, is) : most;
    }, 0);
    return largest > 0 ? caveat.switchMtu(id, largest) : [];
  });
}

function mtuOf({ snapshot }: State, id: HostId, link: LinkName): number | undefined {
  const host = snapshot.hosts.get(id);
  return host === undefined ? undefined : linkOf(host, link)?.mtu;
}
