import { holdsTarget } from "#model/difference/index.js";
import { applyAll, isRestart, memoized, type Operation } from "#model/index.js";
import type { HostChange } from "../phases/plan.js";

/**
 * Reorders the change of a stopped member: etcd gets both URLs, all commands run, and then the member starts. The gate after each start
 * thus sees the target network, not one in which an old address still attracts packets. Returns the input if the kernel would reach a
 * different final state.
 */
export const startLast = memoized((change: HostChange): HostChange => arrange(change));

function arrange(change: HostChange): HostChange {
  const { operations, helpers = [] } = change;
  if (!operations.some(isStart)) return change;
  const from = Math.max(0, ...helpers.map(({ made }) => made.to));
  const to = Math.min(operations.length, ...helpers.map(({ unmade }) => unmade.from));
  const sorted = operations.slice(from, to).toSorted((a, b) => rankOf(a) - rankOf(b));
  const all = [...operations.slice(0, from), ...sorted, ...operations.slice(to)];
  if (all.every((operation, index) => operation === operations[index])) return change;
  // An address that is removed before the start need not be moved last. Temporary settings are positioned by index.
  const fewer =
    helpers.length > 0
      ? null
      : carryOut(
          change,
          all.filter(({ kind }) => kind !== "address-last"),
        );
  return fewer ?? carryOut(change, all) ?? change;
}

function isStart(operation: Operation): boolean {
  return isRestart(operation) && operation.kind !== "etcd-certificates" && operation.kind !== "etcd-peer";
}

function rankOf(operation: Operation): number {
  if (operation.kind === "etcd-certificates") return 0;
  if (operation.kind === "etcd-urls") return operation.names === "both" ? 1 : 4;
  return isStart(operation) ? 3 : 2;
}

function carryOut(change: HostChange, operations: readonly Operation[]): HostChange | null {
  const [first, end] = [change.stages[0], change.stages.at(-1)];
  if (first === undefined || end === undefined) return null;
  const later = applyAll(first, operations);
  if (later === null) return null;
  const stages = [first, ...later];
  const last = stages.at(-1) ?? first;
  const order = ({ addresses }: typeof last): string =>
    addresses.map(({ link, ip }) => `${link} ${ip}`).join();
  const isSame = order(last) === order(end) && holdsTarget(last, end);
  return isSame ? { ...change, operations, stages } : null;
}
