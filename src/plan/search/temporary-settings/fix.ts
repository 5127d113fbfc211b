import type { Host, HostId, Segment } from "#model/index.js";
import { type Family, familyOf } from "#model/ip/index.js";
import type { HostChange } from "../phases/plan.js";
import type { TemporaryKind } from "../phases/temporary-setting.js";
import { type Addition, type BuildChanges, draftName, extend, type TemporaryDraft } from "./draft.js";
import { proposeLikewise, proposeTemporarySettings } from "./propose.js";
import { type CommandMove, makeMove, proposeMoves } from "./reorder.js";
import { operationName } from "./scaffold.js";
import type { TemporarySurroundings } from "./surroundings.js";
import type { AskFlow, FlowWalk, WalkedCounterexample } from "./temporary-setting-search.js";

/** The context for fixing a change; `left` counts the remaining walks. */
export interface Repair {
  readonly build: BuildChanges;
  readonly askFlow: AskFlow;
  readonly segments: readonly Segment[];
  readonly around: (family: Family) => TemporarySurroundings;
  /** null: only reorder the hosts' operations. */
  readonly kinds: readonly TemporaryKind[] | null;
  /** The hosts that share what is learnt about one of them, in a given scope. */
  readonly likeHosts: (host: HostId, scope: LessonScope) => readonly HostId[];
  readonly budget: { left: number };
}

/**
 * How widely a fix for one host is tried, widest first: on all hosts that run the same kinds of command, on those that the proof cannot
 * tell from it, or on that host alone. So the number of drafts depends on the kinds of host, and not on how many there are.
 */
const SCOPES = ["commands", "class", "host"] as const;

/** One of those scopes. */
export type LessonScope = (typeof SCOPES)[number];

/** A counterexample to a draft, with that draft's stages. */
export interface Broken {
  readonly draft: TemporaryDraft;
  readonly changes: readonly HostChange[];
  readonly witness: WalkedCounterexample;
}

interface Attempt {
  readonly draft: TemporaryDraft;
  /** The same, with its additions made on all hosts in a scope. */
  readonly whole: (scope: LessonScope) => TemporaryDraft;
  readonly walk: FlowWalk;
}

/**
 * Finds drafts with `depth` additions that eliminate the counterexample: its state is never reached, or its flow meets the requirement
 * there. Every addition but the last must have changed the walk. A draft may still break another flow, or this flow in another state.
 */
export function fix(repair: Repair, broken: Broken, depth: number): readonly TemporaryDraft[] {
  const seen = new Set<string>();
  let frontier: readonly Attempt[] = [
    { draft: broken.draft, whole: () => broken.draft, walk: broken.witness },
  ];
  for (let level = 1; level < depth; level += 1) {
    frontier = frontier.flatMap((attempt) =>
      tryAll(repair, broken, attempt, seen).flatMap(({ walk, ...tried }) =>
        walk === null || isSameWalk(walk, attempt.walk) || isStillTooBig(repair, walk, attempt.walk)
          ? []
          : [{ ...tried, walk }],
      ),
    );
  }
  const fixed = frontier.flatMap((attempt) =>
    tryAll(repair, broken, attempt, seen).filter(({ walk }) => walk === null),
  );
  return SCOPES.flatMap((scope) => fixed.map(({ whole }) => whole(scope)));
}

interface TriedAddition extends Omit<Attempt, "walk"> {
  readonly walk: FlowWalk | null;
}

function tryAll(
  repair: Repair,
  broken: Broken,
  attempt: Attempt,
  seen: Set<string>,
): readonly TriedAddition[] {
  return additionsOf(repair, broken, attempt).flatMap(({ own, whole }): readonly TriedAddition[] => {
    const addition = repair.budget.left > 0 ? own() : null;
    if (addition === null) return [];
    const draft = extend(attempt.draft, addition);
    const name = draftName(draft);
    if (seen.has(name) || draft === attempt.draft) return [];
    seen.add(name);
    repair.budget.left -= 1;
    const changes = repair.build(draft);
    if (changes === null) return [];
    const isPrevented = preventsLearning(addition, broken.witness);
    const walk = isPrevented ? null : walkUnder(repair, broken, changes);
    return [{ draft, whole: (scope) => extend(attempt.whole(scope), whole(scope)), walk }];
  });
}

interface Possible {
  /** For the counterexample's own host; null if it cannot be made there. */
  readonly own: () => Addition | null;
  readonly whole: (scope: LessonScope) => Addition;
}

