import { cached, type Flow, type StagedHost } from "#model/index.js";
import type { Foreseen } from "#plan/proof/index.js";
import type { Foresee } from "#plan/search/index.js";
import {
  buildChooser,
  buildWorld,
  packetsOf,
  startWalk,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";
import { followHost } from "./moving-hosts.js";
import type { RatedChange } from "./rate-flows.js";

/** The number of senders walked per address. If a router joins the old and new networks, no sender loses its path. */
const MAX_TRIES = 4;

/**
 * For each address that a host gives up, finds one other host that cannot reach it until it has its own new address. That is enough to
 * make the search add everywhere before it removes; otherwise each non-equivalent host would cost one counterexample. This is only a
 * hint and proves nothing.
 */
export function foreseeMoves(
  rated: RatedChange,
  { whole, segments, demandOf }: Parameters<Foresee>[0],
): readonly Foreseen[] {
  if (rated.moves.byOldIp.size === 0) return [];
  const world = buildWorld(whole, segments, []);
  const waiting = whole.flatMap(findWaiting);
  const known = new Map<string, boolean>();
  return [...rated.moves.byOldIp.values()].flatMap(({ host, oldIp }) => {
    const stages = whole[world.indexOf.get(host) ?? -1]?.stages ?? [];
    const from = stages.findLastIndex(({ addresses }) => addresses.some(({ ip }) => ip === oldIp)) + 1;
    if (from >= stages.length) return [];
    const gone = { host, from, to: stages.length - 1 };
    let tries = 0;
    const sender = waiting.find((early) => {
      if (tries >= MAX_TRIES) return false;
      const flow = followHost(rated, { from: early.host, to: oldIp })?.flow;
      if (flow === undefined || demandOf(flow) !== "delivered") return false;
      tries += 1;
      const kind = [
        rated.labels.get(early.host),
        early.to,
        rated.labels.get(host),
        from,
        early.host === host,
      ];
      return cached(known, kind.join(), () => isLostIn(world, flow, [early, gone]));
    });
    return sender === undefined ? [] : [[sender, gone]];
  });
}

/** A host's stages before it has a new address; empty if it gets none. */
function findWaiting({ id, stages }: StagedHost): Foreseen {
  const old = new Set(stages[0]?.addresses.map(({ ip }) => ip));
  const first = stages.findIndex(({ addresses }) => addresses.some(({ ip }) => !old.has(ip)));
  return first < 1 ? [] : [{ host: id, from: 0, to: first - 1 }];
}

/** With these hosts at the start of their ranges, and all others as they are now. */
function isLostIn(world: World, flow: Flow, ranges: Foreseen): boolean {
  const walk = startWalk(world, buildChooser(), false);
  for (const { host, from } of ranges) walk.stageOf[world.indexOf.get(host) ?? 0] = from;
  const key = { host: world.indexOf.get(flow.from) ?? 0, to: flow.to, ...packetsOf(flow) };
  return walkFlow(walk, key).verdict !== "delivered";
}
