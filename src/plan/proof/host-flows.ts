import type { Flow, Requirement } from "#model/index.js";
import { type FlowKind, type HostIndex, packetsOf } from "#simulate/dataplane/index.js";
import type { PhaseProblem, ProvedFlow } from "./phase.js";

/** A flow to a host that changes its address. */
export interface HostFlowKind extends FlowKind<Requirement> {
  /** The indices of the flows to its individual addresses. If one of them is always delivered, so is this flow. */
  readonly places: readonly number[];
}

interface Folded {
  readonly kinds: readonly FlowKind<Requirement>[];
  readonly placeOf: (flow: Flow) => number;
}

/** The flows to hosts that have to be delivered in a phase, one for each kind of flow to an address of such a host. */
export function foldHostFlows(
  { hostFlowsOf, demandOf }: PhaseProblem,
  world: HostIndex,
  { kinds, placeOf }: Folded,
): readonly HostFlowKind[] {
  if (hostFlowsOf === undefined) return [];
  const found = new Map<string, HostFlowKind>();
  for (const { flow: small, key } of kinds) {
    if ((small.size ?? small.port) !== undefined) continue;
    for (const flow of hostFlowsOf(small)) {
      const { follows, ...plain } = flow;
      const name = `${key.host} ${flow.to} ${flow.size} ${flow.port?.protocol} ${flow.port?.number} ${flow.pod}`;
      if (follows === undefined || found.has(name) || demandOf(flow) !== "delivered") continue;
      const owner = String(world.indexOf.get(follows.host));
      const own = follows.addresses.filter((ip) => String(world.owners.get(ip)) === owner);
      found.set(name, {
        ...{ flow, demand: "delivered", count: 1 },
        key: { host: key.host, to: flow.to, ...packetsOf(flow) },
        places: own.map((to) => placeOf({ ...plain, to })),
      });
    }
  }
  return [...found.values()];
}

/** Whether the proof of a flow to one address already shows it. */
export function isShown({ places }: HostFlowKind, proved: readonly ProvedFlow[]): boolean {
  return places.some((place) => {
    const verdicts = proved[place]?.verdicts;
    return verdicts?.length === 1 && verdicts[0] === "delivered";
  });
}
