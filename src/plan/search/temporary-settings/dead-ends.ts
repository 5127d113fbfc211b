import type { HostId } from "#model/index.js";
import type { HostChange } from "../phases/plan.js";
import { stagesOf } from "./fix.js";
import { operationName } from "./scaffold.js";
import type { WalkedCounterexample } from "./temporary-setting-search.js";

/**
 * A stage of one host that breaks a flow whatever the other hosts do. It is named by the commands that have run, in any order, so it is
 * recognised in every other order of that host.
 */
export interface DeadEnd {
  readonly host: HostId;
  readonly done: ReadonlySet<string>;
}

/** The dead end that a contradiction shows; null if it takes several hosts, or something in a cache. */
export function findDeadEnd(
  changes: readonly HostChange[],
  [witness, ...others]: readonly WalkedCounterexample[],
): DeadEnd | null {
  if (witness === undefined || others.length + witness.memories.length > 0) return null;
  const named = new Set([...witness.stages.map(({ host }) => host), ...witness.conditions]);
  const [own, ...more] = [...stagesOf(changes, witness)].filter(([{ host }]) => named.has(host));
  if (own === undefined || more.length > 0) return null;
  const [{ host, operations }, stage] = own;
  return { host, done: new Set(operations.slice(0, stage).map(operationName)) };
}

/** Whether these changes take the host through the dead end. */
export function passes(changes: readonly HostChange[], { host, done }: DeadEnd): boolean {
  const operations = changes.find((change) => change.host === host)?.operations ?? [];
  return operations.slice(0, done.size).every((operation) => done.has(operationName(operation)));
}
