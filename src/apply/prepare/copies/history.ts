import { groupBy, grouped, type HostId } from "#model/index.js";
import { type CopyLine, parseLines } from "./lines.js";

/** A run as the fleet's history lists it. */
export type RunBrief = CopyLine<"brief">;

/**
 * Joins what the hosts list of a fleet's runs, oldest first. Most hosts decide what a run was. Among them, the one that has heard of it
 * last tells its state, since the others may have been down.
 */
export function joinHistory(listings: ReadonlyMap<HostId, string>, fleet: string): readonly RunBrief[] {
  const lastOfEach = [...listings.values()].flatMap((text) => [
    ...new Map(parseLines("brief", text).map((brief) => [brief.runId, brief])).values(),
  ]);
  const byRun = groupBy(
    lastOfEach.filter((brief) => brief.fleet === fleet),
    ({ runId }) => runId,
  );
  return [...byRun.values()]
    .flatMap((briefs) => {
      const versions = grouped(briefs, (brief) =>
        JSON.stringify({ ...brief, seq: 0, turn: 0, controller: "", state: "" }),
      );
      const [most = []] = versions.toSorted((a, b) => b.length - a.length);
      return most.toSorted(byProgress).slice(-1);
    })
    .sort((a, b) => (a.runId < b.runId ? -1 : 1));
}

/** Orders places in a run's journal. A later controller overrides an earlier one, however much that has written. */
function byProgress(a: RunBrief, b: RunBrief): number {
  return a.turn - b.turn || a.seq - b.seq;
}
