import { ipOfValue, valueOfIp } from "#model/filter/index.js";
import { type Firewall, memoized, networkOf, type ServicePort } from "#model/index.js";
import { contains, familyOf, type Ip } from "#model/ip/index.js";
import { ownAddresses } from "#plan/planner/index.js";
import type { FlowUse } from "#plan/uses/index.js";
import { isFlowTarget } from "#simulate/dataplane/index.js";
import { classOf, fromHost, fromOutside } from "./list-classes.js";
import { listClusterNetworks } from "./prefix-mentions.js";
import { listFronts, listPortForwards } from "./rule-terms.js";
import { listOutcomes, stateIn, type Walked } from "./send.js";
import type { ComparedSides, HostPair } from "./sides.js";

const forwardsOf = memoized((firewall: Firewall) => listPortForwards(firewall));

/**
 * A connection as its client has opened it. A snapshot has its server after destination NAT, as for a container's published port, and no
 * packet takes that address across the network. If the snapshot does not say what was dialled, the host's rules do.
 */
export function asDialled(sides: ComparedSides, use: FlowUse, host: HostPair | undefined): FlowUse {
  const { from, to, port, evidence } = use;
  const firewall = host?.before.firewall;
  if (evidence.kind !== "connection" || !host || !firewall) return use;
  const seen = evidence.dialled;
  if (seen && port && host.before.addresses.some(({ ip }) => ip === seen.ip))
    return { ...use, to: { kind: "address", ip: seen.ip }, port: { ...port, number: seen.port } };
  if (evidence.direction !== "through") return use;
  if (from.kind !== "address" || to.kind !== "address" || !port || familyOf(to.ip) !== sides.family)
    return use;
  if (isOfCluster(sides, to.ip)) return isOfCluster(sides, from.ip) ? use : asToService(sides, use, host);
  const numbers = forwardsOf(firewall)
    .filter(({ address }) => address === null || address === valueOfIp(to.ip))
    .flatMap(({ ports }) => [...ports, port.number]);
  const tried = [...new Set(numbers)].flatMap((number) =>
    listEntries(sides, host, from.ip).map((ip) => ({ ip, port: { ...port, number } })),
  );
  const dialled = tried.find((each) => leadsTo(sides, { host, client: from.ip, ...each }, to.ip, port));
  return dialled === undefined
    ? use
    : { ...use, to: { kind: "address", ip: dialled.ip }, port: dialled.port };
}

function isOfCluster(sides: ComparedSides, ip: Ip): boolean {
  return listClusterNetworks(sides).some((network) => contains(network, ip));
}

/**
 * A client outside the cluster is taken to have dialled a load balancer's address that leads to its pod. If the node leaves that
 * subnet, the address moves too, and its step declares what becomes of the clients.
 */
function asToService(sides: ComparedSides, use: FlowUse, host: HostPair): FlowUse {
  const { from, to, port } = use;
  const { firewall } = host.before;
  if (from.kind !== "address" || to.kind !== "address" || !port || !firewall) return use;
  const linkTo = (end: "before" | "after", ip: Ip) =>
    ownAddresses(host[end]).find((own) => own.ip !== ip && contains(networkOf(own), ip))?.link;
  const seen = use.evidence.kind === "connection" ? use.evidence.dialled?.ip : undefined;
  for (const front of listFronts(firewall).filter(
    ({ address }) => (seen ?? ipOfValue(address)) === ipOfValue(address),
  )) {
    const ip = ipOfValue(front.address);
    const incoming = linkTo("before", ip);
    if (incoming === undefined || linkTo("after", ip) === undefined) continue;
    const dialled = { ...port, number: front.port };
    const exchange = { host: host.index, incoming, source: from.ip, to: ip, port: dialled };
    if (endsAt(listOutcomes(sides.before.world, exchange), to.ip, port))
      return { ...use, to: { kind: "address", ip }, port: dialled };
  }
  return use;
}

/** The host's addresses. A client is taken to dial the one from which it would be answered, if that leads to its server. */
function listEntries({ before }: ComparedSides, host: HostPair, client: Ip): readonly Ip[] {
  const answering = listOutcomes(before.routing, { host: host.index, to: client })?.[0]?.source;
  const own = stateIn(before.world, host.index).host.addresses.filter(isFlowTarget);
  return own.map(({ ip }) => ip).sort((a, b) => Number(b === answering) - Number(a === answering));
}

interface Dialling {
  readonly host: HostPair;
  readonly client: Ip;
  readonly ip: Ip;
  readonly port: ServicePort;
}

function leadsTo(sides: ComparedSides, dialling: Dialling, server: Ip, served: ServicePort): boolean {
  const { host, client, ip, port } = dialling;
  const { world } = sides.before;
  const owner = sides.hosts[world.owners.get(client)?.[0] ?? -1];
  const origin = owner ? fromHost(owner, client) : fromOutside(sides, host, classOf("others", client), ip);
  return endsAt(origin && listOutcomes(world, { ...origin.before, to: ip, port }), server, served);
}

function endsAt(outcomes: readonly Walked[] | null, server: Ip, { number }: ServicePort): boolean {
  return (outcomes ?? []).some(
    ({ request }) =>
      request?.packet.destination === server && request.packet.header?.destinationPort === number,
  );
}
