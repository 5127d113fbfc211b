import {
  type Cluster,
  type Flow,
  groupBy,
  grouped,
  type HostId,
  hostId,
  isDescribedByFacts,
  type Segment,
  type Snapshot,
  type StagedHost,
} from "#model/index.js";
import { FAMILIES, type Family, IPV4, type Ip, parseIp } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import {
  buildWorldIn,
  type ExpectedFlow,
  findInvariant,
  indexOwners,
  isDelivered,
  nameOfInvariant,
  type PlanIntent,
  stageHosts,
  stageIn,
} from "#plan/planner/index.js";
import type { HostChange } from "#plan/search/index.js";
import { findUnstatedFlows } from "#simulate/boot/index.js";
import { evaluateFlow, ownedAddresses, type Verdict } from "#simulate/dataplane/index.js";
import { caveat } from "./messages.js";
import { findUnprovedFlows } from "./unproved-flows.js";

/** The fields that a plan file also stores. */
type Expected = Pick<ExpectedFlow, "to" | "during" | "after"> & { readonly from: string };

interface FlowsOfPlan {
  readonly change: { readonly before: Snapshot; readonly changes: readonly HostChange[] };
  readonly phases: readonly {
    readonly expected: readonly Expected[];
    readonly expectedIpv6?: readonly Expected[];
  }[];
}

/** A working flow that the change is not required to preserve, with its outcome. */
interface FreedFlow {
  readonly from: HostId;
  readonly owner: HostId | undefined;
  /** The reason of the exempting invariant; null if the proof omits the flow because it depends on what is beyond a router. */
  readonly why: string | null;
  /** The name for which that invariant stands, if `--accept` has made it. */
  readonly waiver: string | null;
  /** Its destination, with the host that owns it. */
  readonly to: string;
  /** Its state before, during and after the change. */
  readonly fate: string;
  readonly comesBack: boolean;
}

/** Working flows that fail at some point in the change and are unprotected, because an invariant exempts them or the proof omits them. */
export function findFreedFlows(
  plan: FlowsOfPlan,
  { invariants, clusters }: Pick<PlanIntent, "invariants" | "clusters">,
): readonly Caveat[] {
  const freed = FAMILIES.flatMap((family) => listFreed(plan, invariants, family));
  return [
    ...clusters.flatMap((cluster) => partedMembers(cluster, freed)),
    ...byInvariant(freed),
    ...findUnprovedFlows(plan),
  ];
}

function listFreed(
  { change, phases }: FlowsOfPlan,
  invariants: PlanIntent["invariants"],
  family: Family,
): readonly FreedFlow[] {
  const matrices = phases.map((phase) => (family === IPV4 ? phase.expected : (phase.expectedIpv6 ?? [])));
  if (matrices.every(({ length }) => length === 0)) return [];
  const staged = stageHosts(change.before, change.changes).map(({ id, stages }) => ({
    id,
    stages: stages.map((stage) => stageIn(stage, family)),
  }));
  const hasDevice = staged.some(({ stages }) => stages.some(isDescribedByFacts));
  if (!hasDevice && !invariants.some(({ expect }) => expect === "free")) return [];
  const ownerOf = indexOwners(staged);
  const isLeftOut = findLeftOut(staged, change.before.segments);
  const world = buildWorldIn(change.before, family);
  const worksNow = (from: HostId, to: Ip): boolean => {
    const host = world.indexOf.get(from);
    return host !== undefined && isDelivered(evaluateFlow(world, { host, to }, false).verdicts);
  };
  // A line that a phase shares with the one before says nothing new.
  const news = matrices.flatMap((expected, index) => {
    const last = matrices[index - 1] ?? [];
    return expected.filter((line, at) => line !== last[at]);
  });
  return followFlows(news).flatMap((flow): readonly FreedFlow[] => {
    const to = parseIp(flow.to);
    if (to === null || flow.meanwhile.length === 0) return [];
    const invariant = findInvariant(invariants, { from: flow.from, to }, ownerOf);
    const isFree = invariant === null ? isLeftOut({ from: flow.from, to }) : invariant.expect === "free";
    if (!isFree || !worksNow(flow.from, to)) return [];
    const owner = ownerOf.get(to);
    const fate = `delivered now, ${flow.meanwhile.join("/")} during the change, ${flow.after.join("/")} after`;
    return [
      {
        from: flow.from,
        owner,
        why: invariant?.why ?? null,
        waiver: invariant && nameOfInvariant(invariant),
        to: `\`${flow.to}\`${owner === undefined ? "" : ` (\`${owner}\`)`}`,
        fate,
        comesBack: isDelivered(flow.after),
      },
    ];
  });
}

/** An address that the change removes does not count as a loss. */
function findLeftOut(staged: readonly StagedHost[], segments: readonly Segment[]): (flow: Flow) => boolean {
  const isUnstated = findUnstatedFlows(staged, segments);
  const staying = new Set(ownedAddresses(staged.flatMap(({ stages }) => stages.slice(-1))));
  return (flow) => staying.has(flow.to) && isUnstated(flow);
}

interface FollowedFlow extends Pick<ExpectedFlow, "from" | "to" | "after"> {
  /** All its possible verdicts other than delivered, from the first phase to the last. */
  readonly meanwhile: readonly Verdict[];
}

function followFlows(expected: readonly Expected[]): readonly FollowedFlow[] {
  const flows = new Map<string, FollowedFlow>();
  for (const { from, to, during, after } of expected) {
    const known = flows.get(`${from} ${to}`)?.meanwhile ?? [];
    const failing = during.filter((verdict) => verdict !== "delivered");
    flows.set(`${from} ${to}`, {
      from: hostId(from),
      to,
      after,
      meanwhile: [...new Set([...known, ...failing])],
    });
  }
  return [...flows.values()];
}

function partedMembers({ name, servers, agents }: Cluster, freed: readonly FreedFlow[]): readonly Caveat[] {
  const members = new Set([...servers, ...agents].map(({ host }) => host));
  const parted = freed.filter(
    ({ from, owner, why }) =>
      why !== null && members.has(from) && owner !== undefined && owner !== from && members.has(owner),
  );
  const pairs = [...new Set(parted.map(({ from, owner }) => `\`${from}\` to \`${owner}\``))];
  return pairs.length === 0 ? [] : [caveat.quorum(name, pairs)];
}

function byInvariant(freed: readonly FreedFlow[]): readonly Caveat[] {
  return [...groupBy(freed, ({ why }) => why)].map(([why, own]) =>
    why === null ? caveat.farSide(foldFlows(own)) : caveat.freed(why, own[0]?.waiver ?? null, foldFlows(own)),
  );
}

/**
 * Groups senders whose flows have the same outcome, and likewise their destinations. Flows that recover come first, because they are
 * outages.
 */
function foldFlows(freed: readonly FreedFlow[]): readonly string[] {
  const targets = grouped(freed, ({ fate, to }) => `${fate} ${to}`).map((flows) => ({
    ...flows[0],
    senders: quoted(flows.map(({ from }) => from)),
  }));
  return grouped(targets, ({ fate, senders }) => `${fate} ${senders}`)
    .toSorted(([a], [b]) => Number(b.comesBack) - Number(a.comesBack))
    .map((alike) => `${alike[0].senders} to ${alike.map(({ to }) => to).join(", ")}: ${alike[0].fate}`);
}
