import { err, type Failure, ok, type Result } from "#model/index.js";
import { type IPv4, parseIPv4 } from "#model/ip/index.js";
import type { FlowDestination, MatrixHosts } from "#output/results/index.js";
import type { Network } from "#simulate/boot/index.js";
import {
  buildSnapshotWorld,
  type FlowKey,
  type FlowResult,
  judgeFlow,
  ownedAddresses,
} from "#simulate/dataplane/index.js";
import { type NetworkSource, openWholeNetwork } from "#workspace/index.js";
import { type AskedPackets, parsePackets } from "../trace/asked-packets.js";
import { doubtVip } from "../trace/doubt-vip.js";
import { say } from "../trace/messages.js";
import { describeHosts } from "./describe-hosts.js";
import { describeTargets } from "./describe-targets.js";

/** Every host to every address, judged while it is read: a large fleet's matrix fits in no memory. */
export interface Matrix extends MatrixHosts {
  readonly network: Network;
  /** Destinations with what they are, and the hosts that own them. */
  readonly targets: readonly FlowDestination[];
  /** Host by host, each to all targets in order, with their hops. */
  readonly flows: Iterable<FlowResult>;
}

/** What of a matrix is wanted. */
export interface MatrixRequest extends AskedPackets {
  readonly source: NetworkSource;
  /** Destinations besides the addresses that hosts own, as the operator wrote them. */
  readonly to?: readonly string[];
  /** Flows that are delivered come without their hops, which takes less time. */
  readonly isBrief?: boolean;
}

/** Judges every host of the network to every address owned in it, and to each one asked for. */
export function matrix(request: MatrixRequest): Result<Matrix, Failure> {
  const extra: IPv4[] = [];
  for (const text of request.to ?? []) {
    const address = parseIPv4(text);
    if (address === null) return err(say.notAnAddress(text));
    extra.push(address);
  }
  const packets = parsePackets(request);
  if (!packets.ok) return packets;
  const network = openWholeNetwork(request.source);
  if (!network.ok) return network;
  const { snapshot } = network.value;
  const targets = [...new Set([...ownedAddresses(snapshot.hosts.values()), ...extra])];
  const described = describeTargets(network.value, targets);
  return ok({
    network: network.value,
    ...describeHosts(network.value, described),
    targets: described,
    flows: { [Symbol.iterator]: () => judgeAll(network.value, targets, packets.value, request) },
  });
}

function* judgeAll(
  network: Network,
  targets: readonly IPv4[],
  packets: Pick<FlowKey, "size" | "port">,
  { isBrief = false }: MatrixRequest,
): Generator<FlowResult, void> {
  const world = buildSnapshotWorld(network.snapshot);
  for (let host = 0; host < world.hosts.length; host++) {
    for (const to of targets) {
      const key = { host, to, ...packets };
      const brief = isBrief ? judgeFlow(world, key, false) : null;
      yield brief?.verdict === "delivered" ? brief : doubtVip(network, judgeFlow(world, key, true));
    }
  }
}
