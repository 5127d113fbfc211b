import { awaitedBy, findDifference, findWay, holdsTarget, withLifetimes } from "#model/difference/index.js";
import { applyAll, type Host, type HostId, memoized, type Operation } from "#model/index.js";
import type { HostChange } from "../phases/plan.js";
import type { PlacedTemporarySetting, TemporaryProposal } from "../phases/temporary-setting.js";

/** One host's change, wrapped in temporary settings and optionally reordered. */
export interface Scaffold {
  readonly host: HostId;
  readonly before: Host;
  readonly after: Host;
  readonly helpers: readonly TemporaryProposal[];
  /** Operation names (`operationName`) in the desired order; null keeps the order of the difference. */
  readonly order: readonly string[] | null;
  /** The host's operations without temporary settings. The same addresses are checked for duplicates. */
  readonly plain?: readonly Operation[] | undefined;
}

/** A key made of all of an operation's fields except overlay rows. */
export const operationName = memoized((operation: Operation): string =>
  JSON.stringify(operation, (key, value: unknown) =>
    key === "source" || key === "nodes" ? undefined : value,
  ),
);

/**
 * Adds the temporary settings, moves the host to the target while keeping them, and removes them in reverse order.
 *
 * @returns null if the kernel refuses a setting at the start or the target, if one has no effect, or if removing them does not yield
 * the target.
 */
export function scaffold({ host, before, after, helpers, ...rest }: Scaffold): HostChange | null {
  const make = helpers.flatMap((temporarySetting) => temporarySetting.make);
  const made = applyAll(before, make);
  const held = holdAll(after, helpers);
  if (made === null || held === null) return null;
  const own = differenceInOrder(made.at(-1) ?? before, held.at(-1) ?? after, rest);
  if (own === null) return null;
  const unmakes = unmakeAll(own.stages.at(-1) ?? before, held);
  if (unmakes === null) return null;
  const operations = [...make, ...own.operations, ...unmakes.flat()];
  const stages = [before, ...made, ...own.stages.slice(1)];
  const whole = applyAll(stages.at(-1) ?? before, unmakes.flat());
  if (whole === null) return null;
  return {
    host,
    operations,
    stages: [...stages, ...whole],
    ...(helpers.length === 0
      ? {}
      : { helpers: place(host, { helpers, unmakes, ownEnd: make.length + own.operations.length }) }),
  };
}

/** The target with no temporary settings, with the first, with the first two, and so on; null if one is refused or has no effect. */
function holdAll(after: Host, temporarySettings: readonly TemporaryProposal[]): readonly Host[] | null {
  const held = [after];
  for (const { make } of temporarySettings) {
    const last = held.at(-1) ?? after;
    const next = applyAll(last, make)?.at(-1);
    if (next === undefined || holdsTarget(last, next)) return null;
    held.push(next);
  }
  return held;
}

function differenceInOrder(
  from: Host,
  to: Host,
  { order, plain = [] }: Pick<Scaffold, "order" | "plain">,
): Pick<HostChange, "operations" | "stages"> | null {
  const difference = withLifetimes(findWay(from, to), (ip) => plain.some((each) => awaitedBy(each) === ip));
  if (difference.kind === "not-found") return null;
  if (order === null) return difference;
  const operations = sortBy(difference.operations, order);
  if (operations === null) return difference;
  const stages = applyAll(from, operations);
  if (stages === null || !holdsTarget(stages.at(-1) ?? from, to)) return null;
  return { operations, stages: [from, ...stages] };
}

/** Sorts the operations in the order of the names; null if the names do not match them. */
function sortBy(operations: readonly Operation[], order: readonly string[]): readonly Operation[] | null {
  const rest = operations.map((operation) => ({ operation, name: operationName(operation) }));
  const sorted = order.flatMap((name) => {
    const at = rest.findIndex((each) => each.name === name);
    return at < 0 ? [] : rest.splice(at, 1);
  });
  return rest.length > 0 || sorted.length < order.length ? null : sorted.map(({ operation }) => operation);
}

/** The operations that remove each temporary setting, in reverse order. */
function unmakeAll(end: Host, held: readonly Host[]): readonly (readonly Operation[])[] | null {
  const unmakes: (readonly Operation[])[] = [];
  let state = end;
  for (const target of held.slice(0, -1).reverse()) {
    const back = findDifference(state, target);
    if (back.kind === "not-found") return null;
    unmakes.push(back.operations);
    state = back.stages.at(-1) ?? state;
  }
  return unmakes;
}

interface Placing {
  readonly helpers: readonly TemporaryProposal[];
  readonly unmakes: readonly (readonly Operation[])[];
  readonly ownEnd: number;
}

function place(host: HostId, { helpers, unmakes, ownEnd }: Placing): readonly PlacedTemporarySetting[] {
  let made = 0;
  const ends = [ownEnd];
  for (const unmake of unmakes) ends.push((ends.at(-1) ?? ownEnd) + unmake.length);
  return helpers.map(({ kind, make, why }, index) => {
    const back = helpers.length - 1 - index;
    const from = made;
    made += make.length;
    return {
      kind,
      host,
      why,
      make,
      unmake: unmakes[back] ?? [],
      made: { from, to: made },
      unmade: { from: ends[back] ?? ownEnd, to: ends[back + 1] ?? ownEnd },
    };
  });
}

/** How many of a host's operations precede the first removal of a temporary setting. */
export function heldUntil({ operations, helpers = [] }: HostChange): number {
  return Math.min(operations.length, ...helpers.map(({ unmade }) => unmade.from));
}
