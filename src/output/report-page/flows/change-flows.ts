import type { JournalEntry } from "#apply/engine/index.js";
import { cached, hostId, ownersOf, type Snapshot, snapshotIn } from "#model/index.js";
import { type Family, IPV4, IPV6, parseIp } from "#model/ip/index.js";
import { type Cell, formatProbe, readCellTarget, readNamedTarget } from "#model/probes/index.js";
import { flowsOfPhase, type ReadPlan, replayPlan } from "#plan/file/index.js";
import { buildSnapshotWorld, evaluateFlow, type World } from "#simulate/dataplane/index.js";

import type { ToldRun } from "../subjects/subjects.js";
import { compare, type FlowSet, fails, MEASURED, outcomeOf, type ShownFlow, toneOf } from "./flow-set.js";
import type { Hosts } from "./hosts.js";

/** Consecutive phases with the same content. The flows are built lazily, because a long plan has millions. */
export interface PagePhaseFlows {
  readonly first: number;
  readonly last: number;
  readonly hasFailed: boolean;
  readonly open: () => FlowSet;
}

/** What a plan expects during and after each phase. `failing` are the flows affected by the reported problem. */
export function findPlanFlows(
  read: ReadPlan,
  hosts: Hosts,
  failing: readonly ShownFlow[],
): readonly PagePhaseFlows[] {
  const { phases } = read.plan;
  const isSame = (a: (typeof phases)[number], b: (typeof phases)[number]): boolean =>
    isSameEach(
      flowsOfPhase(a),
      flowsOfPhase(b),
      ({ from, to, during, after }) => `${from} ${to} ${during} ${after}`,
    );
  const isMissed = findMissed(read, failing);
  return joinRuns(phases, isSame).map(({ first, last, thing }) => ({
    first: first + 1,
    last: last + 1,
    hasFailed: false,
    open: () => ({
      title: `${namePhases(first + 1, last + 1)}, as planned`,
      label: ["during", "after"],
      isPlanned: true,
      snapshots: [stateAfter(read, first + 1), stateAfter(read, first)],
      basis:
        '"During" is the worst intermediate state of the phase. A flow is expected to fail if it failed before, or if the plan adds or removes its address.',
      flows: flowsOfPhase(thing)
        .filter(({ to }) => hosts.ownerOf(to) !== to)
        .map(({ from, to, count = 1, during, after }): ShownFlow => {
          const [fates, worst] = [[outcomeOf(during), outcomeOf(after)], outcomeOf([...during, ...after])];
          const tone = fails(worst) && !isMissed(from, to) ? "plain" : toneOf(worst);
          return { from, to: hosts.ownerOf(to), address: to, probe: "ping", count, fates, tone };
        }),
    }),
  }));
}

/** The planned network after this many phases. */
function stateAfter(read: ReadPlan, count: number): Snapshot {
  if (count === 0) return read.before;
  if (count === read.plan.phases.length) return read.after;
  const { joined, changes, phases } = replayPlan(read);
  const hosts = new Map(joined.before.hosts);
  for (const { host, toStage } of phases.slice(0, count).flatMap(({ steps }) => steps)) {
    const stage = changes.get(host)?.stages[toStage];
    if (stage !== undefined) hosts.set(host, stage);
  }
  return { ...joined.before, hosts };
}

/** Whether a lost flow matters: it is part of the problem, or it worked before and its address remains. */
function findMissed(
  { before, after }: ReadPlan,
  failing: readonly ShownFlow[],
): (from: string, to: string) => boolean {
  const trouble = new Set(failing.map(({ from, address }) => `${from} ${address}`));
  const ends = new Map<Family, readonly [World, ReturnType<typeof ownersOf>]>();
  return (from, address) => {
    const [world, later] = cached(
      ends,
      address.includes(":") ? IPV6 : IPV4,
      (family) =>
        [buildSnapshotWorld(snapshotIn(before, family)), ownersOf(snapshotIn(after, family))] as const,
    );
    const [host, to] = [world.indexOf.get(hostId(from)), parseIp(address)];
    if (trouble.has(`${from} ${address}`) || host === undefined || to === null) return true;
    return (
      world.owners.has(to) &&
      later.has(to) &&
      !fails(outcomeOf(evaluateFlow(world, { host, to }, false).verdicts))
    );
  };
}

