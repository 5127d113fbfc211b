import type { HostId, Recollection } from "#model/index.js";
import { type HostRange, type Precedence, waysToAvoid } from "../phases/constraints.js";
import type { PhaseCounterexample } from "../phases/plan.js";
import { offsetsOf, type Staging } from "../phases/staging.js";

/** A counterexample, with the hosts' possible stages during its phase. */
export interface Evaluation {
  readonly witness: PhaseCounterexample;
  readonly ranges: ReadonlyMap<HostId, HostRange>;
}

/** Stages and memories that form a counterexample when they coincide. */
interface Meeting {
  readonly stages: readonly HostRange[];
  readonly memories: readonly Recollection[];
}

/** A counterexample applies to all equivalent hosts. Above this many combinations, only some are learnt. */
const MAX_GENERALISED = 5_000;
/** Many clauses with several options slow the solver down, and a contradiction usually shows sooner than this without them. */
const FEW_ATTEMPTS = 10;

/** The clauses learnt from a counterexample, for its own hosts and all equivalent ones. One precedence of each clause must hold. */
export function learn(
  staging: Staging,
  { witness, ranges }: Evaluation,
  attempts: number,
): readonly (readonly Precedence[])[] {
  const movers = new Map(staging.changes.map((change) => [change.host, change.operations.length]));
  const offsets = offsetsOf(staging);
  const numbers = { movers, offsets, widen: buildWiden(witness, offsets) };
  const conditions = witness.conditions.flatMap((host) => ranges.get(host) ?? []).map(numbers.widen);
  const stages = witness.stages.map(({ host, stage }): HostRange => {
    const at = stage + (ranges.get(host)?.from ?? 0);
    return numbers.widen({ host, from: at, to: at });
  });
  const own: Meeting = { stages, memories: witness.memories };
  const clauseOf = (meeting: Meeting): readonly Precedence[] => [
    ...waysToAvoid(
      [...meeting.stages, ...conditions, ...meeting.memories.flatMap((memory) => kept(memory, numbers))],
      movers,
    ),
    ...meeting.memories.flatMap((memory) => neverTaught(memory, numbers)),
  ];
  const clause = clauseOf(own);
  return [clause, ...likewise(own, witness, clause.length === 1 || attempts > FEW_ATTEMPTS).map(clauseOf)];
}

interface Numbers {
  readonly movers: ReadonlyMap<HostId, number>;
  /** Memories number stages over the whole change; precedences number them from its first open phase. */
  readonly offsets: ReadonlyMap<HostId, number>;
  readonly widen: (range: HostRange) => HostRange;
}

function buildWiden({ widen }: PhaseCounterexample, offsets: Numbers["offsets"]): Numbers["widen"] {
  if (widen === undefined) return (range) => range;
  return ({ host, from, to }) => {
    const offset = offsets.get(host) ?? 0;
    const wide = widen({ host, from: from + offset, to: to + offset });
    return { host, from: Math.max(0, wide.from - offset), to: wide.to - offset };
  };
}

/**
 * The condition for a memory to exist: the host that it came from has been in that stage, and the host that learnt it has not flushed
 * since.
 */
function kept(
  { host, learntIn, until, of, stage }: Recollection,
  { movers, offsets }: Numbers,
): readonly HostRange[] {
  const own = offsets.get(host) ?? 0;
  return [
    { host: of, from: Math.max(0, stage - (offsets.get(of) ?? 0)), to: movers.get(of) ?? 0 },
    { host, from: Math.max(0, learntIn.from - own), to: until - own },
  ];
}

/**
 * The ways to keep a host and the source of its entry from being in those stages together. For a neighbour entry, the host flushes
 * after the source has moved on.
 */
function neverTaught(
  { host, learntIn, of, stage }: Recollection,
  { movers, offsets, widen }: Numbers,
): readonly Precedence[] {
  const [own, others] = [offsets.get(host) ?? 0, offsets.get(of) ?? 0];
  if (stage < others || learntIn.to < own) return [];
  const met: readonly HostRange[] = [
    widen({ host: of, from: stage - others, to: stage - others }),
    { host, from: Math.max(0, learntIn.from - own), to: learntIn.to - own },
  ];
  return waysToAvoid(met, movers);
}

function likewise(
  { stages, memories }: Meeting,
  counterexample: PhaseCounterexample,
  isWorthIt: boolean,
): readonly Meeting[] {
  const conditions = new Set(counterexample.conditions);
  const named = new Set([
    ...stages.map(({ host }) => host),
    ...memories.flatMap(({ host, of }) => [host, of]),
  ]);
  const choices = [...named].map((host) =>
    conditions.has(host)
      ? [host]
      : (counterexample.alike.get(host) ?? [host]).filter((other) => !conditions.has(other)),
  );
  const count = choices.reduce((product, hosts) => product * hosts.length, 1);
  if (count > MAX_GENERALISED && !isWorthIt) return [];
  const tuples = count > MAX_GENERALISED ? exchangeOne([...named], choices) : chooseAll(choices);
  return tuples
    .filter((tuple) => new Set(tuple).size === tuple.length)
    .map((tuple) => {
      const others = new Map([...named].map((host, index) => [host, tuple[index] ?? host]));
      const other = (host: HostId): HostId => others.get(host) ?? host;
      return {
        stages: stages.map((stage) => ({ ...stage, host: other(stage.host) })),
        memories: memories.map((memory) => ({ ...memory, host: other(memory.host), of: other(memory.of) })),
      };
    });
}

type Tuples = readonly (readonly HostId[])[];

function chooseAll(choices: Tuples): Tuples {
  return choices.reduce<Tuples>(
    (tuples, hosts) => tuples.flatMap((tuple) => hosts.map((host) => [...tuple, host])),
    [[]],
  );
}

/**
 * Substitutes each host of a class once for each named host. Operations are scheduled as early as possible, so hosts that wait for the
 * same thing change together, which orders all other pairs too.
 */
function exchangeOne(named: readonly HostId[], choices: Tuples): Tuples {
  return named.flatMap((host, place) =>
    (choices[place] ?? []).map((other) =>
      named.map((each) => (each === host ? other : each === other ? host : each)),
    ),
  );
}
