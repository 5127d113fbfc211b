import { type FlowKey, isFilteredOut, judgeExits, lookupRoute, type World } from "#dataplane/index.js";
import { ipv4 } from "#ip/index.js";
import type { Exits, Flow } from "#model/index.js";

/** What becomes of a flow to the world outside. */
export interface OutsideEnds {
  readonly before: Exits["exits"];
  readonly after: Exits["exits"];
  /** The sender has a route before and none after: a prefix that becomes on-link is no such loss. */
  readonly losesRoute: boolean;
  /** It leaves the sender before, and a rule drops it after. */
  readonly getsFiltered: boolean;
}

interface Worlds {
  readonly before: World;
  readonly after: readonly World[];
}

/** Of each flow for itself: exits are hosts by name, and those of a flow are not those of another one that it stands for. */
export function memoiseExits(ends: Worlds): (flow: Flow) => OutsideEnds | null {
  const known = new Map<string, OutsideEnds>();
  return ({ from, to }) => {
    const host = ends.before.indexOf.get(from);
    if (host === undefined) return null;
    const name = `${host} ${to}`;
    const exits = known.get(name) ?? exitsAtEnds(ends, { host, to });
    known.set(name, exits);
    return exits;
  };
}

function exitsAtEnds({ before, after }: Worlds, key: FlowKey): OutsideEnds {
  const isRouted = hasRoute(before, key);
  return {
    before: judgeExits(before, key),
    after: [...new Set(after.flatMap((world) => judgeExits(world, key)))],
    losesRoute: isRouted && !after.every((world) => hasRoute(world, key)),
    getsFiltered: isRouted && after.some((world) => isFilteredOut(world, key)) && !isFilteredOut(before, key),
  };
}

function hasRoute(world: World, { host, to }: FlowKey): boolean {
  const state = world.hosts[host]?.stages[0];
  const asked = { source: ipv4(0), destination: to, incoming: null, outgoing: null };
  return state !== undefined && lookupRoute(state, { ...asked, pick: ([first]) => first }).kind === "found";
}