type Gate = Extract<JournalEntry, { readonly kind: "gate" }>;

/** The expected and observed results of each gate that was reached. Phase 0 is the check before the change. */
export function findRunFlows(run: ToldRun, hosts: Hosts, read: ReadPlan | null): readonly PagePhaseFlows[] {
  const { baseline, phases } = run.program;
  const gates = new Map(
    run.entries.flatMap((entry) => (entry.kind === "gate" ? [[entry.phase, entry] as const] : [])),
  );
  const reached = [{ number: 0, expected: baseline }, ...phases].flatMap(({ number, expected }) => {
    const gate = gates.get(number);
    return gate === undefined ? [] : [{ gate, expected }];
  });
  const isSame = (a: (typeof reached)[number], b: (typeof reached)[number]): boolean =>
    a.gate.phase > 0 &&
    a.gate.passed &&
    b.gate.passed &&
    isSameEach(a.expected, b.expected, ({ from, to, expected }) => `${from} ${to} ${expected}`);
  return joinRuns(reached, isSame).map(({ last, thing: { gate, expected } }) => {
    const end = reached[last]?.gate.phase ?? gate.phase;
    return {
      first: gate.phase,
      last: end,
      hasFailed: !gate.passed,
      open: () => ({
        title: `${namePhases(gate.phase, end)}, connectivity test ${gate.passed ? "passed" : "failed"}`,
        label: MEASURED,
        snapshots: read === null || gate.passed ? [] : [stateAfter(read, gate.phase)],
        basis: describeBasis(gate, run),
        flows: observe(expected, gate, run).map((flow) => ({ ...flow, to: hosts.ownerOf(flow.address) })),
      }),
    };
  });
}

function describeBasis(gate: Gate, { gates }: ToldRun): string {
  if (gate.passed) return `Test result: ${gate.what.join("; ")}.`;
  return gates.has(gate.seq)
    ? '"Observed" is the last measurement before the test failed.'
    : "This measurement is missing from the run's `events.ndjson`. The timeline lists the unexpected results.";
}

/** A gate reports only the cells that disagree. Every other cell with an expectation has met it. */
function observe(cells: readonly Cell[], gate: Gate, { gates }: ToldRun): readonly Omit<ShownFlow, "to">[] {
  const readings = gate.passed ? [] : gates.get(gate.seq);
  const seen = new Map(readings?.map(({ cell, observed }) => [`${cell.from} ${cell.to}`, observed]));
  return cells.map(({ from, to, expected: wanted }) => {
    const expected = wanted === "any" ? "unknown" : wanted;
    const isKept = readings !== undefined && wanted !== "any";
    const observed = isKept ? (seen.get(`${from} ${to}`) ?? expected) : "not-measured";
    const { address, probe: way } = readCellTarget(to);
    const probe = readNamedTarget(to) === null ? formatProbe(way) : "test";
    return { from, address, probe, count: 1, fates: [expected, observed], tone: compare(expected, observed) };
  });
}

function namePhases(first: number, last: number): string {
  if (first === 0) return "Before the change";
  return first === last ? `Phase ${first}` : `Phases ${first} to ${last}`;
}

function isSameEach<T>(some: readonly T[], others: readonly T[], keyOf: (thing: T) => string): boolean {
  const isSame = (one: T, other: T | undefined): boolean =>
    one === other || (other !== undefined && keyOf(one) === keyOf(other));
  return some.length === others.length && some.every((one, at) => isSame(one, others[at]));
}

interface Run<T> {
  readonly first: number;
  last: number;
  readonly thing: T;
}

function joinRuns<T>(things: readonly T[], isSame: (a: T, b: T) => boolean): readonly Run<T>[] {
  const runs: Run<T>[] = [];
  for (const [place, thing] of things.entries()) {
    const run = runs.at(-1);
    if (run !== undefined && isSame(run.thing, thing)) run.last = place;
    else runs.push({ first: place, last: place, thing });
  }
  return runs;
}
