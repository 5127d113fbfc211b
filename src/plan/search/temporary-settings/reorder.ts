import { applyInAnyOrder, holdsTarget } from "#model/difference/index.js";
import { bareOperation, isSameList, type Operation } from "#model/index.js";
import type { HostChange } from "../phases/plan.js";
import { heldUntil, operationName } from "./scaffold.js";

/**
 * A way to reorder a host's commands, such as "add all routes before the first address". It names no interface or address, so it can be
 * made on any host that has such commands.
 */
export interface CommandMove {
  readonly moved: CommandPlace;
  readonly side: "before" | "after";
  readonly anchor: CommandPlace;
}

/** The commands of one kind: all of them, or the one with this index among them. */
interface CommandPlace {
  readonly kind: string;
  readonly index: number | "all";
}

/** A host with hundreds of routes has too many pairs of commands. The moves of whole kinds come first, so they are never cut. */
const MAX_MOVES = 200;

/**
 * The moves that avoid a stage of a host: later commands go before the one that led to it, or earlier ones wait for a later one. Moves
 * of all commands of a kind come first, since a reason that holds for one route mostly holds for the next.
 */
export function proposeMoves(change: HostChange, stage: number): readonly CommandMove[] {
  const { first, operations } = listOwnOperations(change);
  const places = placesOf(operations);
  const [done, open] = [places.slice(0, Math.max(0, stage - first)), places.slice(stage - first)];
  const last = done.at(-1);
  if (last === undefined || open.length === 0) return [];
  const between = (earlier: readonly CommandPlace[], later: readonly CommandPlace[]): CommandMove[] => [
    ...later.map((moved) => ({ moved, side: "before", anchor: last }) as const),
    ...earlier.flatMap((moved) => later.map((anchor) => ({ moved, side: "after", anchor }) as const)),
  ];
  const singles = between(done.slice(-MAX_MOVES), open.slice(0, MAX_MOVES));
  return [...between(kindsOf(done), kindsOf(open)), ...singles].slice(0, MAX_MOVES);
}

/**
 * The names of a host's operations after a move. If all commands of a kind move, those that the kernel refuses in their new place
 * wait until it accepts them.
 *
 * @returns null if the order stays the same, or the host would not reach its target.
 */
export function makeMove(change: HostChange, { moved, side, anchor }: CommandMove): readonly string[] | null {
  const { first, operations } = listOwnOperations(change);
  const places = placesOf(operations);
  const isAnchor = places.map((place) => isAt(place, anchor));
  if (!isAnchor.includes(true)) return null;
  const cut = side === "before" ? isAnchor.indexOf(true) : isAnchor.lastIndexOf(true) + 1;
  const isMoved = places.map((place, at) => {
    const isOnOtherSide = side === "before" ? at >= cut : at < cut;
    return isOnOtherSide && isAt(place, moved) && !isAnchor[at];
  });
  const desired = [
    ...operations.filter((_, at) => at < cut && !isMoved[at]),
    ...operations.filter((_, at) => isMoved[at]),
    ...operations.filter((_, at) => at >= cut && !isMoved[at]),
  ];
  const [start, end] = [change.stages[first], change.stages[first + operations.length]];
  if (start === undefined || end === undefined) return null;
  const made = applyInAnyOrder(start, desired);
  const isAccepted = moved.index === "all" ? made.waiting.length === 0 : isSameList(made.operations, desired);
  if (!isAccepted || isSameList(made.operations, operations)) return null;
  return holdsTarget(made.stages.at(-1) ?? start, end) ? made.operations.map(operationName) : null;
}

/** The kinds of a host's commands, as a key. Hosts with the same key mostly meet the same obstacles. */
export function describeCommands({ operations }: HostChange): string {
  return [...new Set(operations.map(kindOf))].sort().join();
}

/** The operations between those that add and remove the temporary settings. */
function listOwnOperations(change: HostChange): { first: number; operations: readonly Operation[] } {
  const first = Math.max(0, ...(change.helpers ?? []).map(({ made }) => made.to));
  return { first, operations: change.operations.slice(first, heldUntil(change)) };
}

function placesOf(operations: readonly Operation[]): readonly CommandPlace[] {
  const counts = new Map<string, number>();
  return operations.map(kindOf).map((kind) => {
    const index = counts.get(kind) ?? 0;
    counts.set(kind, index + 1);
    return { kind, index };
  });
}

function kindOf(operation: Operation): string {
  return operation.kind === "ipv6" ? `ipv6 ${bareOperation(operation).kind}` : operation.kind;
}

function kindsOf(places: readonly CommandPlace[]): readonly CommandPlace[] {
  return [...new Set(places.map(({ kind }) => kind))].map((kind) => ({ kind, index: "all" }));
}

function isAt({ kind, index }: CommandPlace, wanted: CommandPlace): boolean {
  return kind === wanted.kind && (wanted.index === "all" || wanted.index === index);
}
