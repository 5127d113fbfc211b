import {
  err,
  type Failure,
  type Host,
  type HostId,
  hostId,
  type LinkName,
  nearestNames,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { formatIp, type Ip, isLoopbackIp, parseIPv4 } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import {
  buildSnapshotWorld,
  compileHost,
  evaluateFlow,
  type FlowResult,
  HOP_RULE,
  podAt,
  somePodOf,
  type World,
} from "#simulate/dataplane/index.js";
import { type NetworkSource, openWholeNetwork } from "#workspace/index.js";
import { type AskedPackets, parsePackets } from "./asked-packets.js";
import { doubtVip } from "./doubt-vip.js";
import { findHost, hostsWithAddress } from "./find-host.js";
import { say } from "./messages.js";

/** One packet to follow, as the operator wrote it. */
export interface TraceRequest extends AskedPackets {
  readonly source: NetworkSource;
  /** The name of a host, `pod@HOST` for some pod of it, or the address of a host or pod. */
  readonly from: string;
  /** The name of a host, `pod@HOST`, or an address. */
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
export function trace(request: TraceRequest): Result<Trace, Failure> {
  const packets = parsePackets(request);
  if (!packets.ok) return packets;
  const network = openWholeNetwork(request.source);
  if (!network.ok) return network;
  const { snapshot } = network.value;
  const world = buildSnapshotWorld(snapshot);
  const from = findSender(snapshot, world, request.from);
  if (!from.ok) return from;
  const to = findTarget(snapshot, world, request.to);
  if (!to.ok) return to;
  const { address, target } = to.value;
  const key = { ...from.value, host: world.indexOf.get(from.value.host) ?? 0, to: address, ...packets.value };
  const flow = doubtVip(network.value, evaluateFlow(world, key, true));
  return ok({ network: network.value, flow, target, exit: findExit(snapshot, address, flow) });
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
  const pod = parseIPv4(name);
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
  const address = parseIPv4(name);
  if (address !== null) return ok({ address, target: null });
  return err(say.unknownTarget(name, nearestNames(name, [...snapshot.hosts.keys()])));
}

/** The first global address, which other hosts have in their tables and DNS servers. */
function addressOf(host: Host): Result<Target, Failure> {
  const own = host.addresses.filter((address) => !isLoopbackIp(address.ip));
  const chosen = own.find((address) => address.scope === "global") ?? own[0];
  if (chosen === undefined) return err(say.noAddress(host.id));
  const others = own.filter((address) => address.ip !== chosen.ip).map((address) => formatIp(address.ip));
  return ok({ address: chosen.ip, target: { host: host.id, others } });
}
