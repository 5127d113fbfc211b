import { findPodLinkMtu, type Host, type LinkName, linkName, type Snapshot } from "#model/index.js";

/** The ends of pods' links on their host, as bridge, Calico and Cilium name them. */
const POD_LINK = /^(?:veth|cali|lxc)/;

/** Live state without the links of single pods and what hangs on them: they come and go while a change is made. */
export function withoutPods({ hosts, segments }: Snapshot): Snapshot {
  const plugged = new Set(segments.flatMap(({ ports }) => ports.map(({ host, link }) => `${host} ${link}`)));
  return {
    segments,
    hosts: new Map([...hosts].map(([id, host]) => [id, prune(host, (link) => plugged.has(`${id} ${link}`))])),
  };
}

/** Notes on each node of a snapshot without pods the MTU that they have in the whole one. */
export function notePodMtus(bare: Snapshot, whole: Snapshot): Snapshot {
  const note = (host: Host): Host => {
    const podMtu = findPodLinkMtu(whole.hosts.get(host.id) ?? host);
    return podMtu === null || !host.owners?.podNetworks.length
      ? host
      : { ...host, owners: { ...host.owners, podMtu } };
  };
  return { ...bare, hosts: new Map([...bare.hosts].map(([id, host]) => [id, note(host)])) };
}

function prune(host: Host, isPlugged: (link: LinkName) => boolean): Host {
  const addressed = new Set(host.addresses.map(({ link }) => link));
  const pods = new Set(
    host.links.flatMap(({ name }) =>
      POD_LINK.test(name) && !isPlugged(name) && !addressed.has(name) ? [name] : [],
    ),
  );
  if (pods.size === 0) return host;
  const stays = ({ link }: { readonly link: LinkName | null }): boolean => link === null || !pods.has(link);
  return {
    ...host,
    links: host.links.filter(({ name }) => !pods.has(name)),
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
