import { findMisfits, type Misfit, type ReadyPlan, withComparedIpv6 } from "#apply/prepare/index.js";
import { collectSnapshot, readCollected } from "#hosts/collect/index.js";
import { type LabPlaces, labList, labReach } from "#hosts/lab/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { need, type Snapshot } from "#model/index.js";
import { changesIpv6, guardedStepsOf } from "#plan/file/index.js";
import { withoutUnstatedWay } from "#simulate/boot/index.js";
import { findFileMisfits, readGuardedFiles } from "./guarded-files.js";
import type { ReplicaState } from "./rehearsal.js";

/** Determines whether a replica is in the start or the target state. `isDone` decides only if the two cannot be told apart. */
export type EvaluateReplica = (isDone: boolean) => Promise<ReplicaState>;

/** Call this before the run: it notes the files that the plan has not read. Powered-off hosts are checked when they come back. */
export async function observeReplica(
  name: string,
  places: LabPlaces,
  ready: ReadyPlan,
): Promise<EvaluateReplica> {
  const { plan, states } = ready;
  const onLab = <T>(work: (sessionOf: SessionOf) => Promise<T>): Promise<T> => {
    const reach = labReach(name, places);
    return work((host) => reach.open(host, "probe")).finally(reach.close);
  };
  const oldFiles = await onLab((sessionOf) => readGuardedFiles(plan, sessionOf));
  const [before] = states;
  const hosts = [...before.hosts.keys()];
  const guarded = guardedStepsOf(plan).map(({ host }) => host);
  return (isDone) =>
    onLab(async (sessionOf) => {
      const collected = await collectSnapshot({ sessionOf, hosts, segments: before.segments });
      const files = await readGuardedFiles(plan, sessionOf);
      const running = new Set(labList(places).find((lab) => lab.name === name)?.running);
      const absent = hosts.filter((host) => !running.has(host));
      const { snapshot } = need(readCollected(collected, ""));
      const inKernel = (state: Snapshot): readonly Misfit[] =>
        findMisfits(
          snapshot,
          asBuilt(withComparedIpv6(ready, state), absent),
          NONE,
          changesIpv6(ready) ? states : [],
        );
      const fromOld = [...inKernel(before), ...findFileMisfits(plan, files, oldFiles)];
      const fromNew = [
        ...except(inKernel(states.at(-1) ?? before), guarded),
        ...findFileMisfits(plan, files),
      ];
      return { ...decide(except(fromOld, absent), except(fromNew, absent), isDone), absent };
    });
}

/** Virtual addresses never move in a replica, because nothing runs there to move them. */
const NONE: ReadonlySet<never> = new Set();

/** A replica's devices have only the routes that were declared. */
function asBuilt(state: Snapshot, absent: readonly string[]): Snapshot {
  const powered = [...state.hosts].filter(([id]) => !absent.includes(id));
  return { ...state, hosts: new Map(powered.map(([id, host]) => [id, withoutUnstatedWay(host)])) };
}

function except(misfits: readonly Misfit[], hosts: readonly string[]): readonly Misfit[] {
  return misfits.filter(({ host }) => !hosts.includes(host));
}

function decide(
  fromOld: readonly Misfit[],
  fromNew: readonly Misfit[],
  isDone: boolean,
): Omit<ReplicaState, "absent"> {
  const [isOld, isNew] = [fromOld.length === 0, fromNew.length === 0];
  if (isNew && (isDone || !isOld)) return { whole: "new", strange: [] };
  if (isOld) return { whole: "old", strange: [] };
  const isNotNew = new Set(fromNew.map(({ host }) => host));
  return { whole: "neither", strange: fromOld.filter(({ host }) => isNotNew.has(host)) };
}
