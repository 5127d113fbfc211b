import {
  type Cluster,
  type Host,
  type HostId,
  leasesOf,
  type Snapshot,
  snapshotIn,
  viewOf,
} from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { type AdverseOutcome, about, refused, unproved } from "#plan/planner/index.js";
import { buildWires, type Network, type OtherHosts, tellEtcdMembers } from "#simulate/boot/index.js";
import { joinUrlOf, leadsTo } from "./join-url.js";
import { say } from "./messages.js";

/** What the remaining hosts need from the removed ones: a next hop, the `server` that they join, leases, and a quorum. */
export function findNeededHosts(change: OtherHosts): readonly AdverseOutcome[] {
  const { before, removed } = change;
  const gone = [...before.snapshot.hosts.values()].filter(({ id }) => removed.has(id));
  return [
    ...before.fleet.clusters.flatMap((cluster) =>
      findLostQuorum(cluster, change).map((each) => about([cluster.name], each)),
    ),
    ...gone.flatMap((host) =>
      [
        ...FAMILIES.flatMap((family) =>
          findLostHops(viewOf(host, family), snapshotIn(change.after.snapshot, family), change),
        ),
        ...findLostServer(host, change),
        ...findLostLeases(host, change),
      ].map((each) => about([host.id], each)),
    ),
  ];
}

function findLostQuorum(cluster: Cluster, { before, removed }: OtherHosts): readonly AdverseOutcome[] {
  const goes = ({ host }: { readonly host: HostId }): boolean => removed.has(host);
  const { name, servers, agents } = cluster;
  if (!servers.some(goes)) return [];
  if (servers.every(goes)) return agents.every(goes) ? [] : [refused(say.noServer(name))];
  const members = tellEtcdMembers(cluster, before).etcd ?? servers;
  const gone = members.filter(goes).map(({ host }) => host);
  const isLost = gone.length > 0 && gone.length * 2 >= members.length;
  return isLost ? [refused(say.quorum(name, gone, members.length))] : [];
}

/** `host-gw` routes are in flannel's table, and are removed with their node. */
function findLostHops(
  { id, links, addresses }: Host,
  after: Snapshot,
  { replaced }: OtherHosts,
): readonly AdverseOutcome[] {
  const hosts = [...after.hosts.values()];
  const own = addresses.filter(({ link }) => links.some((one) => one.name === link && !isClusterLink(one)));
  return own.flatMap(({ ip }) => {
    const users = hosts.flatMap((host) => (host.routes.some(({ gateway }) => gateway === ip) ? host.id : []));
    if (users.length === 0) return [];
    const heir = hosts.find((host) => host.addresses.some((address) => address.ip === ip));
    if (heir === undefined) return refused(say.gateway(id, ip, users));
    return replaced.get(heir.id) === id ? [] : unproved(say.otherGateway(id, ip));
  });
}

function findLostServer(gone: Host, { after }: OtherHosts): readonly AdverseOutcome[] {
  const hosts = [...after.snapshot.hosts.values()];
  const users = [...after.configurations.keys()].filter((id) => {
    const url = joinUrlOf(after, id);
    if (url === null || !leadsTo(url, gone)) return false;
    return !hosts.some((other) => other.id !== id && leadsTo(url, other));
  });
  return users.length === 0 ? [] : [refused(say.joined(gone.id, users))];
}

function findLostLeases({ id }: Host, { before, after }: OtherHosts): readonly AdverseOutcome[] {
  if (!servesLeases(before, id)) return [];
  const [was, is] = [buildWires(before.snapshot), buildWires(after.snapshot)];
  const users = [...after.snapshot.hosts.values()].filter((user) =>
    leasesOf(user).some(
      ({ link }) =>
        was.hearersOf(user.id, link).some(({ host }) => host === id) &&
        !is.hearersOf(user.id, link).some(({ host }) => servesLeases(after, host)),
    ),
  );
  const ids = users.map((user) => user.id);
  return ids.length === 0 ? [] : [refused(say.leases(id, ids))];
}

function servesLeases({ configurations }: Network, id: HostId): boolean {
  return (configurations.get(id)?.dhcpRanges.length ?? 0) > 0;
}
