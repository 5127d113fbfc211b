import {
  groupBy,
  type Host,
  type HostId,
  roleOf,
  type Segment,
  type Snapshot,
  type StagedHost,
  soleRouteChange,
} from "#model/index.js";
import { contains } from "#model/ip/index.js";
import { type PhaseGuard, type PlanIntent, stageIn } from "#plan/planner/index.js";
import {
  allowedStages,
  type HostChange,
  type Phase,
  type PhaseQuestion,
  type Strategy,
} from "#plan/search/index.js";
import { buildWorld, type World } from "#simulate/dataplane/index.js";
import type { PacketComparison, WatchedClass } from "./compare-packets.js";
import type { PacketLoss } from "./packet-class.js";
import { describeSights, withoutPlainFilters } from "./plain-filters.js";
import { countHops, listBorders, sendAll, type Walked } from "./send.js";

type PhaseStates = Pick<PhaseQuestion, "hosts" | "segments">;

/** The phases of a plan, as found or as replayed from its file. */
interface OrderedSteps {
  readonly change: { readonly before: Snapshot; readonly changes: readonly HostChange[] };
  readonly phases: readonly Phase[];
  readonly strategy: Strategy;
}

/** For one class in one phase. */
const MAX_STATES = 20_000;
/** For all phases of a plan, and again for all that a search proposes. */
const MAX_HOPS = 10_000_000;

/** The work that is left for traffic which is neither in use nor needed. */
interface Budget {
  hops: number;
}

/** The classes that must work in all states of these phases; with null, in those of any order. */
export function listWatchedIn(
  { watched, watchedApart }: PacketComparison,
  phases: readonly Phase[] | null,
): readonly WatchedClass[] {
  const steps = phases?.flatMap((phase, at) =>
    phase.steps.map(({ host, toStage }) => ({ host, text: `${at} ${toStage}` })),
  );
  const byHost = steps && groupBy(steps, ({ host }) => host);
  return [
    ...watched,
    ...watchedApart((host) => (byHost ? `${byHost.get(host)?.map(({ text }) => text)}` : host)),
  ];
}

/** The classes that work before and after a plan, and are not shown to work in all states between. A stopped node is owed nothing. */
export function findInterruptions(
  { change, phases, strategy }: OrderedSteps,
  watched: readonly WatchedClass[],
  { clusters }: PlanIntent,
  maxHops = MAX_HOPS,
): readonly PacketLoss[] {
  const isRunning = (host: HostId): boolean =>
    strategy === "live" || clusters.every((each) => roleOf(each, host) === null);
  const owed = watched.filter(({ path }) => path.every(isRunning));
  const staging = { hosts: [...change.before.hosts.values()], changes: change.changes };
  const budget = { hops: maxHops };
  const failures = phases.flatMap(({ steps }, index) => {
    const met = selectMet(owed, new Set(steps.map(({ host }) => host)));
    return met.length === 0
      ? []
      : [
          ...findFailures(
            { hosts: allowedStages(staging, phases, index), segments: change.before.segments },
            met,
            budget,
          ),
        ];
  });
  return failures.map(({ packets, failed }) => ({
    ...packets,
    harm:
      failed === null
        ? { kind: "unmodelled", why: () => "it has too many intermediate states to try" }
        : { kind: "interrupted" },
  }));
}

/** Lets the search avoid the states in which one of these classes fails. */
export function guardPhase(watched: readonly WatchedClass[]): PhaseGuard {
  const budget = { hops: MAX_HOPS };
  return (question) => {
    for (const { packets, failed } of findFailures(question, selectMet(watched, question.moving), budget)) {
      if (failed === null) continue;
      const { support, stageOf } = failed.walk;
      const idsOf = (hosts: readonly number[]): readonly HostId[] =>
        hosts.flatMap((host) => question.hosts[host]?.id ?? []);
      return {
        stages: support.flatMap((at) => idsOf([at]).map((host) => ({ host, stage: stageOf[at] ?? 0 }))),
        conditions: idsOf(
          [...stageOf.keys()].filter((host) => stageOf[host] !== -1 && !support.includes(host)),
        ),
        flow: { from: packets.host, to: packets.exchange.to },
        verdict: failed.verdict === "delivered" ? "lost" : failed.verdict,
        path: idsOf(failed.path),
        failsIn: (state) => {
          const hosts = state.map((host) => ({ id: host.id, stages: [host] }));
          return (
            [...findFailures({ hosts, segments: question.segments }, [packets], { hops: MAX_HOPS })].length >
            0
          );
        },
      };
    }
    return null;
  };
}

