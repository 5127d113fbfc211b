import {
  type Cluster,
  err,
  type Failure,
  type Host,
  type HostId,
  leasesOf,
  ok,
  ownersOf,
  type Result,
  snapshotIn,
} from "#model/index.js";
import { contains, formatIp, IPV4, type Ip, type Prefix, parseIp } from "#model/ip/index.js";
import type { FlowDestination, MatrixHosts } from "#output/results/index.js";
import type { Network } from "#simulate/boot/index.js";
import {
  buildSnapshotWorld,
  evaluateFlow,
  type FlowKey,
  type FlowResult,
  ownedAddresses,
} from "#simulate/dataplane/index.js";
import { type NetworkSource, openWholeNetwork } from "#workspace/index.js";
import { type AskedPackets, parseFamily, parsePackets } from "../trace/asked-packets.js";
import { doubtClusterAddress } from "../trace/doubt-cluster-address.js";
import { say } from "../trace/messages.js";

/** The flows from every host to every address, evaluated lazily because a large fleet's matrix does not fit in memory. */
export interface Matrix extends MatrixHosts {
  readonly network: Network;
  /** The destinations, with their kinds and owning hosts. */
  readonly targets: readonly FlowDestination[];
  /** Host by host, each to all targets in order, with their hops. */
  readonly flows: Iterable<FlowResult>;
}

/** The parameters of a matrix. */
export interface MatrixRequest extends AskedPackets {
  readonly source: NetworkSource;
  /** Destinations besides the addresses that hosts own, as the operator wrote them. */
  readonly to?: readonly string[];
  /** Flows that are delivered come without their hops, which takes less time. */
  readonly isBrief?: boolean;
}

/** Evaluates the flows from every host to every address owned in the network, and to each requested one. */
export function matrix(request: MatrixRequest): Result<Matrix, Failure> {
  const extra: Ip[] = [];
  for (const text of request.to ?? []) {
    const address = parseIp(text);
    if (address === null) return err(say.notAnAddress(text));
    extra.push(address);
  }
  const packets = parsePackets(request);
  if (!packets.ok) return packets;
  const family = parseFamily(request, request.to ?? []);
  if (!family.ok) return family;
  const network = openWholeNetwork(request.source);
  if (!network.ok) return network;
  const seen = { ...network.value, snapshot: snapshotIn(network.value.snapshot, family.value ?? IPV4) };
  const targets = [...new Set([...ownedAddresses(seen.snapshot.hosts.values()), ...extra])];
  const described = describeTargets(seen, targets);
  return ok({
    network: network.value,
    ...describeHosts(seen, described),
    targets: described,
    flows: { [Symbol.iterator]: () => evaluateAll(seen, targets, packets.value, request) },
  });
}

function* evaluateAll(
  network: Network,
  targets: readonly Ip[],
  packets: Pick<FlowKey, "size" | "port">,
  { isBrief = false }: MatrixRequest,
): Generator<FlowResult, void> {
  const world = buildSnapshotWorld(network.snapshot);
  for (let host = 0; host < world.hosts.length; host++) {
    for (const to of targets) {
      const key = { host, to, ...packets };
      const brief = isBrief ? evaluateFlow(world, key, false) : null;
      yield brief?.verdict === "delivered"
        ? brief
        : doubtClusterAddress(network, evaluateFlow(world, key, true));
    }
  }
}

/** Returns each address's owners and its role in the fleet's clusters. */
function describeTargets({ snapshot, fleet }: Network, addresses: readonly Ip[]): readonly FlowDestination[] {
  const clusters = fleet?.clusters ?? [];
  const nodes = new Set(
    clusters.flatMap(({ servers, agents }) => [...servers, ...agents].map(({ host }) => host)),
  );
  const ownersByAddress = ownersOf(snapshot);
  return addresses.map((address) => {
    const owners = ownersByAddress.get(address) ?? [];
    const kind = kindInCluster(address, clusters) ?? kindByOwners(owners, nodes);
    return { address: formatIp(address), kind, owners };
  });
}

function kindInCluster(address: Ip, clusters: readonly Cluster[]): FlowDestination["kind"] | null {
  const holds = (network: Prefix): boolean => contains(network, address);
  if (clusters.some(({ vip }) => vip === address)) return "vip";
  if (clusters.some(({ serviceCidr, serviceCidrs = [serviceCidr] }) => serviceCidrs.some(holds)))
    return "service";
  return clusters.some(({ podCidr, podCidrs = [podCidr] }) => podCidrs.some(holds)) ? "pod-network" : null;
}

function kindByOwners(owners: readonly HostId[], nodes: ReadonlySet<HostId>): FlowDestination["kind"] {
  if (owners.length === 0) return "other";
  return owners.some((owner) => nodes.has(owner)) ? "node" : "host";
}

/** Lists the network's hosts and the parts that are not destinations. For those, the absence of failing flows does not prove health. */
function describeHosts({ snapshot, fleet }: Network, targets: readonly FlowDestination[]): MatrixHosts {
  const hosts = [...snapshot.hosts.keys()];
  const addressed = new Set(
    targets.flatMap(({ address, kind, owners }) =>
      kind !== "pod-network" && !address.startsWith("127.") ? owners : [],
    ),
  );
  return {
    hosts,
    clusters: (fleet?.clusters ?? []).map(({ name, servers, agents }) => ({
      name,
      servers: servers.map(({ host }) => host),
      agents: agents.map(({ host }) => host),
    })),
    withoutAddress: hosts.filter((host) => !addressed.has(host)),
    leases: [...snapshot.hosts.values()].flatMap((host) =>
      leasedLinks(host).map((link) => ({ host: host.id, link })),
    ),
  };
}

/** Pod network uncertainties caused by a lease have the same form as a lease, but are not leases. */
function leasedLinks({ unmodelled }: Host): readonly string[] {
  const own = unmodelled.filter(({ code }) => !code.startsWith("overlay/"));
  return [...new Set(leasesOf({ unmodelled: own }).map(({ link }) => link))];
}
