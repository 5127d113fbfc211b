import { everyStage, type HostId, type Segment, type StagedHost } from "#model/index.js";
import { type Crowd, endsOf, type PhaseProblem } from "#plan/proof/index.js";
import {
  describeSteps,
  describeWay,
  type FleetClasses,
  type FlowKey,
  findBystanders,
  splitClasses,
} from "#simulate/dataplane/index.js";

/** Every host with all stages of the change, and which hosts are equivalent. */
export interface AlikeHosts {
  readonly staged: readonly StagedHost[];
  readonly segments: readonly Segment[];
  readonly classes: FleetClasses;
  /** null if there are too few bystanders to save any work. */
  readonly crowd: Omit<Crowd, "roles"> | null;
}

const MIN_BYSTANDERS = 3;
const MANY_BYSTANDERS = 8;

/** Adds the bystanders to the classes of a change. */
export function buildAlikeHosts(
  staged: readonly StagedHost[],
  segments: readonly Segment[],
  classes: FleetClasses,
): AlikeHosts {
  const mayHaveCrowd = staged.length - classes.named.size >= MIN_BYSTANDERS;
  const bystanders = mayHaveCrowd ? findBystanders(staged, segments, classes) : new Set<number>();
  const isLarge = bystanders.size >= Math.max(MANY_BYSTANDERS, 2 * new Set(classes.names).size);
  const crowd =
    bystanders.size < MIN_BYSTANDERS
      ? null
      : { bystanders, isLarge, histories: new Map(), results: new Map(), proved: new Map() };
  return { staged, segments, classes, crowd };
}

/** Tells whether a flow has an end that changes. If other hosts than bystanders change, any flow may meet them. */
export function buildIsReached({ staged, classes, crowd }: AlikeHosts): (key: FlowKey) => boolean {
  const changes = staged.map(({ stages }) => stages.length > 1);
  if (crowd === null || changes.some((does, host) => does && !crowd.bystanders.has(host))) return () => true;
  return (key) => endsOf(classes, key).some((host) => changes[host]);
}

/**
 * Derives a phase's host classes from those of the whole change: hosts that are equivalent in all stages are equivalent in any common
 * range of them. Gives nothing if a host in the phase has stages that the change lacks. The proof numbers the stages of `joined` hosts
 * anew in each phase, so it cannot compare their histories itself.
 */
export function alikeInPhase(
  { staged, classes, crowd, ...whole }: AlikeHosts,
  { hosts, segments }: Pick<PhaseProblem, "hosts" | "segments">,
  joined?: ReadonlyMap<HostId, unknown>,
): Pick<PhaseProblem, "classes" | "crowd"> {
  if (hosts.length !== staged.length) return {};
  const parts: string[] = [];
  const roles: string[] = [];
  for (const [index, host] of hosts.entries()) {
    const part = partOf(staged[index], host);
    if (part === null) return {};
    const isJoined = joined?.has(host.id) === true;
    parts.push(`${part} ${isJoined ? describeWay(host) : ""}`);
    roles.push(`${classes.twins[index]} ${part} ${isJoined ? describeSteps(host) : ""}`);
  }
  const isShared = crowd !== null && segments === whole.segments;
  return { classes: splitClasses(classes, parts), ...(isShared && { crowd: { ...crowd, roles } }) };
}

/** A host's range of stages; null if these, or those that it has left, are not its stages. */
function partOf(whole: StagedHost | undefined, host: StagedHost): string | null {
  const all = everyStage(host);
  if (whole?.id !== host.id || all[0] === undefined) return null;
  const first = host.way === undefined ? whole.stages.indexOf(all[0]) : 0;
  const isPart = all.every((stage, index) => whole.stages[first + index] === stage);
  return isPart ? `${first + all.length} ${host.stages.length}` : null;
}
