import type { HostConfiguration, Source } from "#model/index.js";
import { routeOfStep } from "./configuration-facts.js";
import { mtuOfLink, mtuSteps, stepsOf } from "./facts.js";
import type { Change } from "./pairs.js";

/** A change as far as the files do not say it yet. */
export interface Wanted {
  readonly change: Change;
  /** Where the value stands that gives way. */
  readonly places: readonly Source[];
  /** Nothing is left to do. */
  readonly isThere: boolean;
}

/** Compares a change with the facts: an old value that is not there is not looked for, a new one that is there is not written again. */
export function lookUp(configuration: HostConfiguration, change: Change): Wanted {
  if (change.kind === "mtu") {
    const places = mtuSteps(configuration, change.link).map(({ source }) => source);
    const isThere = mtuOfLink(configuration, change.link) === change.mtu;
    return { change, places: places.slice(-1), isThere };
  }
  const old = stepsOf(configuration, change, "from");
  const now = stepsOf(configuration, change, "to");
  const isElsewhere = now.some((step) => !old.includes(step));
  const left = { ...change };
  if (old.length === 0) left.from = null;
  if (isElsewhere) left.to = null;
  // The old route gets the metric that it has, so that it is found again after the edit and no other is.
  if (left.kind === "route" && left.from !== null)
    left.from = { ...left.from, metric: old.flatMap(routeOfStep)[0]?.metric ?? null };
  const isThere = (now.length > 0 && !isElsewhere) || (left.from === null && left.to === null);
  return { change: left, places: old.map(({ source }) => source), isThere };
}
