import {
  applyOperation,
  type Host,
  type HostId,
  type Issue,
  isMereDoubt,
  type LeasedRoute,
  mapHosts,
  type Operation,
  operation,
  tryOperation,
} from "#model/index.js";
import { formatIp, formatPrefix, prefix } from "#model/ip/index.js";
import {
  askEnd,
  askPhases,
  buildEndRequirements,
  type ClaimedBatches,
  stageChange,
} from "#plan/search/index.js";
import { describePackets } from "#simulate/dataplane/index.js";
import { findBrokenFlows, findUnknownFlows, UNKNOWN_FLOWS } from "./broken-flows.js";
import { stageHosts } from "./change-to-rate.js";
import { findTrials, findTriedHosts, type LeaseSample, type LeaseTrial } from "./lease-trials.js";
import type { BrokenFlow } from "./plan-outcome.js";
import { buildProve } from "./proof.js";
import type { RatedChange } from "./rate-flows.js";
import { type MeasuredChange, rateMeasured } from "./rate-measured.js";

/** Why a change may harm flows that its proof leaves out. */
export interface LeaseRisk {
  readonly why: string;
  readonly flows: readonly BrokenFlow[];
}

type Way = Pick<ClaimedBatches, "phases" | "strategy">;

const FIX = "Plan from a snapshot, which has the real leases, or exempt these flows with an invariant.";
const TOO_MANY = `There are too many possible DHCP leases on shared segments to check them all. ${FIX}`;

/**
 * Checks a change again for each possible value of its tried leases: its start and target, and its phases if given. Null if all flows
 * hold in every trial. The samples never leave this function, so no command or gate contains one.
 */
export function tryLeases(change: MeasuredChange, way: Way | null): LeaseRisk | null {
  if (change.changes.length === 0 || findTriedHosts(change.before).length === 0) return null;
  const trials = findTrials(change.before, stageHosts(change.before, change.changes));
  if (trials === null) return { why: TOO_MANY, flows: [] };
  for (const trial of trials) {
    const filled = fillChange(change, trial);
    const rated = rateMeasured(filled);
    const unknown = findUnknownFlows(rated);
    if (unknown[0] !== undefined)
      return { why: describe(trial, { ...unknown[0], what: UNMODELLED }), flows: unknown };
    const broken = findBrokenFlows(rated, filled.after);
    const [first] = broken;
    const atEnds = first === undefined ? findStranded(rated, trial) : { ...first, what: BREAKS };
    const harm = atEnds ?? (way && findHarm(filled, rated, way));
    if (harm !== null) return { why: describe(trial, harm), flows: broken };
  }
  return null;
}

const UNMODELLED = "some traffic depends on settings that are not modelled";
const BREAKS = "the change would break traffic that works now";

function fillChange(change: MeasuredChange, trial: LeaseTrial): MeasuredChange {
  const { before, after, target, changes } = change;
  const heard = [before, after].flatMap(({ hosts }) => [...hosts.values()].flatMap((host) => host.addresses));
  const networks = new Set(heard.map(({ ip, length }) => formatPrefix(prefix(ip, length))));
  const fill = (host: Host): Host =>
    withoutTried(
      trial.filter((each) => each.host === host.id).reduce((all, each) => lease(all, each, networks), host),
    );
  return {
    ...change,
    before: mapHosts(before, fill),
    after: mapHosts(after, fill),
    ...(target && { target: mapHosts(target, fill) }),
    changes: changes.map((each) => ({ ...each, stages: each.stages.map(fill) })),
  };
}

/** A host with a lease replaced by a sample. Routes that its files attach to the lease stay unknown. */
function lease(host: Host, { link, ip, length, router }: LeaseSample, networks: ReadonlySet<string>): Host {
  const isOwn = (issue: Issue): boolean => issue.lease?.isTried === true && issue.lease.link === link;
  const isHanging = ({ destination }: LeasedRoute): boolean =>
    destination.length > 0 && !networks.has(formatPrefix(destination));
  const defaults = host.unmodelled
    .flatMap((issue) => (isOwn(issue) ? (issue.lease?.routes ?? []) : []))
    .filter((route) => router !== null && route.destination.length === 0 && !isMereDoubt(route))
    .map(
      (route): Operation => ({
        kind: "route-append",
        route: operation.route({ ...route, link, gateway: router }),
      }),
    );
  const address = operation.address({ link, ip, length });
  const added = applyOperation(host, { kind: "address-add", address });
  if (!added.ok) return host;
  const routed = defaults.reduce(tryOperation, added.value);
  const unmodelled = host.unmodelled.flatMap((issue) => {
    if (issue.lease === undefined || !isOwn(issue)) return issue;
    const routes = issue.lease.routes.filter(isHanging);
    return routes.length === 0 ? [] : { ...issue, lease: { ...issue.lease, routes } };
  });
  return { ...routed, unmodelled };
}

/** Anything that no sample represents stays unknown: a trial omits nothing. */
function withoutTried(host: Host): Host {
  if (!host.unmodelled.some((issue) => issue.lease?.isTried)) return host;
  const unmodelled = host.unmodelled.map((issue): Issue => {
    if (issue.lease === undefined) return issue;
    const { isTried: _, ...open } = issue.lease;
    return { ...issue, lease: open };
  });
  return { ...host, unmodelled };
}

interface Harm {
  readonly what: string;
  readonly from?: HostId;
  readonly to?: string;
}

/** An unowned gateway is intentional in a file, but merely stale in a lease. */
function findStranded({ kinds, verdicts, rate }: RatedChange, trial: LeaseTrial): Harm | null {
  const tried = new Set(trial.map(({ host }) => host));
  const found = kinds.find(({ flow }) => {
    const exits = tried.has(flow.from) && rate(flow).stated !== "free" ? verdicts(flow)?.exits : null;
    return exits?.after.includes("self") === true && !exits.before.includes("self");
  });
  return found === undefined
    ? null
    : { from: found.flow.from, what: "it loses its gateway until it renews the lease" };
}

function findHarm(change: MeasuredChange, rated: RatedChange, { phases, strategy }: Way): Harm | null {
  const staged = stageChange({ ...change, strategy }, rated.rate);
  const questions = [...phases.keys()].map(askPhases(staged, phases));
  const prove = buildProve(rated);
  for (const question of [...questions, askEnd(staged, phases, buildEndRequirements(rated.rate))]) {
    const answer = prove(question);
    if (answer.kind === "proved") continue;
    if (answer.kind === "gave-up") return { what: answer.why };
    const { flow, verdict } = answer.witness;
    const to = formatIp(flow.to);
    const named = `the flow from \`${flow.from}\` to \`${to}\`${describePackets(flow)}`;
    return {
      from: flow.from,
      to,
      what: `${named} fails (${verdict}) in the order that is safe for all other hosts`,
    };
  }
  return null;
}

function describe(trial: LeaseTrial, { what, from, to }: Harm): string {
  const sample = trial.find(({ host, ip }) => host === from || formatIp(ip) === to) ?? trial[0];
  if (sample === undefined) return UNKNOWN_FLOWS;
  const { host, ip, length, router } = sample;
  const by = router === null ? "" : ` with the gateway \`${formatIp(router)}\``;
  return `If \`${host}\` has leased \`${formatIp(ip)}/${length}\`${by}, ${what}. ${FIX}`;
}