function selectMet(watched: readonly WatchedClass[], moving: ReadonlySet<HostId>): readonly WatchedClass[] {
  return watched.filter(({ path }) => path.some((host) => moving.has(host)));
}

/** `failed` is null for a class with too many states. */
function* findFailures(
  { hosts, segments }: PhaseStates,
  watched: readonly WatchedClass[],
  budget: Budget,
): Generator<{ readonly packets: WatchedClass; readonly failed: Walked | null }, void> {
  for (const [family, classes] of groupBy(watched, (each) => each.family)) {
    const staged = hosts.map(
      ({ id, stages }): StagedHost => ({ id, stages: stages.map((stage) => stageIn(stage, family)) }),
    );
    const world = buildWorld(staged, segments);
    const isUnseen = buildIsUnseen(staged, segments, budget);
    const listOpen = (packets: WatchedClass): readonly WatchedClass[] => {
      if (packets.unfiltered === undefined || budget.hops <= 0) return [packets];
      return isUnseen(packets) ? [] : packets.unfiltered.byPorts();
    };
    for (const each of classes)
      for (const packets of listOpen(each)) {
        const isTried = packets.use !== undefined || budget.hops > 0;
        const failed = isTried ? findFailure(narrowTo(world, packets), packets, budget) : null;
        if (failed !== undefined) yield { packets, failed };
      }
  }
}

/** Tells whether packets arrive in all states without plain filters, and look the same to those as before and after the change. */
function buildIsUnseen(
  staged: readonly StagedHost[],
  segments: readonly Segment[],
  budget: Budget,
): (packets: WatchedClass) => boolean {
  let bare: World | undefined;
  return (packets) => {
    bare ??= buildWorld(
      staged.map(({ id, stages }) => ({ id, stages: stages.map(withoutPlainFilters) })),
      segments,
    );
    return findFailure(narrowTo(bare, packets), packets, budget) === undefined;
  };
}

/**
 * Leaves out the stages that need no walk: those of a cutover, which the plan declares as a gap, those that change a route which these
 * packets do not take, and all but the first of hosts off their path. The planner proves what such hosts do to layer 2.
 */
function narrowTo(world: World, { path, addresses }: WatchedClass): World {
  const isNew = (stage: Host, last: Host | undefined): boolean => {
    const route =
      last?.links === stage.links && last.addresses === stage.addresses
        ? soleRouteChange(last.routes, stage.routes)?.route
        : undefined;
    return (
      last?.isInCutover === true ||
      (stage !== last && (route === undefined || addresses.some((ip) => contains(route.destination, ip))))
    );
  };
  const hosts = world.hosts.map((host) => {
    const { id, stages } = host;
    if (!path.includes(id)) return stages.length === 1 ? host : { id, stages, only: [0] };
    return {
      id,
      stages,
      only: stages.flatMap(({ host: stage }, at) =>
        !stage.isInCutover && isNew(stage, stages[at - 1]?.host) ? at : [],
      ),
    };
  });
  return { ...world, hosts };
}

function findFailure(
  world: World,
  { exchange, borders, unfiltered }: WatchedClass,
  budget: Budget,
): Walked | null | undefined {
  let states = 0;
  for (const outcome of sendAll(world, exchange)) {
    budget.hops -= countHops([outcome]);
    const { verdict } = outcome;
    const isAstray = listBorders(outcome).some((border) => !borders.has(border));
    if (unfiltered?.sights.has(describeSights(outcome)) === false) return outcome;
    if (isAstray || (verdict !== "delivered" && verdict !== "unknown")) return outcome;
    states += 1;
    if (states > MAX_STATES) return null;
  }
  return undefined;
}
