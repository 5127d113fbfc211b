import { applyAll, type HostId, isRestart, type Operation } from "#model/index.js";
import { nodeMovesOf } from "#model/nodes/index.js";
import type { HostChange, Phase, PlacedTemporarySetting } from "#plan/search/index.js";
import type { OrderedPart } from "./split-change.js";

/**
 * One order for the whole change: the phases of each part follow those of the part before. It is not proved yet, since hosts may still
 * remember neighbours from an earlier part.
 *
 * @returns null if the parts cannot be one run, because a node would move before its last restart.
 */
export function joinParts(parts: readonly OrderedPart[]): OrderedPart | null {
  const [first, last] = [parts[0], parts.at(-1)];
  // A node takes up its new files at its last restart, so the restarts of earlier parts keep the old ones. A node that
  // moved in one of those parts would restart with files that still have its old address.
  const withFiles = parts.findLastIndex(({ changes }) => changes.some(restarts));
  if (!first || !last || parts.slice(0, Math.max(0, withFiles)).some(movesNode)) return null;
  const { before } = first;
  const joined = new Map<HostId, HostChange>();
  const phases: Phase[] = [];
  for (const [index, part] of parts.entries()) {
    const done = (host: HostId): number => joined.get(host)?.operations.length ?? 0;
    for (const { steps } of part.phases)
      phases.push({
        steps: steps.map(({ host, fromStage, toStage }) => ({
          host,
          fromStage: done(host) + fromStage,
          toStage: done(host) + toStage,
        })),
      });
    for (const change of part.changes) {
      const { host } = change;
      const earlier = joined.get(host) ?? {
        host,
        operations: [],
        stages: [before.hosts.get(host) ?? []].flat(),
      };
      const whole = append(earlier, index < withFiles ? withOldFiles(change) : change);
      if (whole === null) return null;
      joined.set(host, whole);
    }
  }
  const changes = [...before.hosts.keys()].flatMap((host) => joined.get(host) ?? []);
  return {
    before,
    after: last.after,
    changes,
    phases,
    attempts: parts.reduce((sum, { attempts }) => sum + attempts, 0),
  };
}

function restarts({ operations }: HostChange): boolean {
  return operations.some(isRestart);
}

function movesNode({ changes }: OrderedPart): boolean {
  return changes.some(
    ({ stages }) =>
      nodeMovesOf(stages[0], stages.at(-1)).length > 0 || stages[0]?.etcdPeer !== stages.at(-1)?.etcdPeer,
  );
}

/** A node's new files may name addresses that exist only after a later part. */
function withOldFiles(change: HostChange): HostChange {
  const mark = (operation: Operation): Operation =>
    operation.kind === "owner-acts" && operation.isRestart ? { ...operation, keepsFiles: true } : operation;
  return { ...change, operations: change.operations.map(mark) };
}

/** null if the kernel refuses a command. */
function append(earlier: HostChange, later: HostChange): HostChange | null {
  const start = earlier.stages.at(-1);
  const stages = start && applyAll(start, later.operations);
  if (!stages) return null;
  const by = earlier.operations.length;
  const shift = ({ made, unmade, ...setting }: PlacedTemporarySetting): PlacedTemporarySetting => ({
    ...setting,
    made: { from: made.from + by, to: made.to + by },
    unmade: { from: unmade.from + by, to: unmade.to + by },
  });
  const helpers = [...(earlier.helpers ?? []), ...(later.helpers ?? []).map(shift)];
  return {
    host: earlier.host,
    operations: [...earlier.operations, ...later.operations],
    stages: [...earlier.stages, ...stages],
    ...(helpers.length > 0 && { helpers }),
  };
}
