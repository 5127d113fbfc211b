import { applyOperation, type Host, type Operation } from "#model/index.js";
import type { HostChange } from "#plan/search/index.js";

const TRIED = new WeakMap<Operation, readonly Host[]>();

/** Returns the operations, and keeps their stages for one `replay`. Single commands are not kept: a host may have thousands. */
export function noteStages({
  operations,
  stages,
}: Pick<HostChange, "operations" | "stages">): readonly Operation[] {
  if (operations.length > 1)
    for (const [at, operation] of operations.entries()) TRIED.set(operation, stages.slice(at, at + 2));
  return operations;
}

/** The host after an operation, or null if the kernel refuses it. */
export function replay(host: Host, operation: Operation): Host | null {
  const [from, to] = TRIED.get(operation) ?? [];
  TRIED.delete(operation);
  if (from === host && to !== undefined) return to;
  const next = applyOperation(host, operation);
  return next.ok ? next.value : null;
}
