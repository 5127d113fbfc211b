import type { HostId, LinkName, Recollection, RememberedEntry } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { Domain } from "../layer2/layer2.js";
import { type Ages, type Keeping, stageAtStart } from "./ages.js";
import type { Claims } from "./claims.js";
import type { PastLayer2, StageSpan } from "./past-layer2.js";

/** A neighbour that a host is about to use, and its link's domain, which is expensive to query. */
export interface AskedNeighbour {
  readonly host: number;
  readonly link: LinkName;
  readonly ip: Ip;
  readonly domain: () => Domain | null;
}

/** A next hop that a host is about to use for a destination. */
export interface AskedNextHop {
  readonly host: number;
  readonly link: LinkName;
  readonly gateway: Ip;
  readonly destination: Ip;
}

/** The stage that a host is in, by its index; stages are numbered over the whole change. */
export type StageOf = (host: number) => number;

/** The entries that may be remembered in a state; `impossible` if one of the given entries cannot exist in it. */
export type Recalled = readonly Recollection[] | "impossible";

/** The input for recalling entries. */
export interface Known {
  readonly ages: Ages;
  readonly past: PastLayer2;
  readonly claims: Claims;
  /** If given, only these entries may be remembered. */
  readonly only: readonly Recollection[] | null;
}

/** The time in which a cache was filled, as stages of every host. */
export function spanOf({ ages }: Known, host: number, keeping: Keeping, stageOf: StageOf): StageSpan {
  return {
    from: (other) => (other === host ? keeping.from : stageAtStart(ages, other, keeping.phase)),
    to: stageOf,
  };
}

/** The given entries of one kind that match, each with whether it can exist in this state. */
export function recallGiven(
  { ages, only }: Known,
  host: number,
  stageOf: StageOf,
  isAsked: (entry: RememberedEntry) => boolean,
): Recalled {
  const fitting = (only ?? []).filter((each) => each.host === ages.ids[host] && isAsked(each.entry));
  const isPossible = ({ learntIn, until, of, stage }: Recollection): boolean => {
    const own = stageOf(host);
    const teacher = ages.ids.indexOf(of);
    const isKept = ages.ways[host] === undefined || (own >= learntIn.from && own <= until);
    return isKept && (ages.ways[teacher] === undefined || stageOf(teacher) >= stage);
  };
  return fitting.every(isPossible) ? fitting : "impossible";
}

/** The name of a host by its index. */
export function nameOf({ ages }: Known, host: number): HostId {
  return ages.ids[host] ?? ("" as HostId);
}
