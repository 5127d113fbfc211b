import type { LinkName } from "#model/index.js";
import { type Dropped, HOP_RULE, type UnknownWay } from "../routing/stop.js";
import { note, type Walk } from "./walk.js";

/** Adds the line that says why the packet goes no further. */
export function noteStop(walk: Walk, host: number, link: LinkName | null, stop: Dropped | UnknownWay): void {
  if (walk.hops === null) return;
  const rule = stop.kind === "drop" ? stop.rule : HOP_RULE.notModelled;
  note(walk, host, {
    link,
    decision: stop.kind,
    rule,
    why: stop.why,
    ...("cause" in stop && { cause: stop.cause }),
  });
}
