import {
  everyStage,
  type Host,
  isDescribedByFacts,
  mapHosts,
  memoized,
  type Operation,
  operationIn,
  type Segment,
  type Snapshot,
  type StagedHost,
  startIpv6,
  viewOf,
} from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { type HostChange, isWiringHost } from "#plan/search/index.js";
import { buildSnapshotWorld, type World } from "#simulate/dataplane/index.js";
import { hasSameFields } from "./independent/touched.js";

const stagesWith = memoized((_routes: Host["routes"]) => memoized((_links: Host["links"]): Host[] => []));

/** A stage as the proof of one family sees it. Stages that differ only in the other family give the same value. */
export function stageIn(host: Host, family: Family): Host {
  if (family === IPV4 && host.ipv6 === undefined) return host;
  return buildStage(family)(host);
}

const buildStage = memoized((family: Family) =>
  memoized((host: Host): Host => {
    const { ipv6: _, ...view } = viewOf(isFullyStated(host) ? startIpv6(host) : host, family);
    const similar = stagesWith(view.routes)(view.links);
    const same = similar.find((other) => hasSameFields(view, other));
    if (same === undefined) similar.push(view);
    return same ?? view;
  }),
);

/** One state of a plan as that proof sees it. */
export function buildWorldIn(state: Snapshot, family: Family): World {
  return buildSnapshotWorld(
    family === IPV4
      ? state
      : { ...mapHosts(state, (host) => stageIn(host, family)), segments: segmentsIn(state.segments, family) },
  );
}

/** Whether a host has no IPv6 but what is stated, so that there is nothing to read. */
export function isFullyStated(host: Host): boolean {
  return host.ipv6 === undefined && (isWiringHost(host.id) || isDescribedByFacts(host));
}

const copyForIpv6 = memoized((segments: readonly Segment[]): readonly Segment[] => [...segments]);

/** The simulator keeps its latest results for each list of segments. With a list each, the families do not evict each other's. */
export function segmentsIn(segments: readonly Segment[], family: Family): readonly Segment[] {
  return family === IPV4 ? segments : copyForIpv6(segments);
}

/** For each stage of these operations, its number among the stages of one family. */
export function numberStages(operations: readonly Operation[], family: Family): readonly number[] {
  let number = 0;
  return [0, ...operations.map((operation) => (operationIn(operation, family) === null ? number : ++number))];
}

/** The changes without the commands of the other family, and without the hosts that have no others. */
export function changesIn(changes: readonly HostChange[], family: Family): readonly HostChange[] {
  return isAsItIs(changes, family) ? changes : keepChanges(family)(changes);
}

const keepChanges = memoized((family: Family) =>
  memoized((changes: readonly HostChange[]): readonly HostChange[] =>
    changes.flatMap(({ host, operations, stages }) => {
      const own = operationsIn(operations, family);
      return own.length === 0
        ? []
        : { host, operations: own, stages: keepOwn(stages, numberStages(operations, family), family) };
    }),
  ),
);

/** The same for hosts in a phase. */
export function stagedIn(hosts: readonly StagedHost[], family: Family): readonly StagedHost[] {
  if (isAsItIs(hosts, family)) return hosts;
  return hosts.map((host) => {
    const { id, way } = host;
    if (way === undefined) return { id, stages: host.stages.map((stage) => stageIn(stage, family)) };
    const numbers = numberStages(way.operations, family);
    const all = keepOwn(everyStage(host), numbers, family);
    const operations = operationsIn(way.operations, family);
    if (operations.length === 0) return { id, stages: all };
    const first = numbers[way.left.length];
    const starts = way.starts.map((stage) => numbers[stage] ?? 0);
    return { id, stages: all.slice(first), way: { ...way, operations, starts, left: all.slice(0, first) } };
  });
}

function isAsItIs(hosts: readonly Pick<StagedHost, "stages">[], family: Family): boolean {
  return family === IPV4 && hosts.every(({ stages }) => stages.at(-1)?.ipv6 === undefined);
}

function operationsIn(operations: readonly Operation[], family: Family): readonly Operation[] {
  return operations.map((operation) => operationIn(operation, family)).filter((own) => own !== null);
}

function keepOwn(stages: readonly Host[], numbers: readonly number[], family: Family): readonly Host[] {
  return stages
    .filter((_, place) => numbers[place] !== numbers[place - 1])
    .map((stage) => stageIn(stage, family));
}
