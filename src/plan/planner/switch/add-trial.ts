import { holdsTarget } from "#model/difference/index.js";
import {
  applyAll,
  distinctBy,
  groupBy,
  type HostId,
  linksBelow,
  mapHosts,
  type Snapshot,
} from "#model/index.js";
import {
  type HostChange,
  isWiringHost,
  type Phase,
  type PlacedTemporarySetting,
  resolveWiring,
  type Step,
  wiringPartOf,
} from "#plan/search/index.js";
import { chooseProbes, type Newcomer, type UplinkProbe } from "./choose-probes.js";
import { findEarlyOperations } from "./early-operations.js";
import { openUplink, type TrialHost } from "./trial-host.js";
import { type NewUplink, usersOf } from "./uplinks.js";

/** A change that is divided into phases. Both networks have the shared wiring. */
export interface PhasedChange {
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly changes: readonly HostChange[];
  readonly phases: readonly Phase[];
}

/** The same, with the probes of its trial. */
export interface TriedChange extends PhasedChange {
  readonly probes: readonly UplinkProbe[];
}

/**
 * Puts a phase in front in which the new uplinks come up but carry no traffic, so that its gate can test them at no risk. Each host
 * removes what is temporary in its next step. The result is not proved yet.
 *
 * @returns null if no neighbour could answer, or the kernel refuses the new order.
 */
export function addTrial(plan: PhasedChange, uplinks: readonly NewUplink[]): TriedChange | null {
  const byHost = groupBy(uplinks, ({ host }) => host);
  const all = new Map(
    plan.changes.flatMap((change) => {
      const host = begin(change, byHost, plan.before);
      return host === null ? [] : [[change.host, host] as const];
    }),
  );
  const network = (): Snapshot =>
    resolveWiring(mapHosts(plan.before, (host) => all.get(host.id)?.state ?? host));
  const { segments } = network();
  const newcomers = distinctBy(
    uplinks,
    ({ host, link, segment, tag }) => `${host} ${link} ${segment} ${tag}`,
  ).flatMap((uplink): readonly Newcomer[] => {
    const host = all.get(uplink.host);
    const link = host && openUplink(host, uplink, segments);
    return host && link ? [{ host, link, uplink }] : [];
  });
  const probes = chooseProbes(newcomers, { during: network(), after: plan.after, hosts: all });
  const hosts = new Map([...all].filter(([, { early, make }]) => early.length + make.length > 0));
  if (probes.length === 0 || hosts.size === 0) return null;
  const changes = plan.changes.flatMap((change) => {
    const host = hosts.get(change.host);
    return host === undefined ? change : (reorder(host) ?? []);
  });
  return changes.length < plan.changes.length
    ? null
    : { ...plan, changes, phases: shiftPhases(plan.phases, hosts), probes };
}

type UplinksByHost = ReadonlyMap<HostId, readonly NewUplink[]>;

function begin(change: HostChange, uplinks: UplinksByHost, before: Snapshot): TrialHost | null {
  const { host, operations, stages } = change;
  const [start, target] = [stages[0], stages.at(-1)];
  if (start === undefined || target === undefined) return null;
  if (isWiringHost(host) && !plugsSpareNic(host, uplinks, before)) return null;
  const tops = uplinks.get(host)?.map(({ link }) => link) ?? [];
  const early = isWiringHost(host)
    ? [...operations.keys()]
    : findEarlyOperations(change, { start, target }, tops);
  const reached = applyAll(
    start,
    early.flatMap((index) => operations[index] ?? []),
  );
  return {
    change,
    early: reached === null ? [] : early,
    make: [],
    unmake: [],
    state: reached?.at(-1) ?? start,
  };
}

function plugsSpareNic(id: HostId, uplinks: UplinksByHost, before: Snapshot): boolean {
  const part = wiringPartOf(id);
  const host = part?.kind === "port" ? before.hosts.get(part.host) : undefined;
  if (part?.kind !== "port" || host === undefined) return false;
  const used = usersOf(host).flatMap((link) => [link, ...linksBelow(host.links, link)]);
  return uplinks.has(host.id) && used.every(({ name }) => name !== part.link);
}

function reorder(host: TrialHost): HostChange | null {
  const { change, early, make, unmake } = host;
  const [start, target] = [change.stages[0], change.stages.at(-1)];
  const operations = [
    ...change.operations.filter((_, index) => early.includes(index)),
    ...make,
    ...unmake,
    ...change.operations.filter((_, index) => !early.includes(index)),
  ];
  const stages = start && applyAll(start, operations);
  if (!start || !target || !stages || !holdsTarget(stages.at(-1) ?? start, target)) return null;
  return { ...change, operations, stages: [start, ...stages], helpers: placeHelpers(host) };
}

function placeHelpers(host: TrialHost): readonly PlacedTemporarySetting[] {
  const { change, early, make, unmake } = host;
  const shift = ({ from, to }: PlacedTemporarySetting["made"]): PlacedTemporarySetting["made"] => {
    const at = early.includes(from) ? early.indexOf(from) : shiftStage(host, from);
    return { from: at, to: at + to - from };
  };
  const others = (change.helpers ?? []).map((each) => ({
    ...each,
    made: shift(each.made),
    unmade: shift(each.unmade),
  }));
  if (make.length === 0) return others;
  const made = { from: early.length, to: early.length + make.length };
  const unmade = { from: made.to, to: made.to + unmake.length };
  const why = "an address that draws no traffic, to test the switch in phase 1";
  return [{ kind: "trial", host: change.host, why, make, unmake, made, unmade }, ...others];
}

function shiftStage({ early, make, unmake }: TrialHost, stage: number): number {
  return stage + make.length + unmake.length + early.filter((index) => index >= stage).length;
}

/** A step whose operations have all moved is dropped, unless it is the host's last chance to clean up. */
function shiftPhases(phases: readonly Phase[], hosts: ReadonlyMap<HostId, TrialHost>): readonly Phase[] {
  const reached = new Map([...hosts].map(([id, { early, make }]) => [id, early.length + make.length]));
  const first = [...reached].map(([host, toStage]) => ({ host, fromStage: 0, toStage }));
  const shift = (step: Step): readonly Step[] => {
    const host = hosts.get(step.host);
    if (host === undefined) return [step];
    const [fromStage, toStage] = [reached.get(step.host) ?? 0, shiftStage(host, step.toStage)];
    const isLast = step.toStage === host.change.operations.length;
    if (toStage === (isLast ? fromStage : shiftStage(host, step.fromStage))) return [];
    reached.set(step.host, toStage);
    return [{ ...step, fromStage, toStage }];
  };
  const later = phases.map(({ steps }) => ({ steps: steps.flatMap(shift) }));
  return [{ steps: first, isTrial: true }, ...later.filter(({ steps }) => steps.length > 0)];
}
