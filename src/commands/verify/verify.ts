import {
  type CollectReach,
  closeAfter,
  openReachTo,
  probeSessions,
  type ReachedHosts,
} from "#hosts/collect/index.js";
import {
  askComponents,
  askDnsServers,
  inParallel,
  rememberRefusals,
  type SessionOf,
} from "#hosts/probe/index.js";
import { type Failure, type HostId, hasNoLogin, mapHosts, ok, type Result } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import type { Measurement } from "#model/probes/index.js";
import { reviseExpectations } from "#monitor/diagnose/index.js";
import {
  evaluatePairs,
  findMissingAddresses,
  findNeededComponents,
  membersWithComponents,
  type Verification,
  type VerifyScope,
} from "#monitor/verify/index.js";
import { type Network, nodeAddressesIn } from "#simulate/boot/index.js";
import { type NetworkSource, openWholeNetwork, seenFromHere } from "#workspace/index.js";
import { findHost } from "../trace/find-host.js";
import { listAwake, measureScope } from "./measure-scope.js";

/** Which pairs are measured, and how. */
export interface VerifyPart {
  /** Names or addresses of the hosts to probe from and to; null: all. */
  readonly hosts: readonly string[] | null;
  /** Whether the clusters' TCP ports are also probed. */
  readonly hasPorts: boolean;
  /** Whether full-size packets are sent even if all hosts have the same MTU. */
  readonly hasFullSize?: boolean;
}

/** What is to be measured, and against what. */
export interface VerifyRequest extends VerifyPart {
  /** Says what is expected, and how hosts are reached. */
  readonly source: NetworkSource;
  readonly reach: CollectReach;
}

/** The measured and expected result of every pair. */
export interface VerifyResult extends Verification {
  readonly network: Network;
  /** The hosts that were meant to send probes. */
  readonly senders: readonly HostId[];
  readonly measurement: Measurement;
}

/**
 * Opens a network, connects to its hosts and measures its pairs, IPv6, components and DNS servers; see `verifyNetwork`. Uses one
 * session per host and closes it afterwards.
 */
export async function verify(request: VerifyRequest): Promise<Result<VerifyResult, Failure>> {
  const opened = openWholeNetwork(request.source);
  if (!opened.ok) return opened;
  const fleet = opened.value.fleet && seenFromHere(opened.value.fleet, request.reach);
  const network = { ...opened.value, fleet };
  const scope = scopeOf(network, request);
  if (!scope.ok) return scope;
  return closeAfter(openReachTo(fleet ?? byNames(network), request.reach), async (reach) => {
    const sessionOf = rememberRefusals(probeSessions(reach));
    const { snapshot, ...found } = await readComponents(sessionOf, scope.value);
    const result = await verifyNetwork({ ...network, snapshot }, { ...request, sessionOf });
    if (!result.ok) return result;
    return ok({ ...result.value, ...found, ...(await queryDns(sessionOf, result.value)) });
  });
}

/** An open port does not show that a component works, and no file of the fleet shows which ports it uses. */
async function readComponents(
  sessionOf: SessionOf,
  { snapshot, clusters, senders, hasPorts }: VerifyScope,
): Promise<Pick<Network, "snapshot"> & Pick<Verification, "components">> {
  const members = hasPorts ? clusters.map(membersWithComponents) : [];
  const asked = members.flat().filter((id) => senders.includes(id));
  const all = await inParallel(asked, 32, async (id) => ({
    id,
    components: await askComponents(sessionOf, id),
  }));
  const read = new Map(all.filter(({ components }) => components.length > 0).map((node) => [node.id, node]));
  if (read.size === 0) return { snapshot };
  return {
    snapshot: mapHosts(snapshot, (host) => ({ ...host, ...read.get(host.id) })),
    components: members.flatMap((ids) => findNeededComponents(ids.flatMap((id) => read.get(id) ?? []))),
  };
}

async function queryDns(sessionOf: SessionOf, result: VerifyResult): Promise<Pick<Verification, "dns">> {
  const asked = await inParallel(listAwake(result.pairs, result.senders), 32, async (from) =>
    ((await askDnsServers(sessionOf, from)) ?? []).map((server) => ({ from, ...server })),
  );
  const dns = asked.flat();
  return dns.length === 0 ? {} : { dns };
}

/** What is measured, over sessions that stay open. */
type OpenPart = VerifyPart & { readonly sessionOf: SessionOf };

/**
 * Measures every pair of a network from the hosts themselves, and compares the results with the simulator. Changes nothing on the hosts.
 * An unreachable host appears in the result with the reason. Only an unknown host name is a failure.
 */
export async function verifyNetwork(
  network: Network,
  { sessionOf, ...part }: OpenPart,
): Promise<Result<VerifyResult, Failure>> {
  const scope = scopeOf(network, part);
  if (!scope.ok) return scope;
  const { ipv4, ipv6, measurement } = await measureScope(sessionOf, scope.value);
  return ok({
    ...evaluatePairs(reviseExpectations(network, ipv4, IPV4)),
    ...(ipv6.length > 0 && { ipv6: evaluatePairs(reviseExpectations(network, ipv6, IPV6)) }),
    network,
    senders: scope.value.senders,
    measurement,
  });
}

/** The same without the comparison, which walks each lost pair several times. */
export async function measureNetwork(
  network: Network,
  { sessionOf, ...part }: OpenPart,
): Promise<Result<Measurement, Failure>> {
  const scope = scopeOf(network, part);
  return scope.ok ? ok((await measureScope(sessionOf, scope.value)).measurement) : scope;
}

function scopeOf(network: Network, { hosts: names, ...ways }: VerifyPart): Result<VerifyScope, Failure> {
  const { snapshot, fleet } = network;
  const all = [...snapshot.hosts.keys()];
  const chosen = new Set<HostId>();
  for (const name of names ?? all) {
    const host = findHost(snapshot, name);
    if (!host.ok) return host;
    chosen.add(host.value.id);
  }
  const targets = all.filter((host) => chosen.has(host));
  // A host without a login is probed but sends no probes.
  const mute = new Set((fleet?.hosts ?? []).filter(hasNoLogin).map(({ id }) => id));
  return ok({
    snapshot,
    clusters: fleet?.clusters ?? [],
    ...ways,
    nodeAddressOf: (host) => (snapshot.hosts.has(host) ? (nodeAddressesIn(network, host)[0] ?? null) : null),
    senders: targets.filter((host) => !mute.has(host)),
    targets,
    missing: findMissingAddresses(network, targets),
  });
}

/** Without a fleet file a host is reached by its name. */
function byNames({ snapshot }: Network): ReachedHosts {
  return { thisMachine: null, hosts: [...snapshot.hosts.keys()].map((id) => ({ id, ssh: null })) };
}
