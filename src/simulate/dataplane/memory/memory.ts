import type { Recollection, Segment, StagedHost } from "#model/index.js";
import { collectAges } from "./ages.js";
import { buildClaims } from "./claims.js";
import { buildPastLayer2 } from "./past-layer2.js";
import { recallNeighbours } from "./recall-neighbours.js";
import { recallRedirects } from "./recall-redirects.js";
import type { AskedNeighbour, AskedNextHop, Known, Recalled, StageOf } from "./recollection.js";

/**
 * Entries that a host may have in the current state but could not learn in it; none if nothing relevant has changed. `impossible` means
 * that one of the given entries cannot exist in this state.
 */
export interface Memory {
  readonly neighbours: (asked: AskedNeighbour, stageOf: StageOf) => Recalled;
  readonly redirects: (asked: AskedNextHop, stageOf: StageOf) => Recalled;
  /** Given entries are always present; others may or may not be. */
  readonly isGiven: boolean;
  /** The number, over the whole change, of the first stage that a host of the world may be in. */
  readonly base: readonly number[];
}

/** What the hosts of a world may remember; null if none has a history. */
export function buildMemory(
  staged: readonly StagedHost[],
  segments: readonly Segment[],
  only: readonly Recollection[] | null = null,
): Memory | null {
  const hasPast = staged.some(({ way, stages }) => way !== undefined && way.left.length + stages.length > 1);
  if (only === null ? !hasPast : only.length === 0) return null;
  const ages = collectAges(staged);
  const past = buildPastLayer2(ages, segments);
  const known: Known = { ages, past, claims: buildClaims(ages, past), only };
  return {
    neighbours: (asked, stageOf) => recallNeighbours(known, asked, stageOf),
    redirects: (asked, stageOf) => recallRedirects(known, asked, stageOf),
    isGiven: only !== null,
    base: ages.base,
  };
}
