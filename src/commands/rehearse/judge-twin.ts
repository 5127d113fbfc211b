import { findMisfits, type Misfit } from "#apply/prepare/index.js";
import type { HostId, Snapshot } from "#model/index.js";
import type { TwinState } from "./rehearsal.js";

/** The two ends of a plan. */
export interface RehearsalEnds {
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** What of the hosts' IPv6 is not as at that end. */
  readonly strangeIn: (end: "before" | "after") => readonly Misfit[];
}

/**
 * Which of its two ends a twin is at.
 *
 * @param live What its hosts have now.
 * @param absent Hosts without power: they are judged when they are back.
 */
export function judgeTwin(
  live: Snapshot,
  { before, after, strangeIn }: RehearsalEnds,
  absent: readonly HostId[],
): TwinState {
  const gone = new Set(absent);
  const powered = (state: Snapshot): Snapshot => ({
    ...state,
    hosts: new Map([...state.hosts].filter(([id]) => !gone.has(id))),
  });
  const strange = (end: "before" | "after"): readonly Misfit[] =>
    strangeIn(end).filter(({ host }) => !gone.has(host));
  const fromOld = [...findMisfits(live, powered(before), NONE), ...strange("before")];
  if (fromOld.length === 0) return { whole: "old", strange: [], absent };
  const fromNew = [...findMisfits(live, powered(after), NONE), ...strange("after")];
  if (fromNew.length === 0) return { whole: "new", strange: [], absent };
  const isNotNew = new Set(fromNew.map(({ host }) => host));
  return { whole: "neither", strange: fromOld.filter(({ host }) => isNotNew.has(host)), absent };
}

/** In a twin no virtual address moves: nobody is there who moves it. */
const NONE: ReadonlySet<never> = new Set();
