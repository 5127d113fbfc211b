import {
  type Cluster,
  factsOfService,
  findNodeLink,
  findPodMtu,
  type Host,
  isReservedBy,
  linkOf,
  tellOwners,
} from "#model/index.js";
import { type Pair, type SnapshotEnds, withPairs } from "./note-backends.js";

/** What pods get if the CNI's config has no `mtu`. */
const VETH_MTU = 1500;

/**
 * Annotates both networks with the MTU of pods that follow their node's: those that no longer fit, and those that filled the old one.
 * Only a plain bridge allows that; the daemons of other CNIs set the MTU themselves. null if no pods follow.
 */
export function noteResizedPods(ends: SnapshotEnds, clusters: readonly Cluster[]): SnapshotEnds | null {
  if (![...ends.before.hosts.values()].some(({ cni }) => cni !== undefined)) return null;
  const [before, after] = [tellOwners(ends.before, clusters), tellOwners(ends.after, clusters)];
  const hosts = [...before.hosts.values()];
  if (hosts.some(({ owners }) => (owners?.moves ?? owners?.settings) !== undefined)) return null;
  const pairs = hosts.flatMap((old) => noteNode(old, after.hosts.get(old.id) ?? old));
  return pairs.length === 0 ? null : withPairs(ends, pairs);
}

function noteNode(old: Host, next: Host): readonly Pair[] {
  const [bridge, podMtu] = [old.cni?.bridge, findPodMtu(old)];
  const [was, is] = [findNodeLink(old)?.mtu, findNodeLink(next)?.mtu];
  if (!bridge || !podMtu || !is || was === is) return [];
  // A lower MTU in the config is deliberate, even if an older pod still has the node's.
  const configured = old.cni?.mtu ?? VETH_MTU;
  const fills = was === podMtu && was === configured;
  if (!fills && is >= podMtu) return [];
  const target = fills ? is : Math.min(is, configured);
  if (!factsOfService(old.owners?.service).hasComponents || !isReservedBy(bridge, "CNI bridge")) return [];
  const note = (host: Host, mtu: number): Host =>
    host.owners ? { ...host, owners: { ...host.owners, settings: { kind: "pod-mtu", bridge, mtu } } } : host;
  const links = next.links.map((link) => (link === linkOf(next, bridge) ? { ...link, mtu: target } : link));
  return [[note(old, podMtu), note({ ...next, links }, target)]];
}
