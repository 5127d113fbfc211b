import { type Ip, ipv4 } from "#model/ip/index.js";
import { type FlowKey, MAX_HOPS, type Place } from "#simulate/dataplane/index.js";
import type { Graphs } from "./graphs.js";
import { profileOf, type Router } from "./router.js";
import type { Trail } from "./trail.js";
import { type Exit, type Treatment, treatmentOf } from "./treatment.js";

/** A host in an inclusive range of consecutive stages that treat a packet the same. */
export interface Passage {
  readonly host: number;
  readonly from: number;
  readonly to: number;
}

/**
 * For each way in which a sender treats a request, finds the shortest paths that loop or end in failure. Only hops with a single
 * outcome are followed, so a path depends only on each host's own stage.
 */
export function findBadWays(
  { graphs }: Trail,
  { host, to }: FlowKey,
  isBadEnd: (host: number) => boolean,
): readonly (readonly Passage[])[] {
  const sender = graphs.routers[host];
  if (sender === undefined) return [];
  return passagesOf(sender, [to]).flatMap(({ passage, treatment }) =>
    treatment.exits.flatMap((exit) => {
      const search = { graphs, to, source: exit.source, isBadEnd, seen: new Set<string>() };
      let level = leave(search, [passage], exit, exit.source);
      for (let hops = 1; hops < MAX_HOPS && level.length > 0; hops += 1) {
        const bad = level.filter(({ at }) => at === null);
        if (bad.length > 0) return bad.map(({ way }) => way);
        level = level.flatMap((path) => goOn(search, path));
      }
      return [];
    }),
  );
}

interface Search {
  readonly graphs: Graphs;
  readonly to: Ip;
  readonly source: Ip;
  readonly isBadEnd: (host: number) => boolean;
  /** The passages already expanded. */
  readonly seen: Set<string>;
}

/** The hosts that a packet has passed, and where it arrives; null if it has failed. */
interface Path {
  readonly way: readonly Passage[];
  readonly at: Place | null;
}

function goOn(search: Search, { way, at }: Path): readonly Path[] {
  const router = at === null ? undefined : search.graphs.routers[at.host];
  if (at === null || router === undefined) return [];
  return passagesOf(router, [search.to, search.source]).flatMap(({ passage, treatment }) => {
    const stage = router.stages[passage.from];
    const name = `${at.host} ${passage.from}`;
    if (stage === undefined || search.seen.has(name)) return [];
    search.seen.add(name);
    const longer = [...way, passage];
    const isRefused = treatmentOf(stage, search.source).refusing.includes(at.link);
    const isStopped = treatment.kind === "out" && stage.linkByName.get(at.link)?.forwards !== true;
    if (isRefused || isStopped || treatment.kind === "drop") return end(search, longer);
    return treatment.exits.flatMap((exit) => leave(search, longer, exit, ipv4(0)));
  });
}

function leave(search: Search, way: readonly Passage[], exit: Exit, source: Ip): readonly Path[] {
  const router = search.graphs.routers[way.at(-1)?.host ?? -1];
  const crossed = router && search.graphs.crossingOf(router, exit, source).crossed;
  if (crossed === undefined || crossed.isOdd || crossed.isDecidedBy !== null) return [];
  const [at] = crossed.landings;
  if (at === undefined) return end(search, way);
  // The sender treats a returning packet as a martian.
  if (at.host === way[0]?.host) return search.isBadEnd(at.host) ? [{ way, at: null }] : [];
  return [{ way, at: way.some(({ host }) => host === at.host) ? null : at }];
}

function end({ isBadEnd }: Search, way: readonly Passage[]): readonly Path[] {
  return isBadEnd(way.at(-1)?.host ?? -1) ? [{ way, at: null }] : [];
}

interface Treated {
  readonly passage: Passage;
  /** For the first address. */
  readonly treatment: Treatment;
}

/** The runs of stages that give the same treatment to packets to one address, and to packets from another. */
function passagesOf({ host, stages }: Router, [to, source]: readonly [Ip, Ip?]): readonly Treated[] {
  const names = stages.map((stage) => {
    const refusing = source === undefined ? [] : treatmentOf(stage, source).refusing;
    return `${treatmentOf(stage, to).name}\n${refusing}\n${profileOf(stage)}`;
  });
  return stages.flatMap((stage, from) => {
    if (names[from] === names[from - 1]) return [];
    const next = names.findIndex((name, at) => at > from && name !== names[from]);
    const passage = { host, from, to: (next < 0 ? stages.length : next) - 1 };
    return [{ passage, treatment: treatmentOf(stage, to) }];
  });
}
