import { buildWorld, judgeFlow, ownedAddresses, type Verdict, type World } from "#dataplane/index.js";
import { formatIPv4 } from "#ip/index.js";
import type { Flow, Segment, StagedHost } from "#model/index.js";
import { buildRelation, type Relation } from "#prove/index.js";
import type { ExpectedFlow } from "./plan-outcome.js";
import type { ProvedPhaseProof } from "./proof.js";
import type { MeasuredFlow } from "./rate-measured.js";

type ProvedFlow = ProvedPhaseProof["flows"][number];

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
  // Where packet filters are in the way that nobody knows, what works now is expected to go on.
  const end = { world: buildWorld(last, segments), relation: buildRelation(hosts, segments) };
  const targets = ownedAddresses(hosts.flatMap(({ stages }) => stages));
  const isListed = hosts.length * targets.length <= MAX_LISTED;
  const ends = new Map<ProvedFlow, readonly Verdict[]>();
  // Hosts that are alike in the phase are so in its end: one flow of a kind speaks for all of them.
  const afterOf = (proved: ProvedFlow): readonly Verdict[] => {
    const known = ends.get(proved) ?? expectFlow(end, proved.flow, proved.verdicts).after;
    ends.set(proved, known);
    return known;
  };
  if (!isListed) {
    return proof.flows
      .filter(({ flow }) => (flow.size ?? flow.port) === undefined)
      .map(({ flow, verdicts, count }) => ({ ...expectFlow(end, flow, verdicts), count }));
  }
  return hosts.flatMap(({ id }) =>
    targets.flatMap((to) => {
      const proved = proof.lookup({ from: id, to });
      if (proved === null) return [];
      return [{ from: id, to: formatIPv4(to), count: 1, during: proved.verdicts, after: afterOf(proved) }];
    }),
  );
}

interface End {
  readonly world: World;
  readonly relation: Relation | null;
}

function expectFlow({ world, relation }: End, flow: Flow, during: readonly Verdict[]): ExpectedFlow {
  const key = { host: world.indexOf.get(flow.from) ?? 0, to: flow.to };
  const after = relation?.judge(world, key) ?? judgeFlow(world, key, false).verdicts;
  return { from: flow.from, to: formatIPv4(flow.to), count: 1, during, after };
}
