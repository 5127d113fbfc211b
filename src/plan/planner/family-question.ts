import { type HostId, isSameList, memoized, type StagedHost } from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import type { Counterexample } from "#plan/proof/index.js";
import type { PhaseCounterexample, PhaseQuestion } from "#plan/search/index.js";
import { type JoinedHosts, numberJoined } from "./independent/join-stages.js";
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

/** Renumbers a counterexample to `questionIn` and `joinStages` by the stages of the whole hosts. */
export function inAllStages(
  found: Counterexample,
  hosts: readonly StagedHost[],
  family: Family,
  { joinings, hosts: proved }: JoinedHosts,
): Counterexample & Pick<PhaseCounterexample, "widen"> {
  const [starts, startsInProof] = [indexStarts(hosts), indexStarts(proved)];
  const inFamily = indexNumbers(hosts, family);
  const joined = new Map(
    [...joinings].map(([host, joining]) => {
      const { real, joined: ofProof } = numberJoined(joining, found.flow.to);
      return [host, { ofProof, ofHost: inFamily(host).map((stage) => real[stage] ?? 0) }];
    }),
  );
  const numbersOf = (host: HostId): readonly number[] => joined.get(host)?.ofHost ?? inFamily(host);
  const numberOf = (host: HostId, stage: number): number => joined.get(host)?.ofProof[stage] ?? stage;
  const first = (host: HostId, own: number): number => numbersOf(host).indexOf(own);
  const last = (host: HostId, own: number): number => numbersOf(host).lastIndexOf(own);
  const ownOf = (host: HostId, stage: number): number => numbersOf(host)[stage] ?? 0;
  const stages = found.stages.map(({ host, stage }) => {
    const own = numberOf(host, (startsInProof.get(host) ?? 0) + stage);
    return { host, stage: Math.max(0, first(host, own) - (starts.get(host) ?? 0)) };
  });
  const memories = found.memories.map((memory) => {
    const { host, learntIn, until, of, stage } = memory;
    return {
      ...memory,
      learntIn: {
        from: first(host, numberOf(host, learntIn.from)),
        to: last(host, numberOf(host, learntIn.to)),
      },
      until: last(host, numberOf(host, until)),
      stage: first(of, numberOf(of, stage)),
    };
  });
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
  const starts = indexStarts(whole);
  return ({ host, from, to }) => {
    const numbers = numbersOf(host).slice(starts.get(host));
    const [base = 0] = numbers;
    return { host, from: numbers.indexOf(base + from), to: numbers.lastIndexOf(base + to) };
  };
}

/** The same for the `whole` of `joinStages`. The result includes the stages that were left out on either side. */
export function buildUnjoin({ whole, joinings }: JoinedHosts): Widen {
  const starts = indexStarts(whole);
  return (range) => {
    const rounds = joinings.get(range.host)?.rounds;
    if (rounds === undefined) return range;
    const start = starts.get(range.host) ?? 0;
    const base = rounds.slice(0, start + 1).flat().length - 1;
    const from = Math.max(base, rounds[start + range.from]?.[0] ?? base);
    const to = (rounds[start + range.to + 1]?.at(-1) ?? rounds.flat().length) - 1;
    return { host: range.host, from: from - base, to: Math.max(from, to) - base };
  };
}

function indexStarts(hosts: readonly StagedHost[]): ReadonlyMap<HostId, number> {
  return new Map(hosts.map(({ id, way }) => [id, way?.left.length ?? 0]));
}

function indexNumbers(hosts: readonly StagedHost[], family: Family): (host: HostId) => readonly number[] {
  const numbers = new Map(
    hosts.map(({ id, stages, way }) => [id, way ? numberStages(way.operations, family) : [...stages.keys()]]),
  );
  return (host) => numbers.get(host) ?? [0];
}
