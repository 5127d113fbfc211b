import type { PersistItem, RunPolicy } from "#apply/engine/index.js";
import { holdsTarget } from "#model/difference/index.js";
import {
  type ConfigurationTree,
  err,
  type Failure,
  type Host,
  type HostId,
  hostId,
  ok,
  type Result,
} from "#model/index.js";
import { guardedStepsOf, provedFilesOf, switchesSystem } from "#plan/file/index.js";
import { drivenUnitOf, lastRestartOf, needsNoFiles } from "#plan/steps/index.js";
import { touchesNodes } from "./cluster-batches.js";
import { findGatewayCheck } from "./lease-commands.js";
import { isOfPerson } from "./manual-steps.js";
import { say } from "./messages.js";
import { needsSystem, persistItems } from "./persist-items.js";
import { DEFAULT_POLICY } from "./policy.js";
import type { ReadyPlan } from "./ready-plan.js";

/** What is needed besides the plan to say what is written. */
export interface WriteRequest {
  readonly policy: Partial<RunPolicy>;
  /** The file tree of the new configuration; not opened if there is nothing to write. null leaves the texts empty. */
  readonly openTree: () => Result<ConfigurationTree | null, Failure>;
  readonly systems: ReadonlyMap<string, string>;
}

/** What is written, by host. */
export type Persist = ReadonlyMap<HostId, readonly PersistItem[]>;

function changedHosts({ steps }: ReadyPlan): readonly HostId[] {
  return steps.flat().map(({ host }) => host);
}

/** Hosts whose guarded step activates and writes their new system. */
function switchedHosts({ plan }: ReadyPlan): readonly HostId[] {
  return guardedStepsOf(plan).flatMap((step) => (switchesSystem(step) ? [hostId(step.host)] : []));
}

/** What is written to each host. A host whose network changes permanently without a matching file change is refused. */
export function findPersist(ready: ReadyPlan, request: WriteRequest): Result<Persist, Failure> {
  if ((request.policy.persist ?? DEFAULT_POLICY.persist) === "never")
    return touchesNodes(ready) ? err(say.noTrial()) : ok(new Map());
  const files = provedFilesOf(ready.plan);
  // Such a fix returns hosts to what their files already say.
  if (ready.plan.fix !== undefined && ready.plan.files.length === 0) return ok(new Map());
  const unwritable = findUnwritable(ready, request);
  if (unwritable !== null) return err(unwritable);
  const isIdle = ready.phases.length === 0 || files.length === 0;
  const tree = isIdle ? null : request.openTree();
  if (tree === null) return ok(new Map());
  return tree.ok ? itemsByHost(ready, tree.value, request.systems) : tree;
}

/** The items of the files that proved steps write. Without a tree, their texts stay empty. */
export function itemsByHost(
  ready: ReadyPlan,
  tree: ConfigurationTree | null,
  systems: WriteRequest["systems"],
): Result<Persist, Failure> {
  const files = provedFilesOf(ready.plan);
  const persist = new Map<HostId, readonly PersistItem[]>();
  const changed = new Set(changedHosts(ready));
  const switched = new Set(switchedHosts(ready));
  for (const host of new Set(files.map((file) => hostId(file.host)))) {
    const own = files.filter((file) => file.host === host);
    // A system is required only if the network changes: other content of the modules is not Pointsman's to roll out.
    const system = changed.has(host) && !switched.has(host) ? (systems.get(host) ?? null) : null;
    const items = persistItems({
      host,
      files: own,
      keepsSystem: !changed.has(host),
      tree,
      system,
      restarts: restartsByItself(ready, host),
    });
    if (!items.ok) return items;
    persist.set(host, items.value);
  }
  return ok(persist);
}

/** Hosts with no known way to write the change to disk. */
function findUnwritable(ready: ReadyPlan, { systems }: WriteRequest): Failure | null {
  const { plan, changes, states } = ready;
  const filesOf = (host: HostId): typeof plan.files => plan.files.filter((file) => file.host === host);
  const unwritten = [...changes].filter(
    ([host, change]) =>
      !isOfPerson(states[0], host) &&
      changesForGood(change.stages) &&
      !needsNoFiles(change) &&
      filesOf(host).length === 0 &&
      findGatewayCheck(change.stages) === null,
  );
  if (unwritten.length > 0) return say.nothingToWrite(unwritten.map(([host]) => host));
  const unbuilt = findUnbuilt(ready, systems);
  return unbuilt.length > 0 ? say.systemsMissing(unbuilt) : null;
}

/** Hosts whose change can only be written by a NixOS system that was not given. */
export function findUnbuilt(ready: ReadyPlan, systems: ReadonlyMap<string, string>): readonly HostId[] {
  return [...new Set([...changedHosts(ready), ...switchedHosts(ready)])].filter(
    (host) => !systems.has(host) && needsSystem(ready.plan.files.filter((file) => file.host === host)),
  );
}

function changesForGood(stages: readonly Host[]): boolean {
  const [first, last] = [stages[0], stages.at(-1)];
  return first !== undefined && last !== undefined && !holdsTarget(first, last);
}

function restartsByItself({ changes }: ReadyPlan, host: HostId): boolean {
  const change = changes.get(host);
  return change !== undefined && drivenUnitOf(change) !== null && lastRestartOf(change) > 0;
}
