import type { Host, HostId, Snapshot, StagedHost } from "#model/index.js";
import { buildRelation } from "#plan/proof/index.js";
import { buildSnapshotWorld, buildWorld, type World } from "#simulate/dataplane/index.js";
import type { ChangeToRate } from "./change-to-rate.js";
import type { BothEnds } from "./evaluate-at-end.js";
import { holdsTheSame } from "./reach/same-host.js";

/** The hosts whose last stage equals the target. */
export function findReached(staged: readonly StagedHost[], after: Snapshot): ReadonlySet<HostId> {
  const reached = staged.filter(({ id, stages }) => holdsTheSame(stages.at(-1), after.hosts.get(id)));
  return new Set(reached.map(({ id }) => id));
}

/** The worlds in which flows are evaluated before and after a change. `reaches` is what `findReached` gave. */
export function buildEnds(
  staged: readonly StagedHost[],
  change: ChangeToRate,
  reaches: ReadonlySet<HostId>,
): BothEnds {
  const {
    before: { segments },
    after,
    target: rewired,
  } = change;
  const only = (pick: (host: StagedHost) => Host | undefined): World =>
    buildWorld(
      staged.map((host) => ({ id: host.id, stages: [pick(host)].filter((one) => one !== undefined) })),
      segments,
    );
  const relation = buildRelation(staged, segments);
  const isReached = reaches.size === staged.length;
  const end = only(({ stages }) => stages.at(-1));
  const target = isReached ? [] : [only(({ id, stages }) => after.hosts.get(id) ?? stages.at(-1))];
  const isRewired = rewired !== undefined && rewired.segments !== after.segments;
  const evaluated = isRewired ? [buildSnapshotWorld(inOrderOf(staged, rewired))] : target;
  return { relation, before: only(({ stages }) => stages[0]), after: [end, ...evaluated] };
}

/** A snapshot's hosts in the order of the change. Wiring parts come after them and are not included. */
function inOrderOf(staged: readonly StagedHost[], { hosts, segments }: Snapshot): Snapshot {
  const ordered = staged.flatMap(({ id }) => hosts.get(id) ?? []);
  return { hosts: new Map(ordered.map((host) => [host.id, host])), segments };
}
