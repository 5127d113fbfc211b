import type { ChangeEntry, HostSelector, RequestedChange } from "#formats/change/index.js";
import type { ListedNode } from "#formats/pins/index.js";
import {
  type Cluster,
  distinctBy,
  type Fleet,
  type HostId,
  roleOfLink,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { FAMILIES, formatIp } from "#model/ip/index.js";
import { type ChangeDetails, findDownHosts, type Network } from "#simulate/boot/index.js";
import { matchHosts, membersOf } from "./select-hosts.js";

/** The nodes that the API of each cluster lists, by the cluster's name in the fleet file. */
export type ListedNodes = ReadonlyMap<string, readonly ListedNode[]>;

/** A fleet's files, and what a snapshot says of its hosts and clusters. */
interface Evidence {
  readonly files: Network;
  readonly live: Snapshot;
  readonly nodes: ListedNodes;
}

/** The nodes that the fleet file does not have in their cluster, and that a group of the change therefore misses. */
export function findMissedNodes(
  { entries }: RequestedChange,
  evidence: Evidence,
): ChangeDetails["missedNodes"] {
  const { fleet } = evidence.files;
  if (fleet === null) return [];
  const missed = fleet.clusters.flatMap((cluster) => {
    const members = membersOf(cluster);
    const joined = matchNodes(cluster, evidence).filter(
      ({ hosts }) => !hosts.some((id) => members.includes(id)),
    );
    if (joined.length === 0) return [];
    return entries.flatMap((entry) => {
      const selectors = selectorsOf(entry);
      const group = selectors.find((selector) => isGroupOf(cluster, selector, fleet));
      if (group === undefined) return [];
      const selected = selectors.flatMap((selector) => matchHosts(fleet, selector));
      return joined
        .filter(({ hosts }) => !hosts.some((id) => selected.includes(id)))
        .map(({ name }) => ({ name, cluster: cluster.name, group: spell(group) }));
    });
  });
  return distinctBy(missed, ({ name }) => name);
}

/** The agents that do not answer, and that their cluster no longer lists. A server is never among them: etcd may still count it. */
export function findFormerNodes(evidence: Evidence): readonly HostId[] {
  const { files, live, nodes } = evidence;
  const down = findDownHosts(files, live);
  return (files.fleet?.clusters ?? []).flatMap((cluster) => {
    if (!nodes.has(cluster.name)) return [];
    const matched = matchNodes(cluster, evidence);
    const hasStranger = matched.some(({ hosts }) => hosts.length === 0);
    // A host whose address is not known may be a listed node under another name.
    const mayBeListed = (id: HostId): boolean =>
      matched.some(({ hosts }) => hosts.includes(id)) ||
      (hasStranger && addressesOf(id, evidence).length === 0);
    return cluster.agents.map(({ host }) => host).filter((id) => down.includes(id) && !mayBeListed(id));
  });
}

/** Each node with the hosts that have its name or one of its addresses. */
function matchNodes({ name: cluster }: Cluster, evidence: Evidence) {
  const hosts = (evidence.files.fleet?.hosts ?? []).map(({ id }) => id);
  const byKey = Map.groupBy(
    hosts.flatMap((id) => [id.toLowerCase(), ...addressesOf(id, evidence)].map((key) => ({ key, id }))),
    ({ key }) => key,
  );
  return (evidence.nodes.get(cluster) ?? []).map(({ name, addresses }) => ({
    name,
    hosts: [name, name.replace(/\..*/, ""), ...addresses].flatMap(
      (key) => byKey.get(key)?.map(({ id }) => id) ?? [],
    ),
  }));
}

function addressesOf(id: HostId, { files, live }: Evidence): readonly string[] {
  return [live, files.snapshot]
    .flatMap(({ hosts }) => hosts.get(id) ?? [])
    .flatMap((host) => FAMILIES.flatMap((family) => viewOf(host, family).addresses))
    .filter(({ scope, link }) => scope === "global" && roleOfLink(link) === null)
    .map(({ ip }) => formatIp(ip));
}

function selectorsOf(entry: ChangeEntry): readonly HostSelector[] {
  if ("cluster" in entry) return [{ kind: "cluster", name: entry.cluster, source: entry.source }];
  return entry.kind === "renumber-hosts" ? [] : entry.hosts;
}

/** Whether a new node would belong to a group: it is that of nodes, or it has all those that are known. */
function isGroupOf(cluster: Cluster, selector: HostSelector, fleet: Fleet): boolean {
  if (selector.kind === "host") return false;
  if (selector.kind === "role") return selector.role === "node";
  const selected = matchHosts(fleet, selector);
  return membersOf(cluster).every((id) => selected.includes(id));
}

function spell(selector: HostSelector): string {
  if (selector.kind === "all") return "all";
  return `${selector.kind}=${selector.kind === "role" ? selector.role : selector.name}`;
}
