import type { HostConfiguration, Source } from "#model/index.js";
import { routeOfStep } from "./configuration-facts.js";
import type { ValueEdit } from "./edit.js";
import { mtuOfLink, mtuSteps, stepsOf } from "./facts.js";

/** An edit as far as the files do not say it yet. */
export interface WantedFact {
  readonly edit: ValueEdit;
  /** Where the value stands that gives way. */
  readonly places: readonly Source[];
  /** Nothing is left to do. */
  readonly isThere: boolean;
}

/** Compares an edit with the facts: an old value that is not there is not looked for, a new one that is there is not written again. */
export function lookUp(configuration: HostConfiguration, edit: ValueEdit): WantedFact {
  if (edit.subject === "mtu") {
    const places = mtuSteps(configuration, edit.link).map(({ source }) => source);
    const isThere = mtuOfLink(configuration, edit.link) === edit.to;
    return { edit, places: places.slice(-1), isThere };
  }
  const old = stepsOf(configuration, edit, "from");
  const now = stepsOf(configuration, edit, "to");
  const isElsewhere = now.some((step) => !old.includes(step));
  const left = { ...edit };
  if (old.length === 0) left.from = null;
  if (isElsewhere) left.to = null;
  // The old route gets the metric that it has, so that it is found again after the edit and no other is.
  if (left.subject === "route" && left.from !== null)
    left.from = { ...left.from, metric: old.flatMap(routeOfStep)[0]?.metric ?? null };
  const isThere = (now.length > 0 && !isElsewhere) || (left.from === null && left.to === null);
  return { edit: left, places: old.map(({ source }) => source), isThere };
}
