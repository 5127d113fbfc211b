import {
  cached,
  everyStage,
  type HostId,
  type LinkName,
  listLinkNames,
  memoized,
  type Operation,
  type StagedHost,
  type StagedWay,
} from "#model/index.js";
import { type CompiledHost, compileHost } from "../routing/compiled-host.js";
import { type Cache, forgets } from "./forget.js";

/**
 * Describes a host's history apart from its stages: when each phase began, and when the host forgets. Links are given by their
 * positions, so equivalent hosts have the same text.
 */
export function describeWay(host: StagedHost): string {
  const { way } = host;
  if (way === undefined) return "";
  const flushes = listFlushes(roundsOf(way));
  const names = flushes.length === 0 ? [] : listLinkNames(everyStage(host));
  const placeOf = (link: LinkName): number => names.indexOf(link);
  return (
    way.starts.join() + flushes.map(({ at, kind, links }) => ` ${at} ${kind} ${links.map(placeOf)}`).join("")
  );
}

/** The same without the phases in which the host waited. */
export function describeSteps(host: StagedHost): string {
  const { way } = host;
  return way === undefined ? "" : describeWay({ ...host, way: { ...way, starts: [...new Set(way.starts)] } });
}

/** The commands that lead to each stage but the first. */
type Rounds = NonNullable<StagedWay["rounds"]>;

function roundsOf({ rounds, operations }: StagedWay): Rounds {
  return rounds ?? oneByOne(operations);
}

const oneByOne = memoized((operations: readonly Operation[]): Rounds => operations.map((each) => [each]));

const listFlushes = memoized((rounds: Rounds) =>
  rounds.flatMap((round, at) =>
    round.flatMap((operation) => {
      const links = listFlushed(operation);
      return links === null ? [] : { at, kind: operation.kind, links };
    }),
  ),
);

/** The links that a flush names; null if the operation is none. */
function listFlushed(operation: Operation): readonly LinkName[] | null {
  switch (operation.kind) {
    case "neighbour-flush":
    case "fdb-flush":
      return operation.link === null ? [] : [operation.link];
    case "cutover-end":
      return operation.links;
    case "route-cache-flush":
      return [];
    default:
      return null;
  }
}

/** Restricts a host to stages `from` to `to`, inclusive. Earlier stages become its past. */
export function narrow<T extends StagedHost>(host: T, from: number, to: number): T {
  const stages = host.stages.slice(from, to + 1);
  const { way } = host;
  return way === undefined
    ? { ...host, stages }
    : { ...host, stages, way: { ...way, left: [...way.left, ...host.stages.slice(0, from)] } };
}

/** All stages of all hosts by index, including past ones. */
export interface Ages {
  readonly ids: readonly HostId[];
  readonly stages: readonly (readonly CompiledHost[])[];
  /** The number of the first stage that the host may be in now. */
  readonly base: readonly number[];
  readonly ways: readonly (StagedWay | undefined)[];
}

/** Compiles all stages; each is compiled once for as long as its `Host` value lives. */
export function collectAges(staged: readonly StagedHost[]): Ages {
  return {
    ids: staged.map(({ id }) => id),
    stages: staged.map(({ way, stages }) => [...(way?.left ?? []), ...stages].map(compileHost)),
    base: staged.map(({ way }) => way?.left.length ?? 0),
    ways: staged.map(({ way }) => way),
  };
}

/** How long a host has kept a cache: since stage `from`, in phase `phase`, and, if it continues, until stage `until`. */
export interface Keeping {
  readonly phase: number;
  readonly from: number;
  readonly until: number;
}

/** How long the host in this stage (numbered over the whole change) has kept the cache: since the last operation that cleared it. */
export function keepingOf({ ways }: Ages, host: number, stage: number, cache: Cache): Keeping {
  const way = ways[host];
  if (way === undefined) return { phase: 0, from: 0, until: 0 };
  const { operations, starts } = way;
  const rounds = roundsOf(way);
  const clearing = cached(clearingOf(rounds), Object.values(cache).join(), () =>
    rounds.flatMap((round, index) => (round.some((operation) => forgets(operation, cache)) ? index : [])),
  );
  const from = (clearing.findLast((index) => index < stage) ?? -1) + 1;
  return {
    from,
    until: clearing.find((index) => index >= stage) ?? operations.length,
    phase: Math.max(
      0,
      starts.findLastIndex((start) => start < from),
    ),
  };
}

/** The rounds that clear each cache. */
const clearingOf = memoized((_rounds: Rounds) => new Map<string, readonly number[]>());

/** The stage in which a host began a phase. */
export function stageAtStart({ ways }: Ages, host: number, phase: number): number {
  return ways[host]?.starts[phase] ?? 0;
}

/** Whether two hosts may have been in these stages at one time since a phase began; the later stages of both are in this phase. */
export function mayHaveMet({ ways }: Ages, since: number, [a, b]: readonly [HostAge, HostAge]): boolean {
  const phases = Math.max(ways[a.host]?.starts.length ?? 1, ways[b.host]?.starts.length ?? 1);
  const isIn = ({ host, stage }: HostAge, phase: number): boolean => {
    const starts = ways[host]?.starts ?? [];
    const end = phase + 1 < phases ? (starts[phase + 1] ?? 0) : Number.POSITIVE_INFINITY;
    return (starts[phase] ?? 0) <= stage && stage <= end;
  };
  for (let phase = since; phase < phases; phase += 1) if (isIn(a, phase) && isIn(b, phase)) return true;
  return false;
}

/** A host, by index, in a stage numbered over the whole change. */
export interface HostAge {
  readonly host: number;
  readonly stage: number;
}
