import {
  type HostId,
  type Invariant,
  isContainerNetworkLink,
  isDescribedByFacts,
  ownersOf,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { contains, type Family, formatIp, IPV4, IPV6, type Ip } from "#model/ip/index.js";
import { formatProbe, type Measurement, type ProbeKind } from "#model/probes/index.js";
import { findUnstatedFlows, type Network } from "#simulate/boot/index.js";
import {
  buildSnapshotWorld,
  classifyHosts,
  evaluateExits,
  evaluateFlow,
  type FlowKey,
  familiesWithFlows,
  foldFlows,
  ownedAddresses,
  type World,
} from "#simulate/dataplane/index.js";
import { many, moment } from "../document/words.js";
import { compare, type FlowSet, fails, MEASURED, outcomeOf, type ShownFlow, toneOf } from "./flow-set.js";
import type { Hosts } from "./hosts.js";

/** The maximum number of flows that are traced individually. */
const MAX_WALKS = 40_000;

/** The model's predictions for a network, with any measurements. */
export function findNetworkFlows(network: Network, hosts: Hosts): FlowSet {
  const ipv4 = findFlowsIn(IPV4, network, hosts);
  if (network.measurement?.ipv6 === undefined && !familiesWithFlows(network.snapshot).includes(IPV6))
    return ipv4;
  const ipv6 = findFlowsIn(IPV6, network, hosts);
  return {
    ...(ipv6.isSample || ipv4.flows.length === 0 ? ipv6 : ipv4),
    flows: [...ipv4.flows, ...ipv6.flows],
  };
}

function findFlowsIn(family: Family, network: Network, hosts: Hosts): FlowSet {
  const { measurement } = network;
  const snapshot = snapshotIn(network.snapshot, family);
  const isWanted = findWantedLosses({ ...network, snapshot });
  const world = buildSnapshotWorld(snapshot);
  if (measurement !== undefined) return besideMeasurement(measurement, world, hosts, isWanted);
  const { asked, basis, ...sample } = chooseFlows(snapshot, world);
  const folded = { ...world, bondPorts: undefined };
  const flows = asked.map(({ key, count }): ShownFlow => {
    const { from, to, verdicts } = evaluateFlow(count > 1 ? folded : world, key, false);
    const outcome = outcomeOf(verdicts);
    return {
      from,
      to: hosts.ownerOf(to),
      address: to,
      probe: "ping",
      count,
      fates: [outcome],
      tone: outcome === "lost" && isWanted(from, key.to) ? "plain" : toneOf(outcome),
    };
  });
  return {
    ...sample,
    title: "Simulated",
    label: ["simulated"],
    flows,
    basis: `${basis} Nothing was measured.`,
  };
}

interface Choice {
  readonly asked: readonly { readonly key: FlowKey; readonly count: number }[];
  readonly basis: string;
  readonly isSample?: true;
}

function chooseFlows(snapshot: Snapshot, world: World): Choice {
  const addresses = ownedAddresses(snapshot.hosts.values());
  const size = world.hosts.length;
  const ring = (senders: number): Choice["asked"] =>
    addresses.flatMap((to, at) =>
      Array.from({ length: senders }, (_, step) => ({ key: { host: (at + step) % size, to }, count: 1 })),
    );
  const all = "A flow is a ping from a host to an address of the fleet, and its reply.";
  if (size * addresses.length <= MAX_WALKS) return { asked: ring(size), basis: all };
  const staged = [...snapshot.hosts.values()].map((host) => ({ id: host.id, stages: [host] }));
  const classes = classifyHosts(staged, snapshot.segments);
  if (new Set(classes.names).size ** 2 * (addresses.length / size) <= MAX_WALKS) {
    const { kinds } = foldFlows({ world, classes, demandOf: () => true });
    return { asked: kinds, basis: `${all} Equivalent flows were simulated once.` };
  }
  const senders = Math.max(1, Math.floor(MAX_WALKS / addresses.length));
  return {
    isSample: true,
    asked: ring(senders),
    basis: `This is a sample: each address is tested from ${many(senders, "host")}.`,
  };
}

function besideMeasurement(
  { at, pairs, ipv6 = [] }: Measurement,
  world: World,
  hosts: Hosts,
  isWanted: ReturnType<typeof findWantedLosses>,
): FlowSet {
  const flows = (world.family === IPV6 ? ipv6 : pairs).map(({ from, to, probe, observed }): ShownFlow => {
    const host = world.indexOf.get(from);
    const verdicts =
      host === undefined || !world.owners.has(to)
        ? []
        : evaluateFlow(world, { host, to, ...packetsOf(probe) }, false).verdicts;
    const expected = verdicts.length > 1 && verdicts.includes("delivered") ? "unknown" : outcomeOf(verdicts);
    const address = formatIp(to);
    // A flow that the state itself breaks is part of the problem, even though the model predicts it.
    const tone =
      observed === "lost" && fails(expected) && !isWanted(from, to) ? "bad" : compare(expected, observed);
    const fates = [expected, observed] as const;
    return { from, to: hosts.ownerOf(address), address, probe: formatProbe(probe), count: 1, fates, tone };
  });
  const basis = `Expected results are simulated from the snapshot. Measured at ${moment(Date.parse(at))}.`;
  return { title: "Measured", label: MEASURED, flows, basis };
}

/** The packets that a probe sends. */
export function packetsOf(probe: ProbeKind): Pick<FlowKey, "size" | "port"> {
  if (probe.kind === "tcp") return { port: { protocol: "tcp", number: probe.port } };
  return probe.kind === "full-size" ? { size: "full" } : {};
}

/**
 * Identifies flows whose loss does not matter: an invariant exempts them, they go from a host without pods to the pod network or
 * from a host without IPv6 to such an address, or they leave the fleet.
 */
function findWantedLosses({ snapshot, fleet }: Network): (from: HostId, to: Ip) => boolean {
  const ofPods = [...snapshot.hosts.values()].flatMap(({ id, addresses }) =>
    addresses.flatMap(({ link, ip }) => (isContainerNetworkLink(link) ? [{ id, ip }] : [])),
  );
  const [nodes, podAddresses] = [new Set(ofPods.map(({ id }) => id)), new Set(ofPods.map(({ ip }) => ip))];
  const withoutIpv6 = new Set(
    [...snapshot.hosts.values()]
      .filter((host) => host.isIpv6View && ownedAddresses([host]).length === 0)
      .map(({ id }) => id),
  );
  const owners = ownersOf(snapshot);
  const leavesFleet = findLeaving(snapshot);
  const leadsTo = ({ to: end }: Invariant, to: Ip): boolean =>
    end.kind === "any" ||
    (end.kind === "host" ? owners.get(to)?.includes(end.host) === true : contains(end.prefix, to));
  return (from, to) => {
    const rule = fleet?.invariants.find(
      (each) =>
        (each.from.kind === "any" || (each.from.kind === "host" && each.from.host === from)) &&
        leadsTo(each, to),
    );
    if (rule !== undefined) return rule.expect !== "delivered";
    return withoutIpv6.has(from) || (podAddresses.has(to) && !nodes.has(from)) || leavesFleet(from, to);
  };
}

/**
 * Flows that no plan has to preserve and that end at a device other than the owner of their address. Nothing beyond that device is
 * modelled.
 */
function findLeaving(snapshot: Snapshot): (from: HostId, to: Ip) => boolean {
  const hosts = [...snapshot.hosts.values()];
  const staged = hosts.map((host) => ({ id: host.id, stages: [host] }));
  const isUnstated = findUnstatedFlows(staged, snapshot.segments);
  const devices = new Map(hosts.filter(isDescribedByFacts).map((host) => [host.id, host]));
  if (devices.size === 0) return () => false;
  const world = buildSnapshotWorld(snapshot);
  return (from, to) => {
    const host = world.indexOf.get(from);
    if (host === undefined || !isUnstated({ from, to })) return false;
    const ends = evaluateExits(world, { host, to }).map((exit) => devices.get(exit === "self" ? from : exit));
    return ends.every((device) => device?.addresses.every(({ ip }) => ip !== to) === true);
  };
}
