import type { PlacedAddress } from "#checks/index.js";
import { type HostId, memoized, type Snapshot, snapshotIn } from "#model/index.js";
import { familyOf, formatIp, type Ip } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import { formatProbe, type ProbedPair, SIMULATED } from "#model/probes/index.js";
import { buildSnapshotWorld, evaluateFlow, type FlowResult, type Hop } from "#simulate/dataplane/index.js";

/** A flow that was probed, or only simulated. */
export interface SceneFlow extends ProbedPair {
  /** The hosts that have the address. */
  readonly owners: readonly HostId[];
  /** The sending pod on that host; absent if the host itself sends. */
  readonly pod?: Ip;
  readonly isMeasured: boolean;
  /** The reason that the host reported for a loss. */
  readonly why: string;
}

/** The model's outcome for a flow in one state; `either` if the kernel may choose. */
export type SceneOutcome = "delivered" | "lost" | "either" | "unknown";

const worldOf = memoized(buildSnapshotWorld);

/** The walk of a flow in a state. */
export function walk(snapshot: Snapshot, { from, to, probe, pod }: SceneFlow, isTraced = false): FlowResult {
  const world = worldOf(snapshotIn(snapshot, familyOf(to)));
  const key = {
    ...{ host: world.indexOf.get(from) ?? 0, to },
    ...(pod === undefined ? {} : { pod }),
    ...(probe.kind === "tcp" ? { port: { protocol: "tcp", number: probe.port } as const } : {}),
    ...(probe.kind === "full-size" ? { size: probe.bytes } : {}),
  };
  return evaluateFlow(world, key, isTraced);
}

/** Unknown firewalls count as open here; their possible drops are a separate hypothesis. */
export function outcomeOf(snapshot: Snapshot, flow: SceneFlow): SceneOutcome {
  const { routing, verdicts: all } = walk(snapshot, flow);
  const verdicts = routing === undefined ? all : [routing];
  const isLost = verdicts.some((verdict) => verdict !== "delivered" && verdict !== "unknown");
  if (verdicts.includes("unknown")) return isLost ? "either" : "unknown";
  if (!isLost) return "delivered";
  return verdicts.includes("delivered") ? "either" : "lost";
}

/** Where the model drops a flow, if it does. A rule that drops neighbour discovery says more than the silence after it. */
export function lastDrop(snapshot: Snapshot, flow: SceneFlow): Hop | undefined {
  const drops = walk(snapshot, flow, true).hops.filter(({ decision }) => decision === "drop");
  return drops.findLast(({ filter }) => filter?.isOfDiscovery) ?? drops.at(-1);
}

/** Whether a flow depends on a host's address, either as its destination or as the address by which the host is known. */
export function dependsOn(flow: SceneFlow, { host, address }: PlacedAddress): boolean {
  return flow.to === address.ip || (touches(flow, host.id) && nodeAddressOf(host) === address.ip);
}

/** Whether a host is one of the two ends. */
export function touches({ from, owners }: SceneFlow, host: HostId): boolean {
  return from === host || owners.includes(host);
}

/** `ping`, `full-size ping` or `TCP 2380`. */
export function probeText({ probe, pod, isMeasured }: SceneFlow): string {
  return `${isMeasured ? "" : SIMULATED}${formatProbe(probe)}${pod === undefined ? "" : " of a pod"}`;
}

/** "ping from `a` to 10.0.0.2". */
export function flowText(flow: SceneFlow): string {
  return `${probeText(flow)} from \`${flow.from}\` to ${formatIp(flow.to)}`;
}

/** An evenly spaced sample of limited size. */
export function sample<T>(values: readonly T[], most: number): readonly T[] {
  if (values.length <= most) return values;
  return Array.from({ length: most }, (_, index) => Math.floor((index * values.length) / most)).flatMap(
    (at) => values.slice(at, at + 1),
  );
}
