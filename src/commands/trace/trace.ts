import {
  err,
  type Failure,
  familyOfHost,
  type Host,
  type HostId,
  hostId,
  type LinkName,
  nearestNames,
  ok,
  type Result,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { type Family, formatIp, IPV4, IPV6, type Ip, parseIp } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import {
  buildSnapshotWorld,
  compileHost,
  evaluateFlow,
  type FlowKey,
  type FlowResult,
  HOP_RULE,
  isFlowTarget,
  podAt,
  somePodOf,
  type World,
} from "#simulate/dataplane/index.js";
import { type NetworkSource, openWholeNetwork } from "#workspace/index.js";
import { type AskedPackets, parseFamily, parsePackets, splitPort } from "./asked-packets.js";
import { doubtClusterAddress } from "./doubt-cluster-address.js";
import { findHost, hostsWithAddress } from "./find-host.js";
import { say } from "./messages.js";

/** One packet to follow, as the operator wrote it. */
export interface TraceRequest extends AskedPackets {
  readonly source: NetworkSource;
  /** The name of a host, `pod@HOST` for some pod of it, or the address of a host or pod. */
  readonly from: string;
  /** The name of a host, `pod@HOST`, or an address; with `:PORT` for a TCP connection. */
  readonly to: string;
}

/** One flow with all its hops. */
export interface Trace {
  readonly network: Network;
  readonly flow: FlowResult;
  /** The host that was named, and its addresses that were not used; null if an address was given. */
  readonly target: { readonly host: HostId; readonly others: readonly string[] } | null;
  /** The point at which a packet leaves the known hosts for an address that none of them has; otherwise null. */
  readonly exit: TraceExit | null;
}

/** The address may or may not exist beyond this link. */
export interface TraceExit {
  readonly host: HostId;
  readonly link: LinkName;
}

/** Follows one packet there and back, hop by hop, with the kernel rule that decided each hop. */
export function trace(asked: TraceRequest): Result<Trace, Failure> {
  const split = splitPort(asked);
  if (!split.ok) return split;
  const request = split.value;
  const packets = parsePackets(request);
  if (!packets.ok) return packets;
  const family = parseFamily(request, [request.from, request.to]);
  if (!family.ok) return family;
  const network = openWholeNetwork(request.source);
  if (!network.ok) return network;
  const first = traceIn(network.value, family.value ?? IPV4, request, packets.value);
  if (first.ok || family.value !== null) return first;
  // The named host or its pods may have IPv6 only.
  const second = traceIn(network.value, IPV6, request, packets.value);
  return second.ok ? second : first;
}

function traceIn(
  network: Network,
  family: Family,
  request: TraceRequest,
  packets: Pick<FlowKey, "size" | "port">,
): Result<Trace, Failure> {
  const snapshot = snapshotIn(network.snapshot, family);
  const world = buildSnapshotWorld(snapshot);
  const from = findSender(snapshot, world, request.from);
  if (!from.ok) return from;
  const to = findTarget(snapshot, world, request.to);
  if (!to.ok) return to;
  const { address, target } = to.value;
  const key = { ...from.value, host: world.indexOf.get(from.value.host) ?? 0, to: address, ...packets };
  const flow = doubtClusterAddress(network, evaluateFlow(world, key, true));
  return ok({ network, flow, target, exit: findExit(snapshot, address, flow) });
}

/** The packet reaches a segment on which no host of the fleet answers for its address. */
function findExit(
  { hosts }: Snapshot,
  address: Ip,
  { hops, verdicts, routing }: FlowResult,
): TraceExit | null {
  const isOwned = [...hosts.values()].some((host) => host.addresses.some(({ ip }) => ip === address));
  const isLedElsewhere = hops.some(
    ({ decision, filter }) => decision === "translate" && filter?.hook !== "postrouting",
  );
  const last = hops.at(-1);
  if (isOwned || isLedElsewhere || routing !== undefined || verdicts.join() !== "lost") return null;
  return last?.rule !== HOP_RULE.noNeighbour || last.link === null
    ? null
    : { host: last.host, link: last.link };
}

const POD_OF = "pod@";

interface Sender {
  readonly host: HostId;
  readonly pod?: Ip;
}

function findSender(snapshot: Snapshot, world: World, name: string): Result<Sender, Failure> {
  if (snapshot.hosts.has(hostId(name))) return ok({ host: hostId(name) });
  if (name.startsWith(POD_OF)) return findPod(snapshot, world, name.slice(POD_OF.length));
  const pod = parseIp(name);
  if (pod === null || hostsWithAddress(snapshot, name).length > 0) {
    const host = findHost(snapshot, name);
    return host.ok ? ok({ host: host.value.id }) : host;
  }
  const [node, ...others] = [...snapshot.hosts.values()].filter(
    (host) => podAt(world, compileHost(host), pod) !== null,
  );
  if (node === undefined) return err(say.unknownSender(name));
  return others.length > 0
    ? err(
        say.sharedAddress(
          name,
          [node, ...others].map(({ id }) => id),
        ),
      )
    : ok({ host: node.id, pod });
}

function findPod(snapshot: Snapshot, world: World, name: string): Result<Required<Sender>, Failure> {
  const found = findHost(snapshot, name);
  if (!found.ok) return found;
  const host = found.value;
  const pod = somePodOf(world, compileHost(host));
  return pod === null ? err(say.noPod(host.id)) : ok({ host: host.id, pod });
}

interface Target {
  readonly address: Ip;
  readonly target: Trace["target"];
}

function findTarget(snapshot: Snapshot, world: World, name: string): Result<Target, Failure> {
  const host = snapshot.hosts.get(hostId(name));
  if (host !== undefined) return addressOf(host);
  if (name.startsWith(POD_OF)) {
    const found = findPod(snapshot, world, name.slice(POD_OF.length));
    return found.ok ? ok({ address: found.value.pod, target: null }) : found;
  }
  const address = parseIp(name);
  if (address !== null) return ok({ address, target: null });
  return err(say.unknownTarget(name, nearestNames(name, [...snapshot.hosts.keys()])));
}

/** The first usable global address, which other hosts have in their tables and DNS servers. */
function addressOf(host: Host): Result<Target, Failure> {
  const own = host.addresses.filter(isFlowTarget);
  const chosen =
    own.find(({ scope, dad, isDeprecated }) => scope === "global" && !dad && !isDeprecated) ?? own[0];
  if (chosen === undefined) return err(say.noAddress(host.id, familyOfHost(host).name));
  const others = own.filter((address) => address.ip !== chosen.ip).map((address) => formatIp(address.ip));
  return ok({ address: chosen.ip, target: { host: host.id, others } });
}
