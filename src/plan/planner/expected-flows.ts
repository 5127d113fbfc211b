import type { Flow, Segment, StagedHost } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { buildRelation, Watch } from "#plan/proof/index.js";
import {
  buildWorld,
  type FlowKey,
  ownedAddresses,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { judgeBounded, openEnd } from "./judge-at-end.js";
import type { ExpectedFlow } from "./plan-outcome.js";
import type { ProvedPhaseProof } from "./proof.js";
import type { MeasuredFlow } from "./rate-measured.js";

/** Beyond this many flows the matrix of a phase is written by kinds and not flow by flow. */
const MAX_LISTED = 20_000;

/**
 * What the gate of a phase expects: every flow's verdicts while the phase runs, from its proof, and in the state that ends it. Of a flow that
 * does not fare now as the model has it, the model can expect nothing later.
 */
export function expectFlows(
  proof: ProvedPhaseProof,
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  measured: readonly MeasuredFlow[],
): readonly ExpectedFlow[] {
  const expected = expectModelled(proof, hosts, segments);
  if (measured.length === 0) return expected;
  const small = measured.filter(({ size }) => size === undefined);
  const open = new Set(small.map(({ from, to }) => `${from} ${formatIPv4(to)}`));
  return expected.map((flow) =>
    open.has(`${flow.from} ${flow.to}`) ? { ...flow, during: ["unknown"], after: ["unknown"] } : flow,
  );
}

function expectModelled(
  proof: ProvedPhaseProof,
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
): readonly ExpectedFlow[] {
  const last = hosts.map(({ id, stages }) => ({ id, stages: stages.slice(-1) }));
  const world = buildWorld(last, segments);
  const bounds = openEnd(world, segments, proof.flows.length);
  // Where packet filters are in the way that nobody knows, what works now is expected to go on.
  const end = { world, relation: buildRelation(hosts, segments) };
  const { rows, keys, watch, ends, open } = listRows(proof, hosts, world);
  for (const place of watch.update(bounds)) {
    if (watch.at(place)?.verdicts?.length === 1) open.delete(place);
    else open.add(place);
    ends[place] = watch.at(place)?.verdicts ?? [];
  }
  for (const place of open) {
    const key = keys[place];
    if (key !== undefined) ends[place] = judgeBounded(end, key, null);
  }
  // Hosts that are alike in the phase are so in its end: one flow of a kind speaks for all of them.
  return rows.map((row) => {
    const during = proof.flows[row.place]?.verdicts ?? [];
    const after = ends[row.end] ?? [];
    if (row.expected.during !== during || row.expected.after !== after)
      row.expected = { ...row.expected, during, after };
    return row.expected;
  });
}

/** The lines of a matrix, and the flows that stand for them at the end of a phase. */
interface Listing {
  readonly targets: string;
  readonly rows: readonly Row[];
  readonly keys: readonly FlowKey[];
  readonly watch: Watch;
  /** The verdicts of those flows at the last end, and the places of those that graphs do not give. */
  readonly ends: (readonly Verdict[])[];
  readonly open: Set<number>;
}

/** A line, with the places of its kind in the proof and among the ends. Phases that expect the same of it share the value. */
interface Row {
  readonly place: number;
  readonly end: number;
  expected: ExpectedFlow;
}

const lastListed = new WeakMap<ProvedPhaseProof["placeOf"], Listing>();

function listRows(proof: ProvedPhaseProof, hosts: readonly StagedHost[], world: World): Listing {
  const targets = ownedAddresses(hosts.flatMap(({ stages }) => stages));
  const last = lastListed.get(proof.placeOf);
  if (last?.targets === targets.join()) return last;
  const keys: FlowKey[] = [];
  const endOf = new Map<number, number>();
  const rowOf = (place: number, { from, to }: Flow, count: number): readonly Row[] => {
    const flow = proof.flows[place]?.flow;
    if (flow === undefined || (flow.size ?? flow.port) !== undefined) return [];
    const end = endOf.get(place) ?? keys.push({ host: world.indexOf.get(flow.from) ?? 0, to: flow.to }) - 1;
    endOf.set(place, end);
    return [{ place, end, expected: { from, to: formatIPv4(to), count, during: [], after: [] } }];
  };
  const rowsOf = ({ id: from }: StagedHost): readonly Row[] =>
    targets.flatMap((to) => rowOf(proof.placeOf({ from, to }), { from, to }, 1));
  const rows =
    hosts.length * targets.length <= MAX_LISTED
      ? hosts.flatMap(rowsOf)
      : proof.flows.flatMap(({ flow, count }, place) => rowOf(place, flow, count));
  const ends = keys.map(() => []);
  const listing = {
    targets: targets.join(),
    rows,
    keys,
    watch: new Watch(keys),
    ends,
    open: new Set<number>(),
  };
  lastListed.set(proof.placeOf, listing);
  return listing;
}
