import {
  cached,
  type Flow,
  isDescribedByFacts,
  memoized,
  memoizedSlot,
  type Segment,
  type StagedHost,
} from "#model/index.js";
import { type Family, formatIp, IPV4, IPV6, type Ip } from "#model/ip/index.js";
import { buildRelation, Watch } from "#plan/proof/index.js";
import { findFarAddresses } from "#simulate/boot/index.js";
import {
  buildWorld,
  type FlowKey,
  narrow,
  ownedAddresses,
  sortVerdicts,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { evaluateBounded, openEnd } from "./evaluate-at-end.js";
import { joinStages } from "./independent/join-stages.js";
import { segmentsIn, stagedIn } from "./one-family.js";
import type { ExpectedFlow, PlannedPhase } from "./plan-outcome.js";
import type { ProvedPhaseProof } from "./proof.js";
import type { MeasuredFlow } from "./rate-measured.js";

/** Above this many flows, a phase's matrix lists kinds instead of individual flows. */
const MAX_LISTED = 20_000;

/**
 * The expectations of a phase's gate: every flow's verdicts during the phase, taken from its proof, and in its final state. The model
 * cannot predict a flow that does not currently behave as modelled.
 */
export function expectFlows(
  proof: ProvedPhaseProof,
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  measured: readonly MeasuredFlow[],
): Pick<PlannedPhase, "expected" | "expectedIpv6"> {
  const expect = (own: ProvedPhaseProof, family: Family): readonly ExpectedFlow[] =>
    withoutMeasured(
      openFarSide(
        expectModelled(own, stagedIn(hosts, family), segmentsIn(segments, family), family),
        stagedIn(hosts, family),
        segments,
      ),
      measured,
    );
  return {
    expected: expect(proof, IPV4),
    ...(proof.ipv6 && { expectedIpv6: expect(proof.ipv6, IPV6) }),
  };
}

/** A ping to a router's external side that the fleet does not deliver may still arrive through an outside network, so no test may demand its loss. */
function openFarSide(
  expected: readonly ExpectedFlow[],
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
): readonly ExpectedFlow[] {
  const stages = hosts.flatMap((host) => host.stages);
  if (!stages.some(isDescribedByFacts)) return expected;
  const far = new Set([...findFarAddresses(stages, segments)].map(formatIp));
  return expected.map((flow) => (far.has(flow.to) && String(flow.after) === "lost" ? mayArrive(flow) : flow));
}

/** Phases with the same expectation still share the value. */
const mayArrive = memoized(
  (flow: ExpectedFlow): ExpectedFlow => ({
    ...flow,
    during: sortVerdicts([...flow.during, "delivered"]),
    after: sortVerdicts([...flow.after, "delivered"]),
  }),
);

function withoutMeasured(
  expected: readonly ExpectedFlow[],
  measured: readonly MeasuredFlow[],
): readonly ExpectedFlow[] {
  if (measured.length === 0) return expected;
  const small = measured.filter(({ size }) => size === undefined);
  const open = new Set(small.map(({ from, to }) => `${from} ${formatIp(to)}`));
  return expected.map((flow) =>
    open.has(`${flow.from} ${flow.to}`) ? { ...flow, during: ["unknown"], after: ["unknown"] } : flow,
  );
}

function expectModelled(
  proof: ProvedPhaseProof,
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  family: Family,
): readonly ExpectedFlow[] {
  const { sample } = proof;
  const needed = hosts.filter(({ id }) => sample?.has(id) !== false);
  // A redirect may keep a flow alive that the routes have lost. Stored IPv4 matrices assume empty caches, and `prove` must find the same.
  const hasCaches = family === IPV6;
  const past = hasCaches ? joinStages({ hosts: needed, whole: needed, segments }).hosts : needed;
  const last = past.map(({ way, ...host }) =>
    narrow(hasCaches && way ? { ...host, way } : host, host.stages.length - 1, host.stages.length - 1),
  );
  const world = buildWorld(last, segments);
  const bounds = sample || hasCaches ? null : openEnd(world, segments, proof.flows.length);
  // If unknown firewalls are on the path, flows that work now are expected to keep working.
  const end = { world, relation: buildRelation(needed, segments) };
  const { rows, keys, kinds, watch, ends, open } = listRows(proof, hosts, world);
  for (const place of watch.update(bounds)) {
    if (watch.at(place)?.verdicts?.length === 1) open.delete(place);
    else open.add(place);
    ends[place] = watch.at(place)?.verdicts ?? [];
  }
  for (const place of open) {
    const key = keys[place];
    const known = verdictAtEnd(proof.flows[kinds[place] ?? -1]);
    if (known !== null && end.relation === null) ends[place] = known;
    else if (key !== undefined) ends[place] = evaluateBounded(end, key, null);
  }
  // Hosts that are equivalent during the phase are also equivalent at its end, so one flow represents its kind.
  return rows.map((row) => {
    const during = proof.flows[row.place]?.verdicts ?? [];
    const after = ends[row.end] ?? [];
    if (row.expected?.during !== during || row.expected.after !== after)
      row.expected = { from: row.from, to: row.to, count: row.count, during, after };
    return row.expected;
  });
}

/** The end is one of the phase's states, and no phase ends in a cutover. null if that leaves several verdicts. */
function verdictAtEnd(proved: ProvedPhaseProof["flows"][number] | undefined): readonly Verdict[] | null {
  if (proved?.losesOnlyInGaps) return sortVerdicts(["delivered"]);
  return proved?.verdicts.length === 1 ? proved.verdicts : null;
}

/** The lines of a matrix, and their representative flows at the end of a phase. */
interface Listing {
  readonly targets: string;
  readonly rows: readonly Row[];
  readonly keys: readonly FlowKey[];
  /** The indices of their kinds in the proof. */
  readonly kinds: readonly number[];
  readonly watch: Watch;
  /** The verdicts of those flows at the latest phase end, and the indices of those that the graphs do not settle. */
  readonly ends: (readonly Verdict[])[];
  readonly open: Set<number>;
}

/** A line, with the indices of its kind in the proof and in the end verdicts. Phases with the same expectation share the value. */
interface Row extends Pick<ExpectedFlow, "from" | "to" | "count"> {
  readonly place: number;
  readonly end: number;
  expected: ExpectedFlow | null;
}

const lastListed = memoizedSlot<ProvedPhaseProof["placeOf"], Listing>();

function listRows(proof: ProvedPhaseProof, hosts: readonly StagedHost[], world: World): Listing {
  const targets = ownedAddresses(hosts.flatMap(({ stages }) => stages));
  const name = `${world.hosts.length} ${targets}`;
  const last = lastListed(proof.placeOf).value;
  if (last?.targets === name) return last;
  const keys: FlowKey[] = [];
  const texts = new Map<Ip, string>();
  const endOf = new Map<number, number>();
  const rows: Row[] = [];
  const addRow = (place: number, { from, to }: Flow, count: number): void => {
    const flow = proof.flows[place]?.flow;
    if (flow === undefined || (flow.size ?? flow.port) !== undefined) return;
    const end = endOf.get(place) ?? keys.push({ host: world.indexOf.get(flow.from) ?? 0, to: flow.to }) - 1;
    endOf.set(place, end);
    rows.push({ place, end, from, to: cached(texts, to, formatIp), count, expected: null });
  };
  if (hosts.length * targets.length > MAX_LISTED)
    for (const [place, { flow, count }] of proof.flows.entries()) addRow(place, flow, count);
  else
    for (const { id: from } of hosts)
      for (const to of targets) addRow(proof.placeOf({ from, to }), { from, to }, 1);
  const ends = keys.map(() => []);
  const listing = {
    targets: name,
    rows,
    keys,
    kinds: [...endOf.keys()],
    watch: new Watch(keys),
    ends,
    open: new Set<number>(),
  };
  lastListed(proof.placeOf).value = listing;
  return listing;
}
