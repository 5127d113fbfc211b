import type { Cluster, Flow, HostId } from "#model/index.js";
import { joinPortOf } from "#model/nodes/index.js";
import {
  type AdverseOutcome,
  about,
  isDelivered,
  type RatedChange,
  refused,
  unproved,
} from "#plan/planner/index.js";
import { nodeAddressOf, nodeFamiliesOf, type OtherHosts, tellEtcdMembers } from "#simulate/boot/index.js";
import { joinUrlOf, leadsTo } from "./join-url.js";
import { say } from "./messages.js";

/** Finds what stops new hosts from joining a target cluster, or would make it a different cluster. `rated` has the target's flows. */
export function evaluateNewMembers(
  cluster: Cluster,
  change: OtherHosts,
  rated: RatedChange,
): readonly AdverseOutcome[] {
  const { after, added } = change;
  const { name, vip } = cluster;
  const holder = [...added].find((id) =>
    after.snapshot.hosts.get(id)?.addresses.some(({ ip }) => ip === vip),
  );
  const isNewVip = !change.before.fleet.clusters.some((old) => old.vip === vip);
  const joining = membersOf(cluster).filter((host) => added.has(host));
  return [
    ...(vip === null || holder === undefined || isNewVip || !joining.includes(holder)
      ? []
      : [about([holder], refused(say.takesVip(holder, vip, name)))]),
    ...evaluateServers(cluster, change).map((each) => about([name], each)),
    ...joining.flatMap((host) =>
      [...evaluateReach(host, cluster, change, rated), ...evaluateJoinUrl(host, cluster, change)].map(
        (each) => about([host], each),
      ),
    ),
  ];
}

function membersOf({ servers, agents }: Cluster): readonly HostId[] {
  return [...servers, ...agents].map(({ host }) => host);
}

/** A cluster takes its settings from its servers, so adding or removing one may change them for all members. */
function evaluateServers(cluster: Cluster, { before, after, added }: OtherHosts): readonly AdverseOutcome[] {
  const old = before.fleet.clusters.find(({ name }) => name === cluster.name);
  const first = cluster.servers.find(({ host }) => !added.has(host));
  if (old === undefined || first === undefined) return [];
  const [was, is] = [before, after].map(({ snapshot }) => snapshot.hosts.get(first.host)?.overlay?.table);
  if (was?.backend !== is?.backend) return [refused(say.otherBackend(cluster.name))];
  const hasNoEtcd = tellEtcdMembers(old, before).etcd?.length === 0;
  const needsEtcd = (tellEtcdMembers(cluster, after).etcd?.length ?? 0) > 0;
  return cluster.servers.flatMap(({ host }) => {
    if (!added.has(host)) return [];
    if (hasNoEtcd && needsEtcd) return refused(say.noEtcd(host, cluster.name));
    const k3s = after.configurations.get(host)?.k3s;
    return k3s?.isClusterInit && k3s.server === null ? refused(say.ownCluster(host, cluster.name)) : [];
  });
}

function evaluateReach(
  host: HostId,
  cluster: Cluster,
  { after }: OtherHosts,
  rated: RatedChange,
): readonly AdverseOutcome[] {
  const others = membersOf(cluster).filter((other) => other !== host);
  const pairs = nodeFamiliesOf(after, host).flatMap((family, place) =>
    others
      .flatMap((other) => [
        { from: host, to: nodeAddressOf(after, other, family) },
        { from: other, to: nodeAddressOf(after, host, family) },
      ])
      // The second family often comes from a router, which files do not show.
      .filter(
        (flow) =>
          place === 0 ||
          (flow.to !== null && rated.verdicts({ ...flow, to: flow.to })?.after.includes("unknown") === false),
      ),
  );
  const flows = pairs.flatMap(({ from, to }): Flow | [] => (to === null ? [] : { from, to }));
  const joined = joinUrlOf(after, host)?.ip ?? null;
  const isEvaluated = joined !== null && rated.verdicts({ from: host, to: joined })?.exits === null;
  const evaluated = [...flows, ...(isEvaluated ? [{ from: host, to: joined }] : [])].map((flow) => ({
    flow,
    verdicts: rated.verdicts(flow)?.after ?? ["unknown" as const],
  }));
  const known = evaluated.filter(({ verdicts }) => !verdicts.includes("unknown"));
  // A firewall may drop only pings; `cluster-port-closed` checks the ports.
  const lost = known.find(({ flow, verdicts }) => !isDelivered(verdicts) && rated.ruleOf(flow) === null);
  if (lost !== undefined) return [refused(say.apart(cluster.name, lost.flow.from, lost.flow.to))];
  const isKnown = flows.length === pairs.length && known.length === evaluated.length;
  return isKnown ? [] : [unproved(say.mayBeApart(cluster.name, host))];
}

function evaluateJoinUrl(
  host: HostId,
  cluster: Cluster,
  { after, added }: OtherHosts,
): readonly AdverseOutcome[] {
  const url = joinUrlOf(after, host);
  if (url === null) return [];
  const isUsed = membersOf(cluster).some((id) => !added.has(id) && joinUrlOf(after, id)?.text === url.text);
  const servers = cluster.servers.flatMap((server) => after.snapshot.hosts.get(server.host) ?? []);
  const isServer =
    (url.ip !== null && url.ip === cluster.vip) ||
    servers.some((server) => server.id !== host && leadsTo(url, server));
  const isKnown = isUsed || (isServer && url.port === joinPortOf(cluster));
  return isKnown ? [] : [unproved(say.strangeServer(host, cluster.name))];
}
