import {
  changeViews,
  configuredAddresses,
  familyOfHost,
  findLeftOvers,
  findLeftRoutes,
  findPodLinkMtu,
  findPodMtu,
  findSlices,
  type Host,
  hasRole,
  type LinkName,
  linkName,
  mapHosts,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { covers, IPV4, IPV6, type Prefix } from "#model/ip/index.js";

/**
 * Live state without per-pod links, which come and go during a change, and without the unmaintained leftovers of an earlier pod
 * network. Anything that depends on such a link is removed too. Routes count as leftovers only within `podNetworks`.
 */
export function withoutPods({ hosts, segments }: Snapshot, podNetworks: readonly Prefix[] = []): Snapshot {
  const plugged = new Set(segments.flatMap(({ ports }) => ports.map(({ host, link }) => `${host} ${link}`)));
  const slices = findSlices(hosts.values());
  const slices6 = findSlices([...hosts.values()].flatMap((host) => (host.ipv6 ? viewOf(host, IPV6) : [])));
  const pruned = [...hosts.values()].map((host) => {
    const pods = findPodLinks(host, (link) => plugged.has(`${host.id} ${link}`));
    const gone = new Set([...pods, ...findLeftOvers(host, slices)]);
    const routed = changeViews(host, (view) => {
      const left = findLeftRoutes(view, familyOfHost(view) === IPV4 ? slices : slices6).filter(
        ({ destination }) => podNetworks.some((each) => covers(each, destination)),
      );
      return left.length === 0
        ? view
        : { ...view, routes: view.routes.filter((route) => !left.includes(route)) };
    });
    return changeViews(routed, (view) => prune(view, gone));
  });
  return { segments, hosts: new Map(pruned.map((host) => [host.id, host])) };
}

/** Records the MTU that a node's pods have in the full snapshot, where the one without pods suggests another. `told` has the owners. */
export function notePodMtus(bare: Snapshot, whole: Snapshot, told: Snapshot): Snapshot {
  return mapHosts(bare, (host) => {
    const podMtu = findPodLinkMtu(whole.hosts.get(host.id) ?? host);
    const owners = told.hosts.get(host.id)?.owners;
    return podMtu === null || podMtu === findPodMtu(host) || !owners?.podNetworks.length
      ? host
      : { ...host, owners: { ...owners, podMtu } };
  });
}

/** A veth on a bridge with another kind of port is a guest's, such as a container of Proxmox VE. The bridges of pods have no uplink. */
function findPodLinks(host: Host, isPlugged: (link: LinkName) => boolean): readonly LinkName[] {
  const addressed = new Set(configuredAddresses(host).map(({ link }) => link));
  const withUplink = new Set(
    host.links.flatMap(({ name, master }) => (hasRole(name, "pod", "veth") ? [] : (master ?? []))),
  );
  return host.links
    .filter(({ name }) => hasRole(name, "pod", "veth") && !isPlugged(name) && !addressed.has(name))
    .flatMap(({ name, master }) => (master !== null && withUplink.has(master) ? [] : [name]));
}

function prune(host: Host, pods: ReadonlySet<LinkName>): Host {
  if (pods.size === 0) return host;
  const stays = ({ link }: { readonly link: LinkName | null }): boolean => link === null || !pods.has(link);
  return {
    ...host,
    links: host.links.filter(({ name }) => !pods.has(name)),
    addresses: host.addresses.filter(stays),
    routes: host.routes.filter(stays),
    neighbours: host.neighbours.filter(stays),
    fdb: host.fdb.filter(stays),
    sysctls: new Map([...host.sysctls].filter(([key]) => !isOfLink(key, pods))),
  };
}

/** `conf.LINK.name`, where a dot in the name of a link is written as a slash. */
function isOfLink(key: string, links: ReadonlySet<LinkName>): boolean {
  const name = /^(?:conf|neigh)[.](.+)[.][^.]+$/.exec(key)?.[1]?.replaceAll("/", ".");
  return name !== undefined && links.has(linkName(name));
}
