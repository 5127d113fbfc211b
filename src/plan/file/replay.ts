import { describeDifference } from "#model/difference/index.js";
import { applyOperation, type Host, type HostId, hostId, memoized, type Operation } from "#model/index.js";
import { type HostChange, isWiringHost, joinWiring, type Phase, type Step } from "#plan/search/index.js";
import type { ReadPlan } from "./read.js";
import { withReleasedIpv6 } from "./released-ipv6.js";
import type { PlanFilePhase } from "./schema.js";
import { buildOperationReader, type OperationReader } from "./stored-overlays.js";

/** The steps of a plan, as the proof sees them. */
export interface Ways {
  readonly ends: Ends;
  readonly changes: ReadonlyMap<HostId, HostChange>;
  readonly phases: readonly Phase[];
}

/** The steps of a plan file, replayed on its starting network. */
export interface Replay extends Ways {
  /** Both networks, with a shared wiring. */
  readonly joined: Ends;
  /** The first thing that fails, or null. A refused operation changes nothing, so that an edited file can still be shown. */
  readonly stuck: { readonly problem: string; readonly host: HostId } | null;
}

interface Way {
  readonly host: HostId;
  readonly operations: Operation[];
  readonly stages: [Host, ...Host[]];
}

const BLANK = { links: [], addresses: [], routes: [], rules: [], neighbours: [], fdb: [], unmodelled: [] };

/**
 * Replays the steps on the kernel model, and compares the result with the target network. The proofs, caveats and gaps of a plan share
 * these stages, and so all that is cached for them.
 */
export const replayPlan = memoized(replay);

function replay({ plan, before, after, missing: lost }: ReadPlan): Replay {
  const joined = joinWiring(before, after);
  const missing = lost[0] ?? findMissingHost({ plan, ...joined });
  let stuck =
    missing === null
      ? null
      : {
          host: missing,
          problem: "a segment or a step refers to this host, but the plan has no state for it",
        };
  const changes = new Map<HostId, Way>();
  const restore = buildOperationReader(plan, joined.after);
  const replayStep = (step: StoredStep): Step => {
    const host = hostId(step.host);
    const start = joined.before.hosts.get(host);
    if (start === undefined)
      stuck ??= { host, problem: "a step changes this host, but the plan has no state for it" };
    const first = start ?? { ...BLANK, id: host, sysctls: new Map() };
    const way = changes.get(host) ?? { host, operations: [], stages: [first] };
    changes.set(host, way);
    const fromStage = way.operations.length;
    const [problem] = simulatedIn(step).flatMap((stored) => advance(way, stored, restore) ?? []);
    if (problem !== undefined) stuck ??= { host, problem };
    return { host, fromStage, toStage: way.operations.length };
  };
  const phases = plan.phases.map(({ steps, isTrial }) => ({
    steps: steps.map(replayStep),
    ...(isTrial && { isTrial }),
  }));
  const ends = {
    before: withReleasedIpv6(plan, before, 0),
    after: withReleasedIpv6(plan, after, phases.length),
  };
  return { ends, joined, changes, phases, stuck: stuck ?? findShort(joined, changes) };
}

type StoredStep = PlanFilePhase["steps"][number];
type StoredOperation = StoredStep["operations"][number] & { readonly operation: Operation };

/** The operations of a stored step that end in a stage. */
export function simulatedIn({ operations }: StoredStep): readonly StoredOperation[] {
  return operations.filter((each): each is StoredOperation => each.operation.kind !== "second-restart");
}

function advance(way: Way, stored: StoredOperation, restore: OperationReader): string | null {
  const whole = restore(stored);
  const operation = whole.ok ? whole.value : stored.operation;
  const state = way.stages.at(-1) ?? way.stages[0];
  const result = applyOperation(state, operation);
  way.operations.push(operation);
  way.stages.push(result.ok ? result.value : state);
  if (!whole.ok) return whole.error;
  if (result.ok) return null;
  return `the kernel would reject command ${way.operations.length} (${operation.kind}): ${result.error.kernelMessage.replace(/\.$/, "")}`;
}

type Ends = Pick<ReadPlan, "before" | "after">;

function findMissingHost({
  plan,
  before,
  after,
}: Pick<ReadPlan, "plan" | "before" | "after">): HostId | null {
  // A plan from two snapshots lists no hosts; one of a fleet lists them all.
  const listed = new Set(plan.hosts.map(({ name }) => hostId(name)));
  const known = (host: HostId): boolean =>
    before.hosts.has(host) &&
    after.hosts.has(host) &&
    (listed.size === 0 || listed.has(host) || isWiringHost(host));
  const wired = [...before.segments, ...after.segments].flatMap((segment) =>
    segment.ports.map((port) => port.host),
  );
  return [...wired, ...before.hosts.keys(), ...after.hosts.keys()].find((host) => !known(host)) ?? null;
}

/** Finds a host that does not end in its target state, because of a missing or extra step. */
function findShort({ before, after }: Ends, ways: ReadonlyMap<HostId, Way>): Replay["stuck"] {
  for (const [host, target] of after.hosts) {
    const end = ways.get(host)?.stages.at(-1) ?? before.hosts.get(host);
    const difference = end === undefined ? [] : describeDifference(end, target);
    if (difference.length > 0)
      return {
        host,
        problem: `its steps do not reach the desired state: ${difference.slice(0, 3).join("; ")}`,
      };
  }
  return null;
}
