import type { PreflightCheck, RunProgram } from "#apply/engine/index.js";
import { readCollected } from "#hosts/collect/index.js";
import {
  err,
  type Failure,
  hostId,
  isUnread,
  type LinkName,
  mapHosts,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { formatIp, parseIp } from "#model/ip/index.js";
import { guardedStepsOf, listAccepted, listLoadingHosts } from "#plan/file/index.js";
import { listReloadedHosts } from "#plan/review/index.js";
import { clusterWithout } from "#simulate/boot/index.js";
import { findIpv6Obstacles, withComparedIpv6 } from "./compared-ipv6.js";
import { listPeersOfRun } from "./gate-probes/peer-cells.js";
import { findMisfits, findUnplannedRouteOptions, type Misfit } from "./live-fit.js";
import { say } from "./messages.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import type { PreflightContext } from "./preflight/checks/check.js";
import { findGatewaySwaps } from "./preflight/checks/new-gateway.js";
import { preflight } from "./preflight/preflight.js";
import type { ReadyPlan } from "./program/ready-plan.js";
import { listReplacedObjects } from "./program/replaced-objects.js";
import { findClaims } from "./run-at-work.js";

/** What is known before a run. */
export interface InspectionRequest
  extends Pick<
    PreflightContext,
    | "program"
    | "fleet"
    | "clusters"
    | "configurationFolder"
    | "skipped"
    | "accepted"
    | "ofConnections"
    | "ofQuorums"
    | "ofFirewalls"
    | "newAddresses"
    | "sleep"
    | "tell"
  > {
  readonly ready: Pick<ReadyPlan, "changes" | "states" | "plan" | "peers">;
  /** The hosts as they are. */
  readonly live?: Snapshot;
  /** ISO 8601, UTC. */
  readonly now: () => string;
}

/**
 * Whether the hosts are still in the state the plan was made for; differences are reported per host, as commands. Changes nothing.
 *
 * @returns the hosts as they are, and the files that say so
 */
export async function checkLiveState(
  program: RunProgram,
  ready: ReadyPlan,
  hosts: OpenedHosts,
): Promise<Result<{ readonly snapshot: Snapshot; readonly files: ReadonlyMap<string, string> }, Failure>> {
  const way = ready.states;
  const [planned] = way;
  const changes = [...ready.changes.values()];
  const wanted = way.at(-1) ?? planned;
  const collected = await hosts.collect(program.hosts, planned.segments);
  const missed = collected.hosts.filter(({ outcome }) => outcome !== "whole");
  if (missed.length > 0) return err(say.notCollected(missed));
  const reading = readCollected(collected, "");
  if (!reading.ok) return reading;
  const { snapshot } = reading.value;
  const comparable = program.fix === undefined ? snapshot : asDiagnosed(snapshot, planned, hosts);
  const moving = new Set(program.movingAddresses.flatMap((text) => parseIp(text) ?? []));
  const misfitsAt = (end: "before" | "after"): readonly Misfit[] =>
    findMisfits(comparable, withComparedIpv6(ready, end === "before" ? planned : wanted), moving, way);
  const misfits = [
    ...misfitsAt("before"),
    ...[...snapshot.hosts.values()]
      .map((host) => ({ host: host.id, lines: findIpv6Obstacles(host, ready), settings: new Map() }))
      .filter(({ lines }) => lines.length > 0),
    ...findUnplannedRouteOptions(reading.value.snapshot, changes),
  ];
  if (misfits.length === 0) return ok({ snapshot, files: collected.files });
  // A change that another run has armed must be rolled back by that run, not by hand.
  const [other] = await findClaims(program.hosts, hosts);
  if (other !== undefined) return err(say.leftBehind(other));
  if (misfitsAt("after").length === 0 && !hasDeletedLink(snapshot, planned, wanted))
    return err(say.carriedOut(misfits));
  return err(program.fix === undefined ? say.stale(misfits) : say.staleFix(misfits));
}

/** Whether a host still has an interface that the plan deletes. The comparison with the target passes over interfaces that this lacks. */
function hasDeletedLink(live: Snapshot, start: Snapshot, end: Snapshot): boolean {
  return [...live.hosts.values()].some(({ id, links }) => {
    const isIn = ({ hosts }: Snapshot, name: LinkName): boolean =>
      hosts.get(id)?.links.some((link) => link.name === name) === true;
    return links.some(({ name }) => isIn(start, name) && !isIn(end, name));
  });
}

/** Leaves out the hosts that `diagnose` could not read, and the ARP entries that this run has pinned. */
function asDiagnosed(live: Snapshot, planned: Snapshot, { hasPinned }: OpenedHosts): Snapshot {
  const read = [...live.hosts].filter(([id, host]) => !isUnread(planned.hosts.get(id) ?? host));
  return mapHosts({ ...live, hosts: new Map(read) }, (host) => ({
    ...host,
    neighbours: host.neighbours.filter(({ ip }) => !hasPinned?.(host.id, formatIp(ip))),
  }));
}

/** Runs all preflight checks; one failed check that was not skipped stops the run. */
export async function inspectBefore(
  { ready, now, live, ...known }: InspectionRequest,
  hosts: OpenedHosts,
): Promise<Result<readonly PreflightCheck[], Failure>> {
  const down = new Set(ready.plan.down?.map(({ host }) => hostId(host)));
  const [start] = ready.states;
  const reloaded = {
    hosts: listReloadedHosts(ready.plan),
    loading: listLoadingHosts(ready.plan),
    start,
    end: ready.states.at(-1) ?? start,
  };
  const checks = await preflight({
    ...known,
    acceptedByPlan: listAccepted(ready.plan),
    ...(live && { reloads: { ...reloaded, live } }),
    clusters: known.clusters.map((cluster) => clusterWithout(cluster, down)),
    reach: hosts.reach,
    sessionOf: hosts.sessionOf,
    proxyOf: hosts.proxyOf,
    thisMachine: hosts.thisMachine,
    hostProgram: hosts.hostProgram,
    statusOf: hosts.statusOf,
    measure: hosts.measure,
    gatewaySwaps: findGatewaySwaps(ready.changes.values(), ready.states, guardedStepsOf(ready.plan)),
    guardedSteps: guardedStepsOf(ready.plan),
    peersInUse: listPeersOfRun(ready, known.program),
    replacedObjects: listReplacedObjects(ready, known.program),
    nowMs: () => Date.parse(now()),
  });
  const failed = checks.filter(({ outcome }) => outcome === "failed");
  if (failed.length === 0) return ok(checks);
  const waivable = failed.map(({ waivers = [], detail, hint }) => ({
    names: waivers,
    why: `${detail} ${hint}`.trimEnd(),
  }));
  const isWaivable = waivable.every(({ names }) => names.length > 0);
  return err({
    ...say.checksFailed(failed),
    logins: hosts.failedLogins?.() ?? [],
    ...(isWaivable && { waivable }),
  });
}
