import {
  applyOperation,
  type Host,
  type Operation,
  ownedPart,
  plannedPodMtu,
  withOwnedPart,
} from "#model/index.js";
import { withMacsOf } from "./known-macs.js";
import { listOperations } from "./list-operations.js";
import { areOwnersTold, ownerOperations } from "./owner-operations.js";
import { changesOfUnknownVlans } from "./port-vlans.js";
import { precedesRebinding } from "./rebinding.js";
import { describeDifference, holdsTarget } from "./sameness.js";
import { findRouteCommand } from "./single-route.js";
import { changesOfVrfs } from "./vrf-changes.js";

/** The operations that turn one host into another, with every intermediate state. */
export type Difference =
  | { readonly kind: "found"; readonly operations: readonly Operation[]; readonly stages: readonly Host[] }
  /** The kernel refuses what is left, whatever the order. */
  | { readonly kind: "not-found"; readonly remaining: readonly string[]; readonly refusal: string | null };

/** Side effects of one round (a deleted address takes routes with it) are fixed in the next. */
const MAX_ROUNDS = 6;

/**
 * Orders the difference between two states of a host make-before-break: additions, then replacements, then removals. Every operation is
 * tried on the kernel model; a refused one waits for the others. Parts that other software owns get no commands: that software acts
 * between make and break. The first stage is `before`; the last holds the same facts as `after`, whatever it took to get there.
 */
export function findDifference(before: Host, after: Host): Difference {
  const unplanned = [...changesOfVrfs(before, after), ...changesOfUnknownVlans(before, after)];
  if (unplanned.length > 0) return { kind: "not-found", remaining: unplanned, refusal: null };
  const command = findRouteCommand(before, after);
  const next = command && applyOperation(before, command);
  if (command && next?.ok && holdsTarget(next.value, after))
    return { kind: "found", operations: [command], stages: [before, next.value] };
  return findInRounds(before, after);
}

function findInRounds(before: Host, after: Host): Difference {
  const operations: Operation[] = [];
  const stages: Host[] = [before];
  let refusal: string | null = null;
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const state = stages.at(-1) ?? before;
    if (holdsTarget(state, after)) return { kind: "found", operations, stages };
    const made = goTowards(state, after);
    refusal = made.refusal;
    if (made.operations.length === 0) break;
    operations.push(...made.operations);
    stages.push(...made.stages);
  }
  const last = stages.at(-1) ?? before;
  const remaining = describeDifference(last, after);
  return remaining.length === 0
    ? { kind: "found", operations, stages }
    : { kind: "not-found", remaining, refusal };
}

/** One round: all additions, owner actions and removals that the kernel accepts. */
function goTowards(state: Host, after: Host): Made {
  if (!areOwnersTold(state, after)) {
    const { making, breaking } = listOperations(state, after);
    return applyInAnyOrder(state, [...making, ...breaking]);
  }
  const known = withMacsOf(state, after);
  // Pods never have a larger MTU than their node, so they shrink before it.
  if ((plannedPodMtu(after) ?? 0) < (plannedPodMtu(state) ?? 0))
    return applyInAnyOrder(state, ownerOperations(state, known));
  const target = withOwnedPart(known, ownedPart(state));
  const { making, breaking } = listOperations(state, target);
  if (ownerOperations(state, known).length === 0) return applyInAnyOrder(state, [...making, ...breaking]);
  const early = breaking.filter((removal) => precedesRebinding(removal, state, after));
  const made = applyInAnyOrder(state, [...making, ...early]);
  const between = made.stages.at(-1) ?? state;
  const acted = applyInAnyOrder(between, ownerOperations(between, withMacsOf(between, after)));
  const rest = applyInAnyOrder(acted.stages.at(-1) ?? between, [
    ...made.waiting,
    ...breaking.filter((removal) => !early.includes(removal)),
    ...acted.waiting,
  ]);
  return {
    ...rest,
    operations: [made, acted, rest].flatMap((each) => each.operations),
    stages: [made, acted, rest].flatMap((each) => each.stages),
  };
}

interface Made {
  readonly operations: readonly Operation[];
  readonly stages: readonly Host[];
  readonly refusal: string | null;
  /** Operations that the kernel has not accepted yet. */
  readonly waiting: readonly Operation[];
}

/** Repeatedly applies the first operation that the kernel accepts, until it accepts none of the rest. */
export function applyInAnyOrder(start: Host, desired: readonly Operation[]): Made {
  const operations: Operation[] = [];
  const stages: Host[] = [];
  const waiting = [...desired];
  let refusal: string | null = null;
  const take = (candidate: Operation): boolean => {
    const result = applyOperation(stages.at(-1) ?? start, candidate);
    if (result.ok) stages.push(result.value);
    else refusal = result.error.kernelMessage;
    return result.ok;
  };
  while (waiting.length > 0) {
    const taken = waiting.findIndex(take);
    if (taken < 0) return { operations, stages, refusal, waiting };
    operations.push(...waiting.splice(taken, 1));
  }
  return { operations, stages, refusal: null, waiting: [] };
}
