import { type HostId, ownersOf, type Snapshot } from "#model/index.js";
import type { MeasuredPair, Measurement } from "#model/probes/index.js";
import { evaluateFlow, type FlowKey, type Verdict, type World } from "#simulate/dataplane/index.js";

/** A ping, and whether it was answered. */
export interface MeasuredPing extends MeasuredPair {
  readonly probe: Exclude<MeasuredPair["probe"], { readonly kind: "tcp" }>;
  readonly observed: "delivered" | "lost";
}

/** A ping with the model's prediction for the same packet. */
export interface ModelledPing extends MeasuredPing {
  /** A host that has the address. */
  readonly owner: HostId;
  readonly key: FlowKey;
  readonly verdicts: readonly Verdict[];
}

/** Adds the model's prediction to each ping between hosts of this state. Full-size pings count only if both have the same size. */
export function modelPings(
  measurement: Measurement,
  { snapshot, world }: { readonly snapshot: Snapshot; readonly world: World },
): readonly ModelledPing[] {
  const owners = ownersOf(snapshot);
  return findPings(measurement).flatMap((ping) => {
    const { from, to, probe } = ping;
    const host = world.indexOf.get(from);
    const [owner] = owners.get(to) ?? [];
    if (host === undefined || owner === undefined) return [];
    const key: FlowKey = { host, to, ...(probe.kind === "full-size" ? { size: "full" } : {}) };
    const { verdicts, bytes } = evaluateFlow(world, key, false);
    const isOtherSize = probe.kind === "full-size" && probe.bytes !== bytes;
    return isOtherSize ? [] : [{ ...ping, owner, key, verdicts }];
  });
}

/**
 * The part of a measurement that can be compared with the model. Whether a process listens on a port does not depend on the network. A
 * host that ignores pings but accepts connections counts as reachable.
 */
function findPings({ pairs }: Measurement): readonly MeasuredPing[] {
  const nameOf = ({ from, to }: MeasuredPair): string => `${from} ${to}`;
  const connected = new Set(
    pairs.filter(({ probe, observed }) => probe.kind === "tcp" && observed === "delivered").map(nameOf),
  );
  return pairs.flatMap((pair) => {
    const { probe, observed } = pair;
    if (probe.kind === "tcp" || observed === "not-measured") return [];
    const isSilent = probe.kind === "echo" && observed === "lost" && connected.has(nameOf(pair));
    return isSilent ? [] : [{ ...pair, probe, observed }];
  });
}
