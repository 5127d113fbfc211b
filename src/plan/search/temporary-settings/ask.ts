import type { HostId } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { TemporaryProposal } from "../phases/temporary-setting.js";
import type { TemporarySurroundings } from "./surroundings.js";
import type { FlowWalk } from "./temporary-setting-search.js";

/** A counterexample's request for temporary settings: its walk, and the surrounding fleet. */
export interface Ask {
  readonly walk: FlowWalk;
  readonly around: TemporarySurroundings;
  /** Hosts that the walk may not have visited: those with cache entries, and those that the entries refer to. */
  readonly others: readonly HostId[];
}

/** Proposes temporary settings of one kind; the proof decides whether they help. */
export type Propose = (ask: Ask) => readonly TemporaryProposal[];

/** A host that routes a packet of the flow, and that packet's destination. */
export interface Decision {
  readonly host: HostId;
  readonly destination: Ip;
  /** `request` or `reply`, with the position on the path. */
  readonly place: string;
}

/**
 * Every routing decision for the request, and for the reply as far as it got. If the request did not arrive, the owner's reply is
 * included too.
 */
export function decisionsOf({ walk, around }: Ask): readonly Decision[] {
  const { from, to } = walk.flow;
  const owners = around.ownersOf(to);
  const request = [from, ...walk.path].filter((host, index) => index === 0 || !owners.includes(host));
  const answering = walk.path.filter((host) => owners.includes(host)).slice(-1);
  const reply = [...(answering.length > 0 ? answering : owners), ...walk.back].filter(
    (host) => host !== from,
  );
  const sources = around.addressesOf(from);
  return distinct([
    ...request.map((host, at) => ({ host, destination: to, place: `request ${at}` })),
    ...reply.flatMap((host, at) =>
      sources.map((destination) => ({ host, destination, place: `reply ${at}` })),
    ),
  ]);
}

function distinct(decisions: readonly Decision[]): readonly Decision[] {
  return [
    ...new Map(
      decisions.map((each) => [`${each.host} ${each.destination}`, each] as const).reverse(),
    ).values(),
  ].reverse();
}

/** Every host that the walk visited, including the sender and the target's owners. */
export function hostsOf({ walk, around, others }: Ask): readonly HostId[] {
  const { from, to } = walk.flow;
  return [...new Set([from, ...walk.path, ...walk.back, ...around.ownersOf(to), ...others])];
}
