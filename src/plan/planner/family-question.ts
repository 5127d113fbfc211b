import { type HostId, isSameList, memoized, type StagedHost } from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import type { Counterexample } from "#plan/proof/index.js";
import type { PhaseCounterexample, PhaseQuestion } from "#plan/search/index.js";
import { type JoinedHosts, numberJoined } from "./join-routes.js";
import { numberStages, segmentsIn, stagedIn } from "./one-family.js";

type Widen = NonNullable<PhaseCounterexample["widen"]>;
type Requirements = PhaseQuestion["demandOf"];

const wholeIn = memoized((family: Family) =>
  memoized((whole: PhaseQuestion["whole"]) => stagedIn(whole, family)),
);
const copyForIpv6 = memoized(
  (demandOf: Requirements): Requirements =>
    (flow) =>
      demandOf(flow),
);

/** A question about one family: hosts have only the stages that its commands lead to. */
export function questionIn(question: PhaseQuestion, family: Family): PhaseQuestion {
  const { hosts, whole, segments, demandOf } = question;
  return {
    ...question,
    hosts: stagedIn(hosts, family),
    whole: wholeIn(family)(whole),
    segments: segmentsIn(segments, family),
    // The proof keeps the latest flows of each function.
    demandOf: family === IPV4 ? demandOf : copyForIpv6(demandOf),
  };
}

/** Renumbers a counterexample to `questionIn` and `joinRoutes` by the stages of the whole hosts. */
export function inAllStages(
  found: Counterexample,
  hosts: readonly StagedHost[],
  family: Family,
  { joinings }: JoinedHosts,
): Counterexample & Pick<PhaseCounterexample, "widen"> {
  const byId = new Map(hosts.map((host) => [host.id, host]));
  const inFamily = indexNumbers(hosts, family);
  const joined = new Map(
    [...joinings].map(([host, joining]) => {
      const numbers = numberJoined(joining, found.flow.to);
      return [host, inFamily(host).map((stage) => numbers[stage] ?? 0)];
    }),
  );
  const numbersOf = (host: HostId): readonly number[] => joined.get(host) ?? inFamily(host);
  const first = (host: HostId, own: number): number => numbersOf(host).indexOf(own);
  const last = (host: HostId, own: number): number => numbersOf(host).lastIndexOf(own);
  const ownOf = (host: HostId, stage: number): number => numbersOf(host)[stage] ?? 0;
  const stages = found.stages.map(({ host, stage }) => {
    const start = byId.get(host)?.way?.left.length ?? 0;
    return { host, stage: Math.max(0, first(host, ownOf(host, start) + stage) - start) };
  });
  const memories = found.memories.map((memory) => ({
    ...memory,
    learntIn: { from: first(memory.host, memory.learntIn.from), to: last(memory.host, memory.learntIn.to) },
    until: last(memory.host, memory.until),
    stage: first(memory.of, memory.stage),
  }));
  // A lesson carries over to another host by the numbers of its stages.
  const alike = [...found.alike].map(
    ([host, others]) =>
      [host, others.filter((other) => isSameList(numbersOf(other), numbersOf(host)))] as const,
  );
  const widen: Widen = ({ host, from, to }) => ({
    host,
    from: first(host, ownOf(host, from)),
    to: last(host, ownOf(host, to)),
  });
  return { ...found, stages, memories, alike: new Map(alike), widen };
}

/** Renumbers stages of one family's `whole` likewise. */
export function buildRenumber(whole: readonly StagedHost[], family: Family): Widen {
  const numbersOf = indexNumbers(whole, family);
  const starts = new Map(whole.map(({ id, way }) => [id, way?.left.length ?? 0]));
  return ({ host, from, to }) => {
    const numbers = numbersOf(host).slice(starts.get(host));
    const [base = 0] = numbers;
    return { host, from: numbers.indexOf(base + from), to: numbers.lastIndexOf(base + to) };
  };
}

/** The same for the `whole` of `joinRoutes`. The result includes the stages that were left out on either side. */
export function buildUnjoin({ whole, joinings }: JoinedHosts): Widen {
  const starts = new Map(whole.map(({ id, way }) => [id, way?.left.length ?? 0]));
  return (range) => {
    const kept = joinings.get(range.host)?.kept.slice(starts.get(range.host));
    if (kept === undefined) return range;
    const [base = 0, before = base - 1, last = base, after = last + 1] = [
      0,
      range.from - 1,
      range.to,
      range.to + 1,
    ].map((at) => kept[at]);
    return { host: range.host, from: before + 1 - base, to: after - 1 - base };
  };
}

function indexNumbers(hosts: readonly StagedHost[], family: Family): (host: HostId) => readonly number[] {
  const numbers = new Map(
    hosts.map(({ id, stages, way }) => [id, way ? numberStages(way.operations, family) : [...stages.keys()]]),
  );
  return (host) => numbers.get(host) ?? [0];
}
