import { type HostId, type MeasuredPair, type Measurement, ownersOf, type Snapshot } from "#model/index.js";
import { type FlowKey, judgeFlow, type Verdict, type World } from "#simulate/dataplane/index.js";

/** An echo request that was answered, or was not. */
export interface MeasuredEcho extends MeasuredPair {
  readonly probe: Exclude<MeasuredPair["probe"], { readonly kind: "tcp" }>;
  readonly observed: "delivered" | "lost";
}

/** An echo with what the model has of the same packet. */
export interface ModelledEcho extends MeasuredEcho {
  /** A host that has the address. */
  readonly owner: HostId;
  readonly key: FlowKey;
  readonly verdicts: readonly Verdict[];
}

/** Puts the model beside each echo between hosts of this state; full-size ones only where both have one size. */
export function modelEchoes(
  measurement: Measurement,
  { snapshot, world }: { readonly snapshot: Snapshot; readonly world: World },
): readonly ModelledEcho[] {
  const owners = ownersOf(snapshot);
  return findEchoes(measurement).flatMap((echo) => {
    const { from, to, probe } = echo;
    const host = world.indexOf.get(from);
    const [owner] = owners.get(to) ?? [];
    if (host === undefined || owner === undefined) return [];
    const key: FlowKey = { host, to, ...(probe.kind === "full-size" ? { size: "full" } : {}) };
    const { verdicts, bytes } = judgeFlow(world, key, false);
    const isOtherSize = probe.kind === "full-size" && probe.bytes !== bytes;
    return isOtherSize ? [] : [{ ...echo, owner, key, verdicts }];
  });
}

/**
 * What of a measurement the model can be held against: whether somebody listens on a port is no matter of the network. A host that answers no
 * ping and takes connections is reached all the same.
 */
function findEchoes({ pairs }: Measurement): readonly MeasuredEcho[] {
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