function additionsOf(repair: Repair, { changes, witness }: Broken, { walk }: Attempt): readonly Possible[] {
  const { around, kinds, likeHosts } = repair;
  const known = new Map(changes.map((change) => [change.host, change]));
  const orders = [...stagesOf(changes, witness)].flatMap(([change, stage]) =>
    proposeMoves(change, stage).map(
      (move): Possible => ({
        own: () => moveOn([change], move),
        whole: (scope) => {
          const others = likeHosts(change.host, scope).flatMap((host) => known.get(host) ?? []);
          return moveOn(others, move) ?? { kind: "order", orders: new Map() };
        },
      }),
    ),
  );
  const others = witness.memories.flatMap(({ host, of }) => [host, of]);
  const ask = { walk, around: around(familyOf(walk.flow.to)), others };
  const temporarySettings = kinds === null ? [] : proposeTemporarySettings(ask, kinds);
  return [
    ...orders,
    ...temporarySettings.map(
      (temporarySetting): Possible => ({
        own: () => ({ kind: "helpers", helpers: [temporarySetting] }),
        whole: (scope) => ({
          kind: "helpers",
          // A setting harms no host that does not need it, and is dropped there later.
          helpers: proposeLikewise(
            ask,
            temporarySetting,
            likeHosts(temporarySetting.host, scope === "host" ? "class" : scope),
          ),
        }),
      }),
    ),
  ];
}

/** null if the move changes the order of none of these hosts. */
function moveOn(changes: readonly HostChange[], move: CommandMove): Addition | null {
  const orders = changes.flatMap((change) => {
    const order = makeMove(change, move);
    return order === null ? [] : [[change.host, order] as const];
  });
  return orders.length === 0 ? null : { kind: "order", orders: new Map(orders) };
}

/** A redirect accepted earlier says nothing about a run in which it is never sent or accepted; only the full proof can tell. */
function preventsLearning(addition: Addition, { memories }: WalkedCounterexample): boolean {
  const [temporarySetting] = addition.kind === "helpers" ? addition.helpers : [];
  return (
    temporarySetting?.kind === "silent-redirects" &&
    memories.some(
      ({ entry, host, of }) =>
        entry.kind === "redirect" && (host === temporarySetting.host || of === temporarySetting.host),
    )
  );
}

/** Each change, with its host's stage in the counterexample. */
export function stagesOf(
  changes: readonly HostChange[],
  counterexample: WalkedCounterexample,
): ReadonlyMap<HostChange, number> {
  const { histories } = counterexample.state();
  return new Map(
    changes.flatMap((change): readonly (readonly [HostChange, number])[] => {
      const state = histories.get(change.host)?.at(-1);
      const stage = state === undefined ? -1 : change.stages.indexOf(state);
      return stage < 0 ? [] : [[change, stage]];
    }),
  );
}

/**
 * The walk in the counterexample's state, with each host equally far along; null if the requirement is met or the state no longer
 * exists.
 */
function walkUnder(
  { askFlow, segments }: Repair,
  { changes: old, witness }: Broken,
  changes: readonly HostChange[],
): FlowWalk | null {
  const stages = stagesOf(old, witness);
  const known = new Map(old.map((change) => [change.host, change]));
  const state = new Map(
    [...witness.state().histories].map(([host, history]): [HostId, Host | undefined] => [
      host,
      history.at(-1),
    ]),
  );
  for (const change of changes) {
    const before = known.get(change.host);
    if (before === change) continue;
    const stage = before === undefined ? 0 : (stages.get(before) ?? 0);
    const counterpart = findCounterpart(change, before, stage);
    if (counterpart === null) return null;
    state.set(change.host, counterpart);
  }
  const hosts = [...state.values()].filter((host) => host !== undefined);
  if (witness.failsIn === undefined) return askFlow(hosts, segments, witness);
  return witness.failsIn(hosts) ? witness : null;
}

/** The stage after the same operation, with all temporary settings added; null if the host no longer runs that operation. */
function findCounterpart(change: HostChange, old: HostChange | undefined, stage: number): Host | null {
  const made = Math.max(0, ...(change.helpers ?? []).map((temporarySetting) => temporarySetting.made.to));
  const oldMade = Math.max(0, ...(old?.helpers ?? []).map((temporarySetting) => temporarySetting.made.to));
  if (stage <= oldMade || old === undefined) return change.stages[made] ?? null;
  const name = operationName(old.operations[stage - 1] ?? ({ kind: "neighbour-flush", link: null } as const));
  const at = change.operations.findIndex(
    (operation, index) => index >= made && operationName(operation) === name,
  );
  return at < 0 ? null : (change.stages[at + 1] ?? null);
}

/** No temporary setting changes an MTU. A router can be bypassed, but another way to a small link at either end is no progress. */
function isStillTooBig({ around }: Repair, { hops, flow }: FlowWalk, before: FlowWalk): boolean {
  const [own, other] = [hops.at(-1), before.hops.at(-1)];
  if (own?.rule !== "MTU" || other?.rule !== "MTU") return false;
  const isSameLink = own.host === other.host && own.link === other.link;
  return isSameLink && [flow.from, ...around(familyOf(flow.to)).ownersOf(flow.to)].includes(own.host);
}

/** Whether the same hosts did the same things, ignoring the addresses in the descriptions. */
function isSameWalk(a: FlowWalk, b: FlowWalk): boolean {
  const steps = ({ verdict, path, back, hops }: FlowWalk): string =>
    JSON.stringify([verdict, path, back, hops.map(({ host, decision, rule }) => [host, decision, rule])]);
  return steps(a) === steps(b);
}
