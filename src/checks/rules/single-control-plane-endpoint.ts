import { type Group, grouped, holdsIp, parseServerUrl } from "#model/index.js";
import {
  broadcastOf,
  compareIps,
  contains,
  formatIp,
  type Ip,
  offsetIp,
  prefix,
  UNSPECIFIED,
} from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import { type ClusterView, clustersOf, endpointOf, type MemberView } from "../facts/cluster-view.js";
import { fewLines } from "../findings/evidence.js";
import { type Advice, type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check The cluster has several servers, but all other nodes join through the address of one of them. While that
 * server is down, a restarted node cannot rejoin.
 *
 * **Fix:** Add a [virtual IP](cluster.md#control-plane). Pointing nodes at different servers helps less, but also
 * passes the check.
 */
export const singleControlPlaneEndpoint = defineRule({
  name: "single-control-plane-endpoint",
  title: "All nodes join through one server",
  explanation:
    "Nodes use the `--server` address to find the control plane at startup. While that server is down, a restarted node cannot rejoin, even if the others have quorum. A virtual IP or a DNS name with several addresses avoids this.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  return clustersOf(input).flatMap((cluster) => {
    const servers = cluster.members.filter((member) => member.isServer === true);
    if (servers.length < 2 || cluster.vip !== null) return [];
    const joining = cluster.members.filter((member) => endpointOf(member) !== null);
    return grouped(joining, endpointOf).flatMap((group) => checkEndpoint(input, cluster, group));
  });
}

function checkEndpoint(input: CheckInput, cluster: ClusterView, group: Group<MemberView>): readonly Found[] {
  const [first] = group;
  const endpoint = endpointOf(first);
  const owner = cluster.members.find(
    (member) => member.isServer && endpoint !== null && isOf(member, endpoint),
  );
  const others = cluster.members.filter((member) => member !== owner);
  if (owner === undefined || others.some((member) => !group.includes(member))) return [];
  return [
    {
      severity: "warning",
      message: `All other nodes in cluster \`${cluster.name}\` join through \`${endpoint}\` (\`${owner.host.id}\`), a single point of failure.`,
      host: owner.host.id,
      parts: [`${cluster.name} ${owner.host.id}`],
      source: first.k3s?.serverSource ?? first.source ?? cluster.source,
      evidence: fewLines(
        group.map((member) => `\`${member.host.id}\`: \`--server ${member.k3s?.server ?? ""}\``),
      ),
      wayOut:
        "Give the control plane a virtual IP (kube-vip, keepalived). Set it as `vip` in the fleet file, and use it in `--tls-san` and `--server`.",
      advice: adviseVip(input, cluster),
    },
  ];
}

/** Whether the endpoint is an address of the server, or its name with or without a domain. */
function isOf({ host }: MemberView, endpoint: string): boolean {
  const address = parseServerUrl(endpoint)?.ip ?? null;
  if (address !== null) return holdsIp(host, address);
  return endpoint === host.id || endpoint.startsWith(`${host.id}.`);
}

/** How far past the last server to search for a free address. */
const MAX_DISTANCE = 256;

/** The first address after the servers' that no host owns, uses as a gateway or leases out, in a network that all servers share. */
function adviseVip(
  { snapshot, configurations }: CheckInput,
  { name, members }: ClusterView,
): readonly Advice[] {
  const servers = members.filter(({ isServer }) => isServer === true);
  const own = servers.flatMap(
    ({ host }) => host.addresses.find(({ ip }) => ip === nodeAddressOf(host)) ?? [],
  );
  if (
    own.length < servers.length ||
    members.some(({ k3s, host }) => k3s === null || host.owners?.isIpv6First)
  )
    return [];
  const taken = new Set(
    [...snapshot.hosts.values()].flatMap(({ addresses, routes }) => [
      ...addresses.map(({ ip }) => ip),
      ...routes.map(({ gateway }) => gateway),
    ]),
  );
  const ranges = [...configurations.values()].flatMap(({ dhcpRanges }) => dhcpRanges);
  const isFree = (ip: Ip): boolean =>
    !taken.has(ip) &&
    !ranges.some(({ first, last }) => first <= ip && ip <= last) &&
    own.every((one) => contains(prefix(one.ip, one.length), ip) && ip !== broadcastOf(one.ip, one.length));
  const last =
    own
      .map(({ ip }) => ip)
      .sort(compareIps)
      .at(-1) ?? UNSPECIFIED;
  const ip = Array.from({ length: MAX_DISTANCE }, (_, index) => offsetIp(last, index + 1)).find(isFree);
  if (ip === undefined) return [];
  const words = `Give the control plane a virtual IP: put \`changes: [{ cluster: ${name}, vip: ${formatIp(ip)} }]\` in a change file and run \`pointsman plan --change FILE\`. No known host has that address, but check that it is unused.`;
  return [{ words, steps: [], virtualAddress: { cluster: name, ip } }];
}
