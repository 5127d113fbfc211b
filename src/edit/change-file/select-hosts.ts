import type { HostSelector } from "#formats/change/index.js";
import type { Cluster, Fleet, FleetHost, HostId, Issue } from "#model/index.js";
import type { ChangeContext } from "./granting.js";
import { mistake } from "./messages.js";

/** The selected hosts, without duplicates, in fleet order. A selector that matches no host is an issue. */
export function selectHosts(
  { fleet, issues }: ChangeContext,
  selectors: readonly HostSelector[],
): readonly FleetHost[] {
  const found = selectors.map((selector) => selectOne(fleet, selector));
  issues.push(...found.filter((each) => "code" in each));
  const chosen = new Set(found.flatMap((each) => ("code" in each ? [] : each)));
  return fleet.hosts.filter(({ id }) => chosen.has(id));
}

function selectOne(fleet: Fleet, selector: HostSelector): readonly HostId[] | Issue {
  const { source } = selector;
  switch (selector.kind) {
    case "all":
      return fleet.hosts.map(({ id }) => id);
    case "role": {
      const ids = fleet.hosts.filter(({ role }) => role === selector.role).map(({ id }) => id);
      const known = [...new Set(fleet.hosts.map(({ role }) => `role=${role}`))];
      return ids.length > 0 ? ids : mistake.nobody(source, `role=${selector.role}`, known);
    }
    case "host": {
      const known = fleet.hosts.map(({ id }) => id);
      const ids = known.filter((id) => id === selector.name);
      if (ids.length > 0) return ids;
      const groups = guessGroups(fleet, selector.name);
      return groups.length > 0
        ? mistake.unknownGroup(source, selector.name, groups)
        : mistake.unknownHost(source, selector.name, known);
    }
    case "cluster": {
      const known = fleet.clusters.map(({ name }) => name);
      const ids = fleet.clusters.filter(({ name }) => name === selector.name).flatMap(membersOf);
      return ids.length > 0 ? ids : mistake.unknownCluster(source, selector.name, known);
    }
    case "segment": {
      const known = fleet.segments.map(({ id }) => id);
      const segment = fleet.segments.find(({ id }) => id === selector.name);
      if (segment === undefined) return mistake.unknownSegment(source, selector.name, known);
      const others = fleet.segments.filter(({ ports }) => ports.length > 0).map(({ id }) => `segment=${id}`);
      const ids = segment.ports.map(({ host }) => host);
      return ids.length > 0 ? ids : mistake.nobody(source, `segment=${selector.name}`, others);
    }
  }
}

/** The selectors that a name may stand for, if it is written like a group or a pattern of Ansible. */
function guessGroups(fleet: Fleet, name: string): readonly string[] {
  const word = name.toLowerCase().replace(/^(?:k8s|k3s|kube)[-_]|s$/g, "");
  const stem = /^([^*?[]*)[*?[]/.exec(name)?.[1];
  const isMeant = (group: string): boolean => group.toLowerCase().replace(/s$/, "") === word;
  const roles = fleet.hosts
    .filter(({ id, role }) => (stem === undefined ? isMeant(role) : id.startsWith(stem)))
    .map(({ role }) => `role=${role}`);
  return [
    ...new Set(roles),
    ...fleet.clusters.flatMap((cluster) => (isMeant(cluster.name) ? `cluster=${cluster.name}` : [])),
    ...fleet.segments.flatMap(({ id }) => (isMeant(id) ? `segment=${id}` : [])),
  ];
}

/** The hosts that a selector matches; none if it has a mistake. */
export function matchHosts(fleet: Fleet, selector: HostSelector): readonly HostId[] {
  const found = selectOne(fleet, selector);
  return "code" in found ? [] : found;
}

/** The hosts of a cluster, servers first. */
export function membersOf(cluster: Cluster): readonly HostId[] {
  return [...cluster.servers, ...cluster.agents].map(({ host }) => host);
}
